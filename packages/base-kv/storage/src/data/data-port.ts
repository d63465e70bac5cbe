/** The applied state of all ranges of one store. The rules in ports.ts apply. */
import type { Boundary, LogIndex, RangeId, Term } from '@base-kv/base'
import type { Pace, Pair, PairMeta, Step } from '../engine.ts'
import type { ExpiryIndex } from './expiry-port.ts'
import type { StoredValue } from './pair-meta.ts'
import type { Provenance } from './provenance.ts'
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
 * All key spaces are replicated, and carried by snapshots.
 *
 * - `user` has the keys of the boundary.
 * - `local` has records of the range itself, such as its request table.
 * - `idempotency` has records that follow a user key through splits and merges. `idempotencyRecordKey` makes their keys.
 */
export type KeySpace = 'user' | 'local' | 'idempotency'

/** Bytes, or a string with one character per byte, which saves callers that build keys from strings a conversion. */
export type Key = Uint8Array | string

/** A frequently changing value that is encoded lazily, only when it is read or flushed. */
export interface LateValue {
  /** Estimated encoded size. */
  readonly bytes: number
  /** Encodes the value as of the last applied entry. */
  encode(): Uint8Array
}

/** One range's applied state. Changes go to the write buffer at once and to disk with the next flush, atomically with `applied`. */
export interface RangeData {
  /** Live counters of changes to user keys. Installing a snapshot replaces the object. */
  readonly written: WriteCounts
  /** Sample of user keys; follows writes, splits and merges. A scan must complete it if it was too small to be saved. */
  sample: SizeSample
  /** Makes this the range's sample, once every pair has been offered to it. */
  completeSample(sample: SizeSample): void
  /** Follows snapshots, splits and merges. */
  readonly provenance: Provenance
  /** Call it between two apply steps. It is durable with the next flush. */
  setProvenance(provenance: Provenance): void
  readonly range: RangeId
  /** False if the key space `idempotency` is certainly empty. */
  readonly mayHaveIdempotencyRecords: boolean
  /** Includes unflushed changes. */
  readonly record: RangeRecord
  /** @throws KvError Corrupt when the stored bytes fail their checksum */
  get(space: KeySpace, key: Key): Uint8Array | undefined
  /**
   * Like `get`, with the pair's metadata if it has any.
   * @param mayOmitValue as in `ScanOptions`
   */
  getStored(space: KeySpace, key: Key, mayOmitValue?: boolean): StoredValue | undefined
  /** Whether the store's recent gets have waited for the disk, so that callers should read ahead. */
  readonly areReadsSlow: boolean
  readAhead(): ReadAhead
  /**
   * Key in the boundary (asserted by the caller, not here: it is the hot path). A user pair with attributes enters the
   * expiry index.
   */
  put(space: KeySpace, key: Key, value: Uint8Array, meta?: PairMeta): void
  putLate(space: KeySpace, key: Key, value: LateValue): void
  /** The key's last `putLate` value, unless it has been encoded since. */
  late(space: KeySpace, key: Key): LateValue | undefined
  delete(space: KeySpace, key: Key): void
  /**
   * Removes a user pair from the expiry index. Call it just before the pair is replaced or deleted.
   * @param stored the pair, if the caller has read it
   * @throws KvError Corrupt
   */
  unindex(key: Key, stored?: StoredValue): void
  /**
   * Ends an apply step: the writes since the last call become flushable, atomically with `applied`. Call it
   * synchronously after each entry's writes. Pass `state` only if it changed.
   */
  setApplied(applied: Applied, state?: Uint8Array): void
  /** Everything as of now, unchanged by later puts and flushes; with `span`, only the user's pairs in that. Close it. */
  readView(span?: Boundary): RangeView
  /** Bytes of the range on disk and in the buffer, roughly. */
  approximateBytes(): Promise<number>
  /** Runs `Engine.checkFiles` over the range's keys. */
  checkFiles(pace: Pace): Promise<void>
}

