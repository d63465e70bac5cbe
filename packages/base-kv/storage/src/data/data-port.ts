/** The applied state of all ranges of one store. What counts for all of storage stands in ports.ts. */
import type { Boundary, LogIndex, RangeId, Term } from '@base-kv/base'
import type { Pace, Pair, PairMeta, Step } from '../engine.ts'
import type { StoredValue } from './pair-meta.ts'
import type { SizeSample } from './size-sample.ts'

/** Position in the log up to which commands are applied. */
export interface Applied {
  readonly index: LogIndex
  readonly term: Term
}

/** What the data store keeps of a range besides its keys. `state` is opaque: the range's own encoding. */
export interface RangeRecord {
  readonly boundary: Boundary
  readonly applied: Applied
  readonly state: Uint8Array
}

/**
 * Two key spaces: `user` are the keys of the boundary; `local` are records of the range itself (its request table for
 * instance), outside the boundary, replicated and carried by snapshots like the rest.
 */
export type KeySpace = 'user' | 'local'

/** As bytes, or as text with one character a byte: who puts keys together from texts need not make bytes of them first. */
export type Key = Uint8Array | string

/** Changes with nearly every entry, and is made into bytes only when somebody looks at it or it is about to be written. */
export interface LateValue {
  /** About so many it will have. */
  readonly bytes: number
  /** As of the last entry. */
  encode(): Uint8Array
}

/** One range's applied state. Changes go to the write buffer at once and to disk with the next flush, atomically with `applied`. */
export interface RangeData {
  /** Live counters of changes to user keys. Installing a snapshot replaces the object. */
  readonly written: WriteCounts
  /** Of the user keys; follows writes, splits and merges. After a start or a snapshot, a scan must complete it. */
  sample: SizeSample
  readonly range: RangeId
  /** As changed so far, flushed or not. */
  readonly record: RangeRecord
  /** @throws KvError Corrupt when the stored bytes fail their checksum */
  get(space: KeySpace, key: Key): Uint8Array | undefined
  /** Like `get`, with the pair's metadata if it has any. */
  getStored(space: KeySpace, key: Key): StoredValue | undefined
  /** Key in the boundary (asserted by the caller, not here: it is the hot path). */
  put(space: KeySpace, key: Key, value: Uint8Array, meta?: PairMeta): void
  putLate(space: KeySpace, key: Key, value: LateValue): void
  /** What `putLate` was last given for the key, unless it was made into bytes since. */
  late(space: KeySpace, key: Key): LateValue | undefined
  delete(space: KeySpace, key: Key): void
  /**
   * Ends one step of apply: what was put since the last call becomes flushable together with `applied`. Call it
   * synchronously after the puts of one entry, in the same turn. `state` only when it changed.
   */
  setApplied(applied: Applied, state?: Uint8Array): void
  /** Everything as of now, unchanged by later puts and flushes. Close it. */
  readView(): RangeView
  /** Bytes of the range on disk and in the buffer, roughly. */
  approximateBytes(): Promise<number>
  /** `Engine.checkFiles` of all that lies on disk of the range. */
  checkFiles(pace: Pace): Promise<void>
}

export interface WriteCounts {
  /** Puts and deletes. */
  readonly operations: number
  /** Key and value bytes of the puts. */
  readonly bytes: number
}

export interface RangeView extends AsyncDisposable {
  readonly record: RangeRecord
  get(space: KeySpace, key: Key): Uint8Array | undefined
  /** Pages in key order; `start` inclusive, `end` exclusive, null for the boundary's own. */
  scan(space: KeySpace, options: ScanOptions): RangeIterator
  close(): Promise<void>
}

export interface ScanOptions {
  readonly start: Uint8Array | null
  readonly end: Uint8Array | null
  readonly reverse?: boolean
  /** Bytes (keys and values) after which a page ends, at least one pair; default limits.scanPageBytes. */
  readonly pageBytes?: number
  readonly pagePairs?: number
  /** It will be taken from place to place. */
  readonly jumps?: boolean
}

export interface RangeIterator extends AsyncDisposable {
  /** Empty at the end. @throws KvError Corrupt */
  next(step?: Step): Promise<readonly Pair[]>
  close(): Promise<void>
}

export interface LoadOptions {
  /**
   * Names the snapshot and the sender's read view of it (index, term, host and view id): a load that was suspended with
   * the same key goes on. Another one of the range, or none, gives the suspended load up.
   */
  readonly resumeKey?: string
}

export interface LoadPosition {
  readonly space: KeySpace
  readonly key: Uint8Array
}

/** A snapshot on its way in: a fresh slot that nothing reads until it is installed. */
export interface SnapshotLoad {
  readonly range: RangeId
  /** The last durable pair, null when there is none: what a resumed load asks the sender to go on behind. */
  readonly position: LoadPosition | null
  /** Durable when resolved, with all chunks before it; the next one need not wait. A key twice is the later one's. */
  add(space: KeySpace, pairs: readonly Pair[]): Promise<void>
  /**
   * The sender was cut off. Kept for `beginLoad` with the same resume key for as long as the sender may keep its read view
   * (limits.readViewAgeMaxMs), and until the range gets another snapshot, is destroyed, or the process ends; without a
   * resume key given up at once.
   */
  suspend(): void
  /** Gives it up; the slots are cleared in the background. */
  abandon(): void
}

export interface DataStore {
  /** @throws KvError NotFound when this store has no initialised replica of the range */
  range(range: RangeId): RangeData
  has(range: RangeId): boolean
  readonly ranges: readonly RangeId[]
  /** The applied index that a crash now would leave. */
  flushedApplied(range: RangeId): LogIndex
  /** Everything put so far is durable when resolved. */
  flushNow(): Promise<void>
  /** Called after each flush: log entries may be dropped behind `flushedApplied`. */
  onFlushed: (() => void) | null
  /** Whether apply may go on; false while limits.flushBytesMax are waiting for the disk. */
  readonly hasRoom: boolean
  whenRoom(): Promise<void>
  beginLoad(range: RangeId, options?: LoadOptions): Promise<SnapshotLoad>
  /** Bytes waiting for a flush. */
  readonly pendingBytes: number
  readonly stats: DataStats
}

export interface DataStats {
  readonly flushes: number
  readonly puts: number
  readonly bytes: number
  readonly flushMs: number
  readonly flushMsMax: number
  /** Slots with remains that nobody refers to; cleared in the background. */
  readonly slotsToClear: number
  /** Ranges that had too many segments and were moved into one slot. */
  readonly rewrites: number
}
