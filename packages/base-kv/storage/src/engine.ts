/**
 * The interfaces of the two databases: `data` and `log`, in LevelDB or in memory. An I/O error is reported as
 * StorageFailed, with that error as its cause.
 */

/**
 * Ordered byte keys on disk. One write may be in flight at a time: the flush loops are the only writers. Keys that begin
 * with the byte 0 or 255 and end in `anchor` are reserved.
 */
export interface Engine {
  /**
   * The newest written value.
   * @param keepsReference as in `IterateOptions`
   * @throws KvError Corrupt or StorageFailed
   */
  get(key: Uint8Array, keepsReference?: boolean): Uint8Array | undefined
  /**
   * Like `get` at some moment before it resolves, without blocking the event loop. Absent if gets never wait for a disk.
   */
  load?(key: Uint8Array, keepsReference?: boolean): Promise<Uint8Array | undefined>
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
  /** Compacts [start, end), which frees the space of deleted keys. */
  compactRange(start: Uint8Array, end: Uint8Array): Promise<void>
  /** Approximate bytes of [start, end) on disk, excluding the engine's memtable. */
  approximateSize(start: Uint8Array, end: Uint8Array): Promise<number>
  /**
   * Verifies the checksums of the files that may hold keys of `slices`, which finds corruption before a read does. `pace` is
   * awaited periodically with the bytes read since its last call, and aborts the check if it throws.
   * @throws KvError Corrupt
   */
  checkFiles(slices: readonly EngineSlice[], pace: Pace): Promise<void>
  /** The bytes per second that keep writes from being blocked by compaction. Infinity, or absent, if any rate will do. */
  writeLimit?(): number
  /** Waits for the write in flight. */
  close(): Promise<void>
}

/** The key range [start, end). */
export interface EngineSlice {
  readonly start: Uint8Array
  readonly end: Uint8Array
}

export type Pace = (bytes: number) => Promise<void>

/** An atomic batch. `put` and `del` copy their arguments, so buffers may be reused. */
export interface EngineBatch {
  put(key: Uint8Array, value: Uint8Array): void
  del(key: Uint8Array): void
  /**
   * Puts the record that consists of these parts. `write` must follow in the same turn of the event loop. Absent in a
   * store without value files.
   */
  putLarge?(key: Uint8Array, record: LargeRecord): void
  /** The key is about to get a value that may be far smaller than its present one, which then counts as deleted. */
  mayFree?(key: Uint8Array): void
  readonly bytes: number
  /** Call it once, with no other write in flight. With `sync`, the batch is durable when resolved. */
  write(options: { readonly sync: boolean }): Promise<void>
}

/** A record whose value goes to a value file. */
export interface LargeRecord {
  /** At most 255 bytes. */
  readonly head: Uint8Array
  /** It is not copied, and must never change. */
  readonly value: Uint8Array
  readonly tail: Uint8Array
  /** For the scrub of the data: the CRC-32 of the key and the value. */
  readonly checksum: number
}

/** Entries [from, to] of a log. A read stops at a missing entry or at `bytesMax`, but always includes the first. */
export interface RequestedEntries {
  readonly from: number
  readonly to: number
  readonly bytesMax: number
}

/**
 * The engine of the `log` database. Its keys are records and runs of entries, keyed by log ID and index (log-keys.ts).
 */
export interface LogEngine {
  /** How many obsolete entries one batch should delete at most; absent if the number costs nothing. */
  readonly discardEntriesMax?: number
  /** As in `Engine`. */
  writeLimit?(): number
  get(key: Uint8Array): Uint8Array | undefined
  /** @throws KvError Corrupt or StorageFailed */
  entries(logId: number, wanted: RequestedEntries): readonly Uint8Array[]
  batch(): LogBatch
  /** The caller must not write while the view is open. */
  readView(): EngineView
  close(): Promise<void>
}

export interface LogBatch extends EngineBatch {
  /** Deletes entries [from, to] of a log, if they exist. `bytes` is their approximate size. */
  delEntries(logId: number, from: number, to: number, bytes: number): void
}

export interface EngineView extends AsyncDisposable {
  /** The old values that it keeps, in memory and on disk. Other views may share the object. */
  readonly undoLog?: { readonly bytes: number } | undefined
  get(key: Uint8Array): Uint8Array | undefined
  /** As in `Engine`. Absent if gets never wait for a disk. */
  load?(key: Uint8Array): Promise<Uint8Array | undefined>
  iterate(options: IterateOptions): EngineIterator
  close(): Promise<void>
}

export interface IterateOptions extends EngineSlice {
  readonly reverse?: boolean
  /** Bytes of one page, default 64 KiB; a page has at least one pair. */
  readonly pageBytes?: number
  /** Pairs of one page, default 1000. */
  readonly pagePairs?: number
  /** A hint that the iterator will seek, and that others will revisit the same blocks. */
  readonly jumps?: boolean
  /** Values are not read: each pair has an empty one. */
  readonly keysOnly?: boolean
  /** A record whose value is in a value file is not read. Its reference (values/reference.ts) is returned instead. */
  readonly keepsReferences?: boolean
}

/** The pairs of a scan's page may share one buffer, so copy a key or value that is kept for long. */
export type Pair = readonly [key: Uint8Array, value: Uint8Array, meta?: PairMeta]

/** What the data store keeps beside a value from range level 2 on. Engines never see it. */
export interface PairMeta {
  readonly revision: number
  /** The encoded `KeyLifetime` of a pair that expires; less than 64 KiB. */
  readonly attributes: Uint8Array | null
  /** The size of the value, if a read has left it out. */
  readonly omittedBytes?: number
}

/** Options for one call of an iterator's `next`. */
export interface Step {
  /** Seeks to the first key at or after this one, which must be within the iterator's bounds. Forward only. */
  readonly from?: Uint8Array | undefined
  /** Maximum number of pairs in this page. */
  readonly pairs?: number | undefined
}

export interface EngineIterator extends AsyncDisposable {
  /** The next pairs in order; empty at the end. One call at a time. */
  next(step?: Step): Promise<readonly Pair[]>
  close(): Promise<void>
}