/** Keeps gets of user keys from blocking the event loop. It never changes what a get returns. */
export interface ReadAhead {
  /**
   * Reads the keys: at once while reads are fast, and otherwise on the thread pool. It never fails.
   * @returns null if it has finished
   */
  load(keys: readonly Key[]): Promise<void> | null
  /** Whether a get of the key in `use` needs no read. */
  has(key: Key): boolean
  /** Runs `run`, whose synchronous gets take the loaded values. */
  use<T>(run: () => T): T
}

export interface WriteCounts {
  /** Puts and deletes. */
  readonly operations: number
  /** Key and value bytes of the puts. */
  readonly bytes: number
}

export type Values = readonly (Uint8Array | undefined)[]

export interface RangeView extends AsyncDisposable {
  readonly record: RangeRecord
  /** The write buffers that it keeps in memory, and its `EngineView.undoLog`. Other views may share the objects. */
  readonly memtables?: readonly { readonly bytes: number }[]
  readonly undoLog?: { readonly bytes: number } | undefined
  get(space: KeySpace, key: Key): Uint8Array | undefined
  /** The values of user keys, in their order. While reads are slow, they are read on the thread pool. */
  getMany(keys: readonly Key[]): Values | Promise<Values>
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
  /** A hint that the iterator will seek, and may use more memory to do so quickly. */
  readonly jumps?: boolean
  /** Each pair has an empty value and no metadata. A page may then end early, which bounds the stored values that it passes. */
  readonly keysOnly?: boolean
  /**
   * A value in a value file is not read, and is returned empty with `omittedBytes` in its metadata. Replicas differ in which
   * values that affects.
   */
  readonly mayOmitValues?: boolean
}

export interface RangeIterator extends AsyncDisposable {
  /**
   * Empty at the end.
   * @throws KvError Corrupt
   */
  next(step?: Step): Promise<readonly Pair[]>
  close(): Promise<void>
}

export interface LoadOptions {
  /**
   * Identifies the snapshot and the sender's read view (index, term, host and view ID). A suspended load with the same
   * key resumes; any other suspended load of the range is abandoned.
   */
  readonly resumeKey?: string
}

export interface LoadPosition {
  readonly space: KeySpace
  readonly key: Uint8Array
}

/** An incoming snapshot, written to fresh slots that are not read until it is installed. */
export interface SnapshotLoad {
  readonly range: RangeId
  /** The last durable pair, after which a resumed transfer continues. Null if there is none. */
  readonly position: LoadPosition | null
  /**
   * Durable when resolved, with all earlier chunks. Calls may be pipelined. For a repeated key, the last value wins.
   */
  add(space: KeySpace, pairs: readonly Pair[]): Promise<void>
  /**
   * Keeps an interrupted load for a `beginLoad` with the same resume key, for as long as the sender may keep its view
   * (limits.readViewAgeMaxMs). Another snapshot, destroying the range or a restart discards it. Without a resume key,
   * it is abandoned immediately.
   */
  suspend(): void
  /** Discards the load. Its slots are cleared in the background. */
  abandon(): void
}

export interface DataStore {
  readonly expiryIndex: ExpiryIndex
  /** @throws KvError NotFound when this store has no initialised replica of the range */
  range(range: RangeId): RangeData
  has(range: RangeId): boolean
  readonly ranges: readonly RangeId[]
  /** The applied index that a crash now would leave. */
  flushedApplied(range: RangeId): LogIndex
  /** Everything put so far is durable when resolved. */
  flushNow(): Promise<void>
  /** Syncs a batch that changes no data, to test the database. */
  probe(): Promise<void>
  /** Called after each flush, when the log may be compacted up to `flushedApplied`. */
  onFlushed: (() => void) | null
  /** Monotonic time since which a flush is in flight, or null. */
  readonly busySinceMs: number | null
  /** Backpressure: false while limits.flushBytesMax are waiting for a flush. */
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
  /** Slots with unreferenced pairs that await garbage collection. */
  readonly slotsToClear: number
  /** Ranges that had too many segments and were moved into one slot. */
  readonly rewrites: number
}
