/**
 * The interface of one store's storage, which combines its logs (log/log-port.ts) and data (data/data-port.ts).
 *
 * A write is durable only once its callback has run or its promise has resolved. After the first write error, neither
 * happens again: `StorageOptions.onPoison` is called once and the process exits with code 74.
 *
 * Bytes passed in are not copied unless noted, and must not be modified afterwards. Bytes returned may share memory
 * with the store, and must not be modified either.
 */
import type { Clock, KvError, Log, LogIndex, RangeId, ReplicaId, StoreId, Timers } from '@base-kv/base'
import type { Entry, HardState, SnapshotMeta } from '@base-kv/raft'
import type { MemoryBudget } from './memory-budget.ts'
import type { Applied, DataStore, RangeRecord, SnapshotLoad } from './data/data-port.ts'
import type { Provenance } from './data/provenance.ts'
import type { Pair } from './engine.ts'
import type { LogStore } from './log/log-port.ts'

/** Approximate size of a range's tables and value files, before and after a compaction. */
export interface Compacted {
  readonly bytesBefore: number
  readonly bytesAfter: number
}

/** The contents of `identity.json`. */
export interface StoreIdentity {
  readonly store: StoreId
  readonly cluster: string
  readonly formatVersion: number
  /** The enabled feature level; absent means 1. */
  readonly level?: number
  /** Absent while the Raft log is still a journal (journal/import-journal.ts). */
  readonly logEngine?: 'leveldb'
  /** ISO 8601. */
  readonly created: string
}

/**
 * A replica's stored state. A corrupt (`damaged`) replica must never vote or acknowledge under this ID again, and its
 * other fields hold only what was still readable.
 */
export interface FoundRange {
  readonly range: RangeId
  readonly replica: ReplicaId
  readonly state: 'ok' | 'damaged'
  /** Why the replica is corrupt; empty if it is not. */
  readonly reason: string
  readonly hardState: HardState
  readonly snapshot: SnapshotMeta
  readonly lastIndex: LogIndex
  /** null: uninitialised, may vote but has no data. */
  readonly data: RangeRecord | null
}

export interface NewReplica {
  readonly replica: ReplicaId
  readonly hardState: HardState
  /** The log starts after this point. */
  readonly snapshot: SnapshotMeta
  /** null: an uninitialised replica, waiting for a snapshot (`snapshot.index` is 0 then). */
  readonly data: RangeRecord | null
}

export interface Installation {
  /** The leader's snapshot point; the record's `applied` is the same index and term. */
  readonly snapshot: SnapshotMeta
  readonly load: SnapshotLoad
  readonly record: RangeRecord
  /**
   * Older local ranges whose keys now belong to this one. Their data is deleted in the same batch, and their logs are
   * tombstones when `install` resolves. The caller must apply nothing to them after the call.
   */
  readonly replaces?: readonly RangeId[]
  /** The provenance of the replica that the load was copied from. Absent if it holds no other replica's data. */
  readonly copiedFrom?: Provenance | undefined
}

/** The right half of a split, which every replica derives identically from the split entry. */
export interface RightHalf {
  readonly range: RangeId
  readonly replica: ReplicaId
  /** The log starts after this point, and the data is applied up to it. */
  readonly snapshot: SnapshotMeta
  /**
   * `commit` is the snapshot's index. An existing uninitialised replica keeps its term and vote unless this term is
   * higher.
   */
  readonly hardState: HardState
  readonly state: Uint8Array
  /** Its local records, by reference; read within the call. */
  readonly local?: Iterable<Pair>
}

export interface Split {
  /** The split entry's position. */
  readonly at: Applied
  /** First key of the right half, inside the boundary and not its start. */
  readonly key: Uint8Array
  readonly leftState: Uint8Array
  readonly right: RightHalf
  /** Called once the split is durable. */
  readonly onDurable?: () => void
}

export interface Merge {
  /** The position of the commit-merge entry. */
  readonly at: Applied
  readonly state: Uint8Array
  /** The right neighbour, which is absorbed. Nothing may be applied to it afterwards. */
  readonly right: RangeId
  /** Position of the freeze in its log: it must be applied here (asserted). */
  readonly frozenAt: LogIndex
  /**
   * Called once the merge is durable. The absorbed replica's log is deleted when this returns, so the replica must be
   * closed by then.
   */
  readonly onDurable?: () => void
}

/** The new ID, hard state and appended entries of a replica that recovers from quorum loss. */
export interface Renewal {
  readonly replica: ReplicaId
  readonly hardState: HardState
  readonly entries: readonly Entry[]
  /** Replicas that get a tombstone in the same write, so that the splits in `entries` discard them. */
  readonly barred?: readonly { readonly range: RangeId; readonly replica: ReplicaId }[]
}

export interface DiskSpace {
  readonly freeBytes: number
  readonly totalBytes: number
  /** The free bytes below which the space is `low`. */
  readonly lowBelowBytes?: number
  /** Writes should be refused with NoSpace. */
  readonly low: boolean
  /** Followers should stop taking writes from their leaders too. Implies `low`. */
  readonly critical?: boolean
}

