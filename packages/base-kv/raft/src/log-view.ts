/**
 * The core's view of the log. Recent entries are cached; older ones come from the `LogReader`. Term boundaries and
 * configurations are indexed in memory, so the core never scans. persistence.ts tracks what is durable.
 */
import { assert, type LogIndex, SlidingList, type Term } from '@base-kv/base'
import { decodeConfig } from './config-codec.ts'
import { type Config, type Entry, EntryType, type LogReader, type SnapshotMeta } from './types.ts'

/** Charged per entry on top of its payload, so that byte limits also bound empty entries. */
const entryOverheadBytes = 32

export const entryBytes = (entry: Entry): number => entry.data.length + entryOverheadBytes

export interface ConfigAt {
  readonly index: number
  readonly config: Config
}

export class LogView {
  private readonly reader: LogReader
  private readonly cacheBytesMax: number
  /** Invariant: the entries in (snapshotIndex, last] exist, and snapshotIndex <= submitted <= last. */
  snapshotIndex: number
  snapshotTerm: number
  last: number
  /** Last index returned in `Ready.entries` to be written. */
  submitted: number
  /** First index to delete on disk, or null. Invariant: snapshotIndex < truncateFrom <= submitted + 1. */
  truncateFrom: number | null = null
  /** The first index of each term, ascending. Never empty: the first element is the compaction point. */
  private runs: { readonly index: number; readonly term: number }[]
  /** Ascending by index. Never empty: the first is the configuration in force at the compaction point. */
  private configs: ConfigAt[]
  /** The newest entries: [cacheFirst, last]. */
  private readonly cache = new SlidingList<Entry>()
  private cacheBytes = 0

  constructor(
    start: { readonly snapshot: SnapshotMeta; readonly lastIndex: number },
    reader: LogReader,
    cacheBytesMax: number,
  ) {
    this.reader = reader
    this.cacheBytesMax = cacheBytesMax
    this.snapshotIndex = start.snapshot.index
    this.snapshotTerm = start.snapshot.term
    this.last = this.snapshotIndex
    this.runs = [{ index: this.snapshotIndex, term: this.snapshotTerm }]
    this.configs = [{ index: this.snapshotIndex, config: start.snapshot.config }]
    for (const entry of reader.outline(cacheBytesMax)) {
      if (entry.index > this.last + 1) {
        // The outline skipped entries, and the cache must be contiguous.
        this.cache.clear()
        this.cacheBytes = 0
        this.last = entry.index - 1
      }
      this.push(entry)
      this.trim(this.last)
    }
    assert(this.last === start.lastIndex, () => `the log ends at ${this.last}, it should at ${start.lastIndex}`)
    this.submitted = this.last
  }

  get lastTerm(): number {
    return (this.runs.at(-1) as { term: number }).term
  }

  /** The latest configuration in the log, which is in force whether or not it is committed. */
  get config(): Config {
    return (this.configs.at(-1) as ConfigAt).config
  }

  get configIndex(): number {
    return (this.configs.at(-1) as ConfigAt).index
  }

  /** The latest configuration at or before `commit`, and all later ones. A truncation could reinstate any of them. */
  configsSince(commit: number): readonly ConfigAt[] {
    let at = this.configs.length - 1
    while (at > 0 && (this.configs[at] as ConfigAt).index > commit) at--
    return this.configs.slice(at)
  }

  /** The term at `index`, or undefined if it is compacted or past the end. */
  term(index: number): number | undefined {
    if (index < this.snapshotIndex || index > this.last) return undefined
    return (this.runs[this.runAt(index)] as { term: number }).term
  }

  matches(index: number, term: number): boolean {
    return this.term(index) === term
  }

  /**
   * The highest index <= `index` whose term is at most `term`: the best guess at where two conflicting logs match. The
   * result may precede the compaction point, where terms are unknown.
   */
  lastWithTermAtMost(index: number, term: number): number {
    let at = Math.min(index, this.last)
    if (at < this.snapshotIndex) return at
    for (let i = this.runAt(at); i >= 0; i--) {
      const run = this.runs[i] as { index: number; term: number }
      if (run.term <= term) return at
      at = run.index - 1
    }
    return at
  }

  /** @returns whether the entry changed the configuration */
  append(entry: Entry): boolean {
    return this.push(entry)
  }

  /** Removes the entries at and after `from`. */
  truncate(from: number): void {
    assert(from > this.snapshotIndex && from <= this.last, () => `truncation from ${from} outside of the log`)
    if (from <= this.submitted) {
      this.truncateFrom = Math.min(from, this.truncateFrom ?? from)
      this.submitted = from - 1
    }
    for (let index = this.last; index >= from; index--) {
      const entry = this.cache.pop()
      if (!entry) break
      this.cacheBytes -= entryBytes(entry)
    }
    this.last = from - 1
    while ((this.runs.at(-1) as { index: number }).index >= from) this.runs.pop()
    while ((this.configs.at(-1) as ConfigAt).index >= from) this.configs.pop()
  }

