/**
 * Committed entries that wait to be applied. Memory is bounded: if the state machine falls behind, further entries are
 * reread from the log, which is never compacted past the applied index.
 */
import { limits, type LogIndex } from '@base-kv/base'
import type { Entry, LogReader } from '@base-kv/raft'

export class ApplyQueue {
  readonly #log: LogReader
  readonly #bytesMax: number
  // Invariant: contiguous, and continues after the last entry taken.
  #entries: readonly Entry[] = []
  #at = 0
  #bytes = 0
  // The last entry that was pushed, in memory or not.
  #last: number

  constructor(log: LogReader, applied: LogIndex, bytesMax: number = limits.entryBytesMax) {
    this.#log = log
    this.#last = applied
    this.#bytesMax = bytesMax
  }

  push(committed: readonly Entry[]): void {
    if (committed.length === 0) return
    const waiting = this.#entries.length - this.#at
    const inMemory = waiting === 0 ? null : (this.#entries.at(-1) as Entry).index
    // Entries after a gap, or beyond the memory limit, are reread from the log later.
    const fits = waiting === 0 ? true : inMemory === this.#last && this.#bytes < this.#bytesMax
    if (fits) {
      this.#entries = waiting === 0 ? committed : [...this.#entries.slice(this.#at), ...committed]
      this.#at = 0
      this.#bytes = waiting === 0 ? sum(committed) : this.#bytes + sum(committed)
    }
    this.#last = (committed.at(-1) as Entry).index
  }

  /**
   * The entry after `applied`, or undefined if none is committed. Call `took` after applying it.
   * @throws KvError
   * Corrupt
   */
  next(applied: LogIndex): Entry | undefined {
    if (this.#at < this.#entries.length) return this.#entries[this.#at]
    if (applied >= this.#last) return undefined
    this.#entries = this.#log.entries((applied + 1) as LogIndex, this.#last as LogIndex, this.#bytesMax)
    this.#at = 0
    this.#bytes = sum(this.#entries)
    return this.#entries[0]
  }

  /** The entry that `next` has returned, and those after it that are in memory. */
  upcoming(countMax: number): readonly Entry[] {
    return this.#entries.slice(this.#at, this.#at + countMax)
  }

  took(entry: Entry): void {
    this.#at++
    this.#bytes -= entry.data.length
    if (this.#at < this.#entries.length) return
    this.#entries = []
    this.#at = 0
    this.#bytes = 0
  }

  /** A snapshot took the place of everything up to `index`. */
  skipTo(index: LogIndex): void {
    this.#entries = []
    this.#at = 0
    this.#bytes = 0
    this.#last = index
  }
}

function sum(entries: readonly Entry[]): number {
  let bytes = 0
  for (const entry of entries) bytes += entry.data.length
  return bytes
}
