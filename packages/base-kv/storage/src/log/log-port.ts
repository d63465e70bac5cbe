/** The Raft logs of all ranges of one store. The rules in ports.ts apply. */
import type { LatencyHistogram, LogIndex, RangeId, ReplicaId } from '@base-kv/base'
import type { Entry, HardState, LogReader, SnapshotMeta } from '@base-kv/raft'

/** One durable step of a range's log: exactly what one `Ready` asks for. */
export interface LogAppend {
  readonly hardState?: HardState | null
  /** Old entries from here on are deleted in the same batch. */
  readonly truncateFrom?: LogIndex | null
  /** Must directly follow the log's last entry, after any truncation. */
  readonly entries?: readonly Entry[]
}

export type EntryTest = (entry: Entry, valueBytesMin: number) => boolean

/** Term, vote, entries and snapshot point of all ranges of one store. Appends share syncs (group commit). */
export interface LogStore {
  /**
   * Joins the next batch. Visible to `reader` at once. `onDurable` runs after the sync, in the order of the calls, also
   * for an append without anything to write. It never runs once the store is poisoned. For the right half of a split that
   * is not on disk yet (`Storage.split`) it also waits for that, unless only the hard state was written.
   *
   * @param hasLargeValues whether an entry mostly consists of values that applying it will put, and that have at least this size
   */
  append(range: RangeId, change: LogAppend, onDurable: () => void, hasLargeValues?: EntryTest): void
  /** Reads all appended entries, durable or not. */
  reader(range: RangeId): LogReader
  /** Last appended index; the snapshot's if the log is empty. */
  lastIndex(range: RangeId): LogIndex
  snapshot(range: RangeId): SnapshotMeta
  /** Ranges that have a log here. */
  readonly count: number
  /** Bytes of the entries that the log of this range holds (payload and about 50 bytes each). */
  bytes(range: RangeId): number
  /** The same for the entries after `index`. */
  bytesAfter(range: RangeId, index: number): number
  /**
   * Discards entries up to `point.index`, which must be flushed (`DataStore.flushedApplied`). The point is durable with
   * the next batch, and the entries are then deleted incrementally.
   */
  compact(range: RangeId, point: SnapshotMeta): void
  /** Monotonic time since which a synced write is in flight, or null: `RaftMachine.diskBusySince`. */
  readonly busySinceMs: number | null
  /** Duration of the newest completed sync, and of the one before it. */
  readonly recentSyncsMs: readonly [last: number, previous: number]
  /** Syncs a record that changes nothing, to test the disk. */
  probe(): Promise<void>
  /**
   * Called when the disk is free, just before a batch is started, so that queued commands can be proposed and join it.
   * Also called after a sync if nothing is queued.
   */
  beforeFlush: (() => void) | null
  /** Resolves when all earlier appends are durable. */
  flush(): Promise<void>
  /** The highest ID of a destroyed local replica of the range. No ID up to it may be created again. */
  tombstone(range: RangeId): ReplicaId | undefined
  /** Whether another range absorbed the local replica, in which case the range no longer exists anywhere. */
  wasAbsorbed(range: RangeId): boolean
  /** All ranges with a tombstone. */
  readonly destroyed: Iterable<RangeId>
  readonly stats: LogStats
}

export interface LogStats {
  readonly flushes: number
  readonly entries: number
  readonly bytes: number
  /** Milliseconds of the newest and the longest sync so far. */
  readonly syncMs: number
  readonly syncMsMax: number
  readonly syncLatency: LatencyHistogram
}
