/** The logs of all ranges of one store. What counts for all of storage stands in ports.ts. */
import type { LatencyHistogram, LogIndex, RangeId, ReplicaId } from '@base-kv/base'
import type { Entry, HardState, LogReader, SnapshotMeta } from '@base-kv/raft'

/** One durable step of a range's log: exactly what one `Ready` asks for. */
export interface LogAppend {
  readonly hardState?: HardState | null
  /** Old entries from here on are deleted in the same batch. */
  readonly truncateFrom?: LogIndex | null
  /** Contiguous behind the log as it stands after `truncateFrom`. */
  readonly entries?: readonly Entry[]
}

/** Term, vote, entries and snapshot point of all ranges of one store. One sync serves all that arrived meanwhile. */
export interface LogStore {
  /**
   * Joins the next batch. Visible to `reader` at once. `onDurable` runs after the sync, in the order of the calls, also
   * for an append without anything to write. It never runs once the store is poisoned. For the right half of a split that
   * is not on disk yet (`Storage.split`) it also waits for that, unless only the hard state was written.
   */
  append(range: RangeId, change: LogAppend, onDurable: () => void): void
  /** The log as handed over so far: pending entries from memory, older ones from the engine. */
  reader(range: RangeId): LogReader
  /** Last index handed over; equals the snapshot's when the log is empty. */
  lastIndex(range: RangeId): LogIndex
  snapshot(range: RangeId): SnapshotMeta
  /** Ranges that have a log here. */
  readonly count: number
  /** Bytes of the entries that the log of this range holds (payload and about 50 bytes each). */
  bytes(range: RangeId): number
  /**
   * Forgets entries up to `point.index`, which must be in a flushed state (`DataStore.flushedApplied`). The point becomes
   * durable with the next batch, the entries disappear behind it in small portions.
   */
  compact(range: RangeId, point: SnapshotMeta): void
  /** Monotonic time since which a synced write is in flight, or null: `RaftMachine.diskBusySince`. */
  readonly busySinceMs: number | null
  /**
   * Called just before a batch is cut, when the disk is free: the place to propose what has been collected. What it
   * appends rides in that batch. Also called when the last sync has returned and nothing is waiting.
   */
  beforeFlush: (() => void) | null
  /** Resolves when everything handed over before is durable. */
  flush(): Promise<void>
  /** Ranges destroyed here, with the highest replica id that must never come back. */
  tombstone(range: RangeId): ReplicaId | undefined
  /** Whether another range took over the replica that was here: of that range no replica is needed anywhere any more. */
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
