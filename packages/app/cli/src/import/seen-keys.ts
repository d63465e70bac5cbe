import { hash } from 'node:crypto'
import { type ImportRecord, invalid } from './record.ts'

const KEYS_MAX = 2_000_000
/** Three steps lead to 2 ** 22 slots, which are enough for KEYS_MAX. */
const FIRST_SLOTS = 2 ** 10
const GROWTH = 16

/**
 * Finds a key that occurs with two different values or TTLs. A Map of a million keys would exhaust a small heap, so this is a
 * hash table of 64-bit digests outside the heap. It grows to at most 64 MiB.
 */
export class SeenKeys {
  /** Zero marks a free slot. */
  #keys = new BigUint64Array(FIRST_SLOTS)
  #contents = new BigUint64Array(FIRST_SLOTS)
  #size = 0

  /**
   * @returns false if the key was added before with another value or TTL
   * @throws KvError BadRequest if there are too many keys
   */
  add({ place, key, value, ttlMs = 0 }: ImportRecord): boolean {
    const id = digest(key) || 1n
    const content = digest(value) ^ BigInt(ttlMs)
    const slot = this.#slotOf(id)
    if (this.#keys[slot] === id) return this.#contents[slot] === content
    if (++this.#size > KEYS_MAX)
      throw invalid(
        place,
        `more than ${KEYS_MAX} keys cannot be checked for duplicates`,
        'add --last-wins, or split the file',
      )
    this.#keys[slot] = id
    this.#contents[slot] = content
    // In a table that is at most half full, a search ends after a few slots.
    if (2 * this.#size > this.#keys.length) this.#grow()
    return true
  }

  /** The slot that holds `id`, or else the free one where it belongs. */
  #slotOf(id: bigint): number {
    const keys = this.#keys
    let slot = Number(id % BigInt(keys.length))
    while (keys[slot] !== 0n && keys[slot] !== id) slot = (slot + 1) % keys.length
    return slot
  }

  #grow(): void {
    const keys = this.#keys
    const contents = this.#contents
    this.#keys = new BigUint64Array(GROWTH * keys.length)
    this.#contents = new BigUint64Array(GROWTH * keys.length)
    for (const [from, id] of keys.entries()) {
      if (id === 0n) continue
      const slot = this.#slotOf(id)
      this.#keys[slot] = id
      this.#contents[slot] = contents[from] as bigint
    }
  }
}

const digest = (bytes: Uint8Array): bigint => BigInt(`0x${hash('sha256', bytes).slice(0, 16)}`)