  /** A prefix of [from, to] of at most `bytesMax`, but at least one entry. */
  slice(from: number, to: number, bytesMax: number): readonly Entry[] {
    assert(from > this.snapshotIndex && from <= to && to <= this.last, () => `slice ${from}..${to} outside of the log`)
    const { cacheFirst } = this
    if (from < cacheFirst) {
      const entries = this.reader.entries(from as LogIndex, Math.min(to, cacheFirst - 1) as LogIndex, bytesMax)
      assert(entries[0]?.index === from, () => `the log on disk does not hold ${from}`)
      return entries
    }
    const begin = from - cacheFirst
    const end = begin + (to - from) + 1
    let bytes = 0
    for (let i = begin; i < end; i++) {
      bytes += entryBytes(this.cache.at(i) as Entry)
      if (bytes > bytesMax && i > begin) return this.cache.slice(begin, i)
    }
    return this.cache.slice(begin, end)
  }

  /** Returns an entry that must be in the cache. */
  cached(index: number): Entry {
    const entry = this.cache.at(index - this.cacheFirst)
    assert(entry?.index === index, () => `entry ${index} is not in memory`)
    return entry
  }

  /** Returns the entries not yet submitted for writing, and marks them submitted. */
  takeUnwritten(): readonly Entry[] {
    if (this.submitted === this.last) return []
    const entries = this.cache.slice(this.cache.length - (this.last - this.submitted))
    this.submitted = this.last
    return entries
  }

  takeTruncation(): LogIndex | null {
    const from = this.truncateFrom
    this.truncateFrom = null
    return from as LogIndex | null
  }

  /** Evicts the oldest entries until the cache fits `bytesMax`, but none after `through`. */
  trim(through: number, bytesMax = this.cacheBytesMax): void {
    while (this.cacheBytes > bytesMax && this.cacheFirst <= through && this.evictFirst());
  }

  /** Discards the entries up to and including `index`. */
  compact(index: number): SnapshotMeta {
    if (index > this.snapshotIndex) {
      const term = this.term(index)
      assert(term !== undefined && index <= this.submitted, () => `compaction at ${index} outside of the log`)
      const run = this.runAt(index)
      this.runs = [{ index, term }, ...this.runs.slice(run + 1)]
      let at = this.configs.length - 1
      while ((this.configs[at] as ConfigAt).index > index) at--
      this.configs = [{ index, config: (this.configs[at] as ConfigAt).config }, ...this.configs.slice(at + 1)]
      this.snapshotIndex = index
      this.snapshotTerm = term
      while (this.cacheFirst <= index && this.evictFirst());
    }
    return this.snapshot()
  }

  /** Replaces the log with an empty one that starts after `snapshot`. */
  reset(snapshot: SnapshotMeta): void {
    this.snapshotIndex = snapshot.index
    this.snapshotTerm = snapshot.term
    this.last = snapshot.index
    this.submitted = snapshot.index
    this.truncateFrom = null
    this.runs = [{ index: snapshot.index, term: snapshot.term }]
    this.configs = [{ index: snapshot.index, config: snapshot.config }]
    this.cache.clear()
    this.cacheBytes = 0
  }

  snapshot(): SnapshotMeta {
    const { config } = this.configs[0] as ConfigAt
    return { index: this.snapshotIndex as LogIndex, term: this.snapshotTerm as Term, config }
  }

  /** First cached index, or last + 1 if the cache is empty. */
  private get cacheFirst(): number {
    return this.last - this.cache.length + 1
  }

  /** @returns false if the cache is empty */
  private evictFirst(): boolean {
    const entry = this.cache.shift()
    if (!entry) return false
    this.cacheBytes -= entryBytes(entry)
    return true
  }

  private push(entry: Entry): boolean {
    assert(entry.index === this.last + 1, () => `entry ${entry.index} after ${this.last}`)
    assert(entry.term >= this.lastTerm, () => `entry ${entry.index} of term ${entry.term} after term ${this.lastTerm}`)
    if (entry.term > this.lastTerm) this.runs.push({ index: entry.index, term: entry.term })
    this.cache.push(entry)
    this.cacheBytes += entryBytes(entry)
    this.last = entry.index
    if (entry.type !== EntryType.config) return false
    const config = decodeConfig(entry.data)
    assert(config, () => `entry ${entry.index} holds no configuration`)
    this.configs.push({ index: entry.index, config })
    return true
  }

  /** Position in `runs` of the term that contains `index`, which must be in the log. Usually the last. */
  private runAt(index: number): number {
    let low = 0
    let high = this.runs.length - 1
    if ((this.runs[high] as { index: number }).index <= index) return high
    while (low < high) {
      const middle = (low + high + 1) >> 1
      if ((this.runs[middle] as { index: number }).index <= index) low = middle
      else high = middle - 1
    }
    return low
  }
}
