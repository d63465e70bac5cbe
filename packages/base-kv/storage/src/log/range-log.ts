/**
 * The in-memory state of one range's log: its bounds, its terms, and the entries that are not yet durable (the tail).
 * Durable entries are read from the engine; the Raft core caches those that it is likely to need.
 *
 * Invariants: snapshot.index <= last; the tail holds (last - tail.length, last]; runs are the terms of (snapshot.index,
 * last] in order.
 */
import {
  assert,
  fail,
  KvError,
  logIndex,
  rangeIdToBytes,
  SlidingList,
  type LogIndex,
  type RangeId,
  type ReplicaId,
  type Term,
} from '@base-kv/base'
import { type Entry, EntryType, type HardState, type LogReader, type SnapshotMeta } from '@base-kv/raft'
import { logKeys } from './log-keys.ts'
import { decodeEntry, type ReplicaRecord } from './log-records.ts'
import type { LogEngine } from '../engine.ts'
import { SizeMarks } from './size-marks.ts'

/** Bytes of one entry beside its payload: header and numbers. */
const ENTRY_OVERHEAD = 50

/** Bytes per read. */
const READ_BYTES = 1024 * 1024

/** Entries from `from` on have this term, up to the next run. */
export interface TermRun {
  readonly from: number
  readonly term: Term
}

export class RangeLog implements LogReader {
  readonly range: RangeId
  readonly rangeBytes: Uint8Array
  /** The key of the replica record. */
  readonly key: Uint8Array
  readonly #engine: LogEngine
  replica: ReplicaId
  logId: number
  hardState: HardState
  snapshot: SnapshotMeta
  corruption: string
  last: number
  /** Counts truncations and resets, after which an earlier write no longer proves that its indexes are durable. */
  rewrites = 0
  /**
   * For a split's right half, acknowledgements held until the split's data is flushed; otherwise null. A crash before
   * that discards the log, so its entries must not count towards a quorum.
   */
  held: (() => void)[] | null = null
  readonly sizes = new SizeMarks()
  #runs: TermRun[] = []
  /** Indexes of the entries that hold a configuration, rising. */
  #configs: number[] = []
  readonly #tail = new SlidingList<Entry>()

  constructor(engine: LogEngine, range: RangeId, record: ReplicaRecord) {
    this.#engine = engine
    this.range = range
    this.rangeBytes = rangeIdToBytes(range)
    this.key = logKeys.replica(range)
    this.replica = record.replica
    this.logId = record.logId
    this.hardState = record.hardState
    this.snapshot = record.snapshot
    this.corruption = record.corruption
    this.last = record.snapshot.index
  }

  get record(): ReplicaRecord {
    const { replica, logId, hardState, snapshot, corruption } = this
    return { replica, logId, hardState, snapshot, corruption }
  }

  get bytes(): number {
    return this.sizes.since(this.snapshot.index)
  }

