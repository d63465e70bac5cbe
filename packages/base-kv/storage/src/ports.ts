/**
 * What storage promises to the layers above: the storage of one store, which ties its logs (log/log-port.ts) and its data
 * (data/data-port.ts) together.
 *
 * One rule runs through all of it: an effect counts only once its callback ran or its promise resolved, and after the
 * first write error neither happens ever again (the poison latch: `StorageOptions.onPoison` is called once, the process ends with 74).
 *
 * Bytes handed in (entry data, keys, values, state) are not copied unless noted and must not change afterwards. Bytes
 * handed out belong to the caller, but may share memory with the store: never write into them.
 */
import type { Clock, KvError, Log, LogIndex, RangeId, ReplicaId, StoreId, Timers } from '@base-kv/base'
import type { Entry, HardState, SnapshotMeta } from '@base-kv/raft'
import type { MemoryBudget } from './memory-budget.ts'
import type { Applied, DataStore, RangeRecord, SnapshotLoad } from './data/data-port.ts'
import type { Pair } from './engine.ts'
import type { LogStore } from './log/log-port.ts'

/** Where the Raft log is kept. */
export type LogEngineName = 'leveldb' | 'journal'

/** Approximate size of a range's tables on disk, before and after a compaction. */
export interface Compacted {
  readonly bytesBefore: number
  readonly bytesAfter: number
}

/** What stands in the data folder's identity file. */
export interface StoreIdentity {
  readonly store: StoreId
  readonly cluster: string
  readonly formatVersion: number
  /** The enabled feature level; absent means 1. */
  readonly level?: number
  /** Absent means `journal`. */
  readonly logEngine?: LogEngineName
  /** ISO 8601. */
  readonly created: string
}

/**
 * What a start found of one replica. `damaged`: it must never vote or acknowledge again under this replica id;
 * what is told of it then is only what could still be read.
 */
export interface FoundRange {
  readonly range: RangeId
  readonly replica: ReplicaId
  readonly state: 'ok' | 'damaged'
  /** Why it is damaged, in words; empty when ok. */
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
  /** The log begins behind it. */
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
   * Older ranges with data here whose keys are this one's now (it absorbed them, or they split off what it absorbed): gone
   * in the same batch, tombstones in place of their logs when `install` resolves. Nothing is applied to them from the call on.
   */
  readonly replaces?: readonly RangeId[]
}

/** The right half of a split: what every replica of the left range makes of the same entry. */
export interface RightHalf {
  readonly range: RangeId
  readonly replica: ReplicaId
  /** Its log begins behind it; its data is applied up to it. */
  readonly snapshot: SnapshotMeta
  /** `commit` is the snapshot's index. An uninitialised replica that is here keeps its term and vote unless this term is higher. */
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
  /** A crash leaves the split done from here on. */
  readonly onDurable?: () => void
}

export interface Merge {
  /** The marker's position. */
  readonly at: Applied
  readonly state: Uint8Array
  /** The range behind, which is absorbed. Nothing is applied to it any more. */
  readonly right: RangeId
  /** Position of the freeze in its log: it must be applied here (asserted). */
  readonly frozenAt: LogIndex
  /**
   * A crash leaves the merge done from here on. The absorbed replica's log is gone when the call returns, so its group
   * must end here; it may go on until then.
   */
  readonly onDurable?: () => void
}

/** How a replica goes on under a new id: what its log and hard state get with it. */
export interface Renewal {
  readonly replica: ReplicaId
  readonly hardState: HardState
  readonly entries: readonly Entry[]
}

