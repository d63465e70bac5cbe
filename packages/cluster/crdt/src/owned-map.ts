/**
 * A single-writer map. Each write has a `stamp`, a strictly increasing HLC timestamp of the owner, so one number
 * describes how much of the history a replica has. That makes deletes safe:
 *
 * - A replica has every write up to `version`. An older entry that it lacks was deleted or overwritten, and is ignored
 *   if it arrives again. A delta that would leave a gap is rejected, and the receiver requests the missing writes.
 * - A delete leaves a tombstone, so that it replicates. Old tombstones are dropped, and `floor` is the timestamp of the
 *   latest one dropped. A replica below `floor` gets the full state instead of a delta.
 */
import { assert } from '@base-kv/base'

/**
 * Tombstone limit, raised to the number of live entries if that is higher: the full state then costs no more than a
 * delta.
 */
const TOMBSTONES_MIN = 1_024

export interface Entry {
  readonly stamp: bigint
  /** null: deleted. */
  readonly value: Uint8Array | null
}

/** A delta: the writes in (after, to] that were not overwritten since. With `after` 0, it replaces the whole state. */
export interface Part {
  readonly after: bigint
  readonly to: bigint
  /** The sender's `floor`. Used only if `after` is 0. */
  readonly floor: bigint
  /** In timestamp order. */
  readonly entries: readonly (readonly [key: string, entry: Entry])[]
}

export type Joined =
  | { readonly kind: 'applied'; readonly keys: readonly string[] }
  /** The replica already had these writes. */
  | { readonly kind: 'known' }
  /** Earlier writes are missing. */
  | { readonly kind: 'gap' }

export class OwnedMap {
  // Invariant: in timestamp order; every timestamp <= #version; every tombstone's > #floor.
  #entries = new Map<string, Entry>()
  #version = 0n
  #floor = 0n
  #tombstones = 0

  get version(): bigint {
    return this.#version
  }

  /** A replica with a lower version needs the full state. */
  get floor(): bigint {
    return this.#floor
  }

  /** Without tombstones. */
  get size(): number {
    return this.#entries.size - this.#tombstones
  }

  get(key: string): Uint8Array | undefined {
    return this.#entries.get(key)?.value ?? undefined
  }

  *values(): Iterable<readonly [key: string, value: Uint8Array]> {
    for (const [key, { value }] of this.#entries) if (value !== null) yield [key, value]
  }

  /** A write by the owner. Its timestamp must exceed `version`. */
  write(key: string, entry: Entry): void {
    assert(entry.stamp > this.#version, 'timestamps of an owner increase')
    this.#set(key, entry)
    this.#version = entry.stamp
    this.#dropTombstones()
  }

  join(part: Part): Joined {
    if (part.to <= this.#version) return { kind: 'known' }
    if (part.after > this.#version) return { kind: 'gap' }
    const keys = part.after === 0n ? this.#replace(part) : this.#add(part)
    this.#version = part.to
    this.#dropTombstones()
    return { kind: 'applied', keys }
  }

  /**
   * The writes that a replica at version `after` lacks, or undefined if there are none. A delta is truncated to `room`
   * but has at least one entry. The full state, for a replica below `floor`, is never truncated.
   */
  since(after: bigint, room: number, sizeOf: (key: string, entry: Entry) => number): Part | undefined {
    if (after >= this.#version) return undefined
    if (after < this.#floor) return { after: 0n, to: this.#version, floor: this.#floor, entries: [...this.#entries] }
    const entries: [string, Entry][] = []
    let to = this.#version
    for (const [key, entry] of this.#entries) {
      if (entry.stamp <= after) continue
      room -= sizeOf(key, entry)
      const last = entries.at(-1)
      if (room < 0 && last) {
        to = last[1].stamp
        break
      }
      entries.push([key, entry])
    }
    return { after, to, floor: 0n, entries }
  }

  #add(part: Part): string[] {
    const keys: string[] = []
    for (const [key, entry] of part.entries) {
      if (entry.stamp <= this.#version) continue
      this.#set(key, entry)
      keys.push(key)
    }
    return keys
  }

  #replace(part: Part): string[] {
    const before = this.#entries
    this.#entries = new Map()
    this.#tombstones = 0
    this.#floor = part.floor
    const keys = new Set<string>()
    for (const [key, entry] of part.entries) {
      this.#set(key, entry)
      if (before.get(key)?.stamp !== entry.stamp) keys.add(key)
    }
    for (const key of before.keys()) if (!this.#entries.has(key)) keys.add(key)
    return [...keys]
  }

  #set(key: string, entry: Entry): void {
    if (this.#entries.get(key)?.value === null) this.#tombstones--
    if (entry.value === null) this.#tombstones++
    // Deleted first, so that it moves to the end.
    this.#entries.delete(key)
    this.#entries.set(key, entry)
  }

  /** Drops down to half the limit, to amortise the scan of all entries. */
  #dropTombstones(): void {
    const kept = Math.max(TOMBSTONES_MIN, this.size)
    if (this.#tombstones <= kept) return
    for (const [key, { stamp, value }] of this.#entries) {
      if (this.#tombstones <= kept / 2) return
      if (value !== null) continue
      this.#entries.delete(key)
      this.#tombstones--
      this.#floor = stamp
    }
  }
}