  /** An entry that is in the engine already (found at start): not kept in memory. */
  found(entry: Entry): void {
    assert(this.#tail.length === 0, 'entries are found before any is appended')
    this.#extend(entry)
  }

  push(entry: Entry): void {
    this.#extend(entry)
    this.#tail.push(entry)
  }

  /** Drops the entries up to `upTo` from memory, now that the engine has them. */
  markDurable(upTo: number): void {
    while (this.#tail.length > 0 && this.#tailFrom <= upTo) this.#tail.shift()
  }

  /** Forgets entries from `from` on. */
  truncate(from: number): void {
    assert(from > this.snapshot.index && from <= this.last, () => `cannot truncate ${this.range} from ${from}`)
    for (let index = this.last; index >= from && this.#tail.length > 0; index--) this.#tail.pop()
    this.last = from - 1
    this.rewrites++
    while ((this.#runs.at(-1)?.from ?? -1) >= from) this.#runs.pop()
    while ((this.#configs.at(-1) ?? -1) >= from) this.#configs.pop()
    this.sizes.truncate(from)
  }

  /** Discards the entries up to `point`. */
  compact(point: SnapshotMeta): void {
    assert(
      point.index >= this.snapshot.index && point.index <= this.last,
      () => `cannot compact ${this.range} to ${point.index}`,
    )
    this.markDurable(point.index)
    this.snapshot = point
    while ((this.#runs[1]?.from ?? Infinity) <= point.index + 1) this.#runs.shift()
    if (point.index === this.last) this.#runs = []
    while ((this.#configs[0] ?? Infinity) <= point.index) this.#configs.shift()
    this.sizes.compact(point.index)
  }

  /** Starts an empty log after `point`, under a new log ID. */
  reset(point: SnapshotMeta, logId: number): void {
    this.snapshot = point
    this.logId = logId
    this.last = point.index
    this.rewrites++
    this.#runs = []
    this.#configs = []
    this.#tail.clear()
    this.sizes.reset()
  }

  entries(from: LogIndex, to: LogIndex, bytesMax: number): readonly Entry[] {
    assert(from > this.snapshot.index, () => `entry ${from} of ${this.range} is compacted away`)
    const end = Math.min(to, this.last)
    const tailFrom = this.#tailFrom
    const entries = from < tailFrom ? this.#stored(from, Math.min(end, tailFrom - 1), bytesMax) : []
    let bytes = entries.reduce((sum, { data }) => sum + data.length, 0)
    for (let index = from + entries.length; index >= tailFrom && index <= end; index++) {
      const entry = this.#tail.at(index - tailFrom) as Entry
      bytes += entry.data.length
      if (entries.length > 0 && bytes > bytesMax) break
      entries.push(entry)
    }
    return entries
  }

  term(index: LogIndex): Term {
    assert(index > this.snapshot.index && index <= this.last, () => `no entry ${index} in ${this.range}`)
    let low = 0
    for (let high = this.#runs.length - 1; low < high;) {
      const middle = (low + high + 1) >> 1
      if ((this.#runs[middle] as TermRun).from <= index) low = middle
      else high = middle - 1
    }
    return (this.#runs[low] as TermRun).term
  }

  *outline(bytes: number): Generator<Entry> {
    const first = this.snapshot.index + 1
    const newest = Math.max(first, Math.min(this.last, this.sizes.newest(bytes)))
    const single = new Set([...this.#runs.map(({ from }) => Math.max(from, first)), ...this.#configs])
    for (const index of [...single].sort((a, b) => a - b)) {
      if (index < newest) yield* this.entries(logIndex(index), logIndex(index), 0)
    }
    for (let from = newest; from <= this.last;) {
      const entries = this.entries(logIndex(from), logIndex(this.last), READ_BYTES)
      yield* entries
      from += entries.length
    }
  }

  /** Whether the log has this index with this term. */
  holds(point: SnapshotMeta): boolean {
    if (point.index === this.snapshot.index) return point.term === this.snapshot.term
    return point.index > this.snapshot.index && point.index <= this.last && this.term(point.index) === point.term
  }

  /** First index of the tail. */
  get #tailFrom(): number {
    return this.last - this.#tail.length + 1
  }

  /** Reads a prefix of [from, to] from the engine, within `bytesMax` but at least one entry. */
  #stored(from: number, to: number, bytesMax: number): Entry[] {
    const records = this.#engine.entries(this.logId, { from, to, bytesMax })
    if (records.length === 0) throw new KvError('Corrupt', `log entry ${from} of range ${this.range} is missing`)
    const entries = records.map((record, i) => decodeEntry(this.rangeBytes, logIndex(from + i), record))
    // A corrupt LevelDB block can expose an overwritten entry, whose own checksum is valid.
    const stale = entries.find(({ index, term }) => term !== this.term(index))
    if (stale) throw new KvError('Corrupt', `log entry ${stale.index} of range ${this.range} has the wrong term`)
    return entries
  }

  #extend({ index, term, type, data }: Entry): void {
    if (index !== this.last + 1) fail(`entry ${index} does not follow ${this.last} in range ${this.range}`)
    const newest = this.#runs.at(-1)?.term ?? this.snapshot.term
    if (term < newest) fail(`entry ${index} of ${this.range} has term ${term} after term ${newest}`)
    if (this.#runs.length === 0 || term !== newest) this.#runs.push({ from: index, term })
    if (type === EntryType.config) this.#configs.push(index)
    this.last = index
    this.sizes.add(index, data.length + ENTRY_OVERHEAD)
  }
}