export interface DiskSpace {
  readonly freeBytes: number
  readonly totalBytes: number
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
  /** Durably raises `level`, after which releases without that level refuse the store. @throws KvError StorageFailed */
  enableLevel(level: number): Promise<void>
  readonly log: LogStore
  readonly data: DataStore
  /** What was there at start. */
  readonly found: readonly FoundRange[]
  /** A new replica, durable when resolved. Refuses (assert) a replica id at or below the tombstone's. */
  createReplica(range: RangeId, replica: NewReplica): Promise<void>
  /**
   * Swaps a loaded snapshot in: data and log change at every crash either both or not at all; the log is empty behind the
   * snapshot point then. The caller applies nothing from the call until it resolves (asserted), and never installs a
   * point behind which the log holds entries that follow it (asserted: they may be acknowledged).
   */
  install(range: RangeId, installation: Installation): Promise<void>
  /**
   * Applies a split entry; synchronous, and ends the step as `setApplied` does (left puts of the same step belong to it).
   * No pair moves. Both halves are readable and writable at once, and reach the disk with one batch, before which the
   * right half's log is durable. Until then votes of the right half count as ever, while acknowledgements of its
   * entries wait; a crash leaves the left range before the split, and of the right half nothing or its vote.
   *
   * @returns the right half, to be opened in this turn in place of an uninitialised replica of it; null when it is
   * initialised, arriving, destroyed or damaged here, or has a newer replica: then the left range only gives its part up.
   */
  split(left: RangeId, split: Split): FoundRange | null
  /**
   * Applies a merge marker; synchronous, and ends the step as `setApplied` does: what the merged range keeps of the right
   * one's local records is put into the left one before, in the same step. No pair moves. `data.range(right)` is gone
   * at once (read views of it stay), its log when the merge is durable; a tombstone takes its place.
   */
  merge(left: RangeId, merge: Merge): void
  /** As a start would find it. */
  replica(range: RangeId): FoundRange
  /**
   * Gives a replica a higher id, of a later generation, under which its data and log go on; one batch, durable when
   * resolved. Nothing else is written to its log meanwhile. @returns the replica as it is then
   */
  renewReplica(range: RangeId, renewal: Renewal): Promise<FoundRange>
  /** Forgets the replica, leaving a tombstone of (range, replica); durable when resolved. */
  destroyReplica(range: RangeId, replica: ReplicaId): Promise<void>
  /** Writes down what that replica holds, for people, before it is destroyed. Never fails. */
  keepAside(range: RangeId, replica: ReplicaId): Promise<void>
  /** Marks a replica damaged for good; durable when resolved. */
  markDamaged(range: RangeId, reason: string): Promise<void>
  /**
   * Compacts the tables of one range, or of all, which frees the space of deleted and overwritten values.
   * @throws KvError NotFound, NoSpace (no room for the temporary files), Corrupt, TryLater (shutting down)
   */
  compact(range?: RangeId): Promise<Compacted>
  /** The newest measurement: taken by `checkSpace`, and by itself before the disk could have been filled. */
  readonly space: DiskSpace
  checkSpace(): Promise<DiskSpace>
  /** The first write error, once there was one. */
  readonly poison: KvError | null
  /** Flushes what is pending (unless poisoned), closes both databases, unlocks the folder. */
  close(): Promise<void>
}

export interface StorageOptions {
  /** The store's data folder; made when absent. */
  readonly directory: string
  /** The cluster's name; another one in the identity file is refused. */
  readonly cluster: string
  /** Called once, at the first failed write or corrupt table of either database. */
  readonly onPoison: (error: KvError) => void
  /** Log entries kept in memory for readers once durable, all ranges together; default 16 MiB. */
  readonly logCacheBytes?: number
  /** For a new store; an existing one keeps its engine. */
  readonly logEngine?: LogEngineName
  /** Rate at which tables are verified in the background; default 8 MiB. */
  readonly scrubBytesPerSecond?: number
  /** Pause before each scrub pass; default 30 s. */
  readonly scrubPauseMs?: number
  /** Interval of the check for deleted data to reclaim; default 5 s. */
  readonly reclaimCheckMs?: number
  /** Shared by the stores of a node; by default the store has a budget of its own. */
  readonly memory?: MemoryBudget
  readonly flushAgeMs?: number
  readonly flushBytesSoft?: number
  readonly flushBytesMax?: number
  /** A range with more segments is moved into one fresh slot in the background; default 256. */
  readonly segmentsMax?: number
  /** Low below the larger of both; defaults limits.diskFreeBytesMin and 0.05. */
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
