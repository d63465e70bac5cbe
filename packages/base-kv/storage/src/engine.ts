/** What databases are to storage: `data` in LevelDB, `log` in LevelDB or a journal, or both in memory. */

/** Ordered byte keys on disk. One write may be in flight at a time: the flush loops are the only writers. */
export interface Engine {
  /** The newest written value. @throws KvError Corrupt or StorageFailed */
  get(key: Uint8Array): Uint8Array | undefined
  /** A new empty batch. */
  batch(): EngineBatch
  /**
   * The state at this moment, unchanged by later writes; close it. A write that is already in flight may show for some of
   * its keys and not for others, so the caller must have those keys itself.
   *
   * `slices` are the keys that the view may read, by default all. While it is open, each write to them costs a read. Its
   * reads throw TryLater once the disk has no room for the old values.
   */
  readView(slices?: readonly EngineSlice[]): EngineView
  /** Rewrites [start, end) so that deleted keys cost nothing any more. */
  compactRange(start: Uint8Array, end: Uint8Array): Promise<void>
  /** Bytes on disk of [start, end), roughly; what is still in the engine's memory counts nothing. */
  approximateSize(start: Uint8Array, end: Uint8Array): Promise<number>
  /**
   * Reads the files that may hold keys of these slices against their checksums, which the engine itself never looks at: a
   * flipped bit makes keys vanish. `pace` is awaited now and then with the bytes read since; what it throws ends the check.
   * @throws KvError Corrupt
   */
  checkFiles(slices: readonly EngineSlice[], pace: Pace): Promise<void>
  /** Waits for the write in flight. */
  close(): Promise<void>
}

/** Keys from `start` on and before `end`. */
export interface EngineSlice {
  readonly start: Uint8Array
  readonly end: Uint8Array
}

export type Pace = (bytes: number) => Promise<void>

/** Operations that become visible together. `put` and `del` copy before they return, so buffers may be reused. */
export interface EngineBatch {
  put(key: Uint8Array, value: Uint8Array): void
  del(key: Uint8Array): void
  readonly bytes: number
  /** Once. Asserts that no other write of the engine is in flight. With `sync` durable when resolved. */
  write(options: { readonly sync: boolean }): Promise<void>
}

/** Entries [from, to] of a log, up to the first that is missing, or that is not the first and makes them more than `bytesMax`. */
export interface WantedEntries {
  readonly from: number
  readonly to: number
  readonly bytesMax: number
}

/**
 * What database `log` needs of its engine. Its keys are records and, in long runs, entries under a log id and an index
 * (log-keys.ts).
 */
export interface LogEngine {
  /** How many obsolete entries one batch should delete at most; absent if the number costs nothing. */
  readonly discardEntriesMax?: number
  /** Whether writes are blocked until a compaction ends; absent if that never happens. */
  isStalled?(): boolean
  get(key: Uint8Array): Uint8Array | undefined
  /** @throws KvError Corrupt or StorageFailed */
  entries(logId: number, wanted: WantedEntries): readonly Uint8Array[]
  batch(): LogBatch
  /** Nothing is written while it is open. */
  readView(): LogView
  close(): Promise<void>
}

export interface LogBatch extends EngineBatch {
  /** Entries [from, to] of a log; there may be none. */
  delEntries(logId: number, from: number, to: number): void
}

export interface EngineView extends AsyncDisposable {
  get(key: Uint8Array): Uint8Array | undefined
  iterate(options: IterateOptions): EngineIterator
  close(): Promise<void>
}

export interface LogView extends EngineView {
  /** All pairs of these slices, each slice's in order: what was written at the same time is read at once, whosever it is. */
  together(slices: readonly EngineSlice[]): AsyncIterable<readonly SlicePart[]>
}

/** The next pairs of the slice with this place in the list. */
export interface SlicePart {
  readonly slice: number
  readonly pairs: readonly Pair[]
}

export interface IterateOptions extends EngineSlice {
  readonly reverse?: boolean
  /** Bytes of one page, default 64 KiB; a page has at least one pair. */
  readonly pageBytes?: number
  /** Pairs of one page, default 1000. */
  readonly pagePairs?: number
  /** It will be taken from place to place, and others like it will come by the same places. */
  readonly jumps?: boolean
  /** Values are not read: each pair has an empty one. */
  readonly keysOnly?: boolean
}

export type Pair = readonly [key: Uint8Array, value: Uint8Array, meta?: PairMeta]

/** What the data store keeps beside a value from range level 2 on. Engines never see it. */
export interface PairMeta {
  readonly revision: number
  /** Defined by the service; less than 64 KiB. */
  readonly attributes: Uint8Array | null
}

/** Of an iterator, when it is to go on otherwise than it began. */
export interface Step {
  /** Goes on with the first key from this one on, which lies in what the iterator was opened for. Not in reverse. */
  readonly from?: Uint8Array | undefined
  /** In this page. */
  readonly pairs?: number | undefined
}

export interface EngineIterator extends AsyncDisposable {
  /** The next pairs in order; empty at the end. One call at a time. */
  next(step?: Step): Promise<readonly Pair[]>
  close(): Promise<void>
}
