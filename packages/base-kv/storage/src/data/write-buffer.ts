/** A store's memtables, which hold applied writes until they are flushed. */
import { assert } from '@base-kv/base'
import { Memtable, newestChange } from './memtable.ts'
import type { StoredValue } from './pair-meta.ts'

/** Estimated memory overhead per change. */
export const CHANGE_OVERHEAD = 64
/** Limits on flushed memtables kept as a read cache. A read checks each one. */
const KEPT_BYTES = 4 * 1024 * 1024
const KEPT_MAX = 6

export class WriteBuffer {
  #current = new Memtable(1)
  #sealed: Memtable[] = []
  /** Recently flushed memtables, cached until `forget` because new writes are often read soon. */
  #flushed: readonly Memtable[] = []
  #pendingBytes = 0
  /** Number of ranges partway through applying an entry. Sealing must wait, or a flush could persist half an entry. */
  openSteps = 0

  get current(): Memtable {
    return this.#current
  }

  get pendingBytes(): number {
    return this.#pendingBytes
  }

  /** Whether flushing the oldest memtable must wait for a Raft log write. */
  get isBlocked(): boolean {
    return (this.#sealed[0] ?? this.#current).blockers > 0
  }

  get sealedCount(): number {
    return this.#sealed.length
  }

  /** Sequence number of the newest unflushed, non-empty memtable, or 0. */
  get newestSequence(): number {
    return this.#current.isEmpty ? (this.#sealed.at(-1)?.sequence ?? 0) : this.#current.sequence
  }

  /** The buffer has the memtable with this sequence number, flushed or not, and all later ones. */
  get oldestSequence(): number {
    return (this.#flushed[0] ?? this.#sealed[0] ?? this.#current).sequence
  }

  /** Everything not yet known to be on disk, oldest first, the current one last. */
  get alive(): readonly Memtable[] {
    return this.#current.isEmpty ? this.#sealed : [...this.#sealed, this.#current]
  }

  get isEmpty(): boolean {
    return this.#sealed.length === 0 && this.#current.isEmpty
  }

  /** Whether nothing is buffered or cached, so that reads can go straight to the engine. */
  get isBlank(): boolean {
    return this.isEmpty && this.#flushed.length === 0
  }

  /** Drops the cache of flushed memtables. */
  forget(): void {
    this.#flushed = []
  }

  /** Returns the buffered value, null for a deletion, or undefined if the engine must be read. */
  newestChange(slot: number, key: string): StoredValue | null | undefined {
    const change = this.#current.slots.get(slot)?.newest(key)
    if (change !== undefined) return change
    const waiting = newestChange(this.#sealed, slot, key)
    return waiting === undefined ? newestChange(this.#flushed, slot, key) : waiting
  }

  /** Whether `newestChange` knows the key. It encodes no late value. */
  has(slot: number, key: string): boolean {
    return this.#current.slots.get(slot)?.late(key) !== undefined || this.newestChange(slot, key) !== undefined
  }

  count(bytes: number): void {
    this.#current.bytes += bytes
    this.#pendingBytes += bytes
  }

  seal(): void {
    if (this.#current.isEmpty) return
    assert(this.openSteps === 0, 'an entry is applied and its position set in one turn')
    for (const slot of this.#current.slots.values()) slot.encodeLate()
    this.#sealed.push(this.#current)
    this.#current = new Memtable(this.#current.sequence + 1)
  }

  /** The oldest sealed memtables, none of them blocked, up to about `bytesMax`. They stay until `drop`. */
  oldest(bytesMax: number): readonly Memtable[] {
    let bytes = 0
    const end = this.#sealed.findIndex((memtable, at) => {
      bytes += memtable.bytes
      return memtable.blockers > 0 || (bytes > bytesMax && at > 0)
    })
    return end < 0 ? [...this.#sealed] : this.#sealed.slice(0, end)
  }

  /** Marks memtables as flushed and moves them to the read cache. */
  drop(flushed: readonly Memtable[]): void {
    assert(
      flushed.every((memtable, at) => this.#sealed[at] === memtable),
      'memtables are flushed in order',
    )
    this.#sealed = this.#sealed.slice(flushed.length)
    this.#flushed = newest([...this.#flushed, ...flushed])
    for (const memtable of flushed) this.#pendingBytes -= memtable.bytes
  }
}

/** Returns the newest memtables that fit the cache limits, and always at least one. */
function newest(flushed: readonly Memtable[]): readonly Memtable[] {
  let bytes = 0
  let from = flushed.length
  while (from > 0 && flushed.length - from < KEPT_MAX) {
    bytes += (flushed[from - 1] as Memtable).bytes
    if (bytes > KEPT_BYTES && from < flushed.length) break
    from--
  }
  return flushed.slice(from)
}