/** Both databases of one store. Opening one locks the folder. */
export interface Storage {
  readonly identity: StoreIdentity
  /** The highest feature level that is durably enabled. */
  readonly level: number
  /**
   * Durably raises `level`, after which releases without that level refuse the store.
   * @throws KvError StorageFailed
   */
  enableLevel(level: number): Promise<void>
  /**
   * Durably lowers `level` to the one at which every store opens. The store must never have held a replica.
   * @throws KvError StorageFailed
   */
  resetLevel(): Promise<void>
  readonly log: LogStore
  readonly data: DataStore
  /** The replicas found at startup. */
  readonly found: readonly FoundRange[]
  /** A new replica, durable when resolved. Refuses (assert) a replica id at or below the tombstone's. */
  createReplica(range: RangeId, replica: NewReplica): Promise<void>
  /**
   * Atomically replaces the data with a loaded snapshot and resets the log to the snapshot point. It asserts that
   * nothing is applied until it resolves, and that the log holds no entries that follow that point, since they may have
   * been acknowledged.
   */
  install(range: RangeId, installation: Installation): Promise<void>
  /**
   * Synchronously applies a split entry and ends the apply step, like `setApplied`. No pair moves, and both halves are
   * usable immediately. The right half's log becomes durable first, then both halves' data in one batch. Until then the
   * right half's votes count, but its acknowledgements are held, and a crash leaves the unsplit range and at most that
   * vote.
   *
   * @returns the right half, to open in this Ready cycle in place of any uninitialised replica. Null if the local
   * replica is initialised, installing a snapshot, destroyed, corrupt or newer; the left range then only releases the
   * keys.
   */
  split(left: RangeId, split: Split): FoundRange | null
  /**
   * Synchronously applies a commit-merge entry and ends the apply step, like `setApplied`. The caller copies the local
   * records that it keeps into the left range first, in the same step. No pair moves. `data.range(right)` disappears
   * immediately, but its read views stay valid. A tombstone replaces its log once the merge is durable.
   */
  merge(left: RangeId, merge: Merge): void
  /** The replica's current state, in the form reported at startup. */
  replica(range: RangeId): FoundRange
  /**
   * Atomically gives a replica an ID of a later generation, keeping its data and log. Durable when resolved. The caller
   * must not write to the log meanwhile.
   */
  renewReplica(range: RangeId, renewal: Renewal): Promise<FoundRange>
  /** Forgets the replica, leaving a tombstone of (range, replica); durable when resolved. */
  destroyReplica(range: RangeId, replica: ReplicaId): Promise<void>
  /** Quarantines a dump of the replica's data before it is destroyed or overwritten. Never fails. */
  keepAside(range: RangeId, replica: ReplicaId): Promise<void>
  /** Permanently marks a replica as corrupt; durable when resolved. */
  markDamaged(range: RangeId, reason: string): Promise<void>
  /**
   * Compacts the tables and value files of one range, or of all, which frees the space of deleted and overwritten values.
   * @throws KvError NotFound, NoSpace (no room for the temporary files), Corrupt, TryLater (shutting down)
   */
  compact(range?: RangeId): Promise<Compacted>
  /** The size of the files that `compact` has passed so far; 0 while no call is in progress. */
  compactedBytes(): number
  /** The latest measurement. It is refreshed by `checkSpace`, and automatically before the disk could fill up. */
  readonly space: DiskSpace
  checkSpace(): Promise<DiskSpace>
  /** The bytes per second at which compaction keeps up with writes; Infinity while it has no debt. It takes LevelDB's mutex. */
  writeLimit(): number
  /** The first write error, once there was one. */
  readonly poison: KvError | null
  /** Flushes what is pending (unless poisoned), closes both databases, unlocks the folder. */
  close(): Promise<void>
}

export interface ValueFileSizes {
  /** A value of at least this size goes to a value file. */
  readonly valueBytesMin: number
  /** A batch of the log uses a value file if its large entries have this size, and so are worth a second sync. */
  readonly logBatchBytesMin: number
  /** The size at which a file is full. */
  readonly fileBytes: number
}

export interface StorageOptions {
  /** The store's data folder; made when absent. */
  readonly directory: string
  /** The cluster's name; another one in the identity file is refused. */
  readonly cluster: string
  /** Called once, at the first failed write or corrupt table of either database. */
  readonly onPoison: (error: KvError) => void
  /** For a new store; by default a random one. */
  readonly storeId?: StoreId
  /** Rate at which tables are verified in the background; default 8 MiB. */
  readonly scrubBytesPerSecond?: number
  /** A start verifies the data's tables, and its value files, if they have at most this size, and otherwise leaves them to the scrub; default 256 MiB. */
  readonly verifyAtStartBytesMax?: number
  /** Pause before each scrub pass; default 30 s. */
  readonly scrubPauseMs?: number
  /** Interval of the checks for space to reclaim; default 5 s for tables and 1 s for value files. */
  readonly reclaimCheckMs?: number
  /** Shared by the stores of a node; by default the store has a budget of its own. */
  readonly memory?: MemoryBudget
  /** Tests lower these, so that small data takes the paths of large data. */
  readonly valueFileSizes?: ValueFileSizes
  readonly flushAgeMs?: number
  readonly flushBytesSoft?: number
  readonly flushBytesMax?: number
  /** A range with more segments is moved into one fresh slot in the background; default 256. */
  readonly segmentsMax?: number
  /** Space is low below the larger of these two; the defaults are in `limits`. */
  readonly diskFreeBytesMin?: number
  readonly diskFreeShareMin?: number
  /** Default 64 MiB; 0 for none. */
  readonly ballastBytes?: number
}

export interface StorageDeps {
  readonly clock: Clock
  readonly timers: Timers
  readonly log: Log
}
