/**
 * What a replica needs from the store that hosts it; `RangeHost` in @base-kv/store is the implementation.
 * `R` is the object by which the store knows the replica. The parts of a replica only pass it back.
 */
import type { Boundary, Clock, HostId, Log, Random, RangeId, StoreId } from '@base-kv/base'
import type { Member, Message } from '@base-kv/raft'
import type { FoundRange, ReadQueueStatus, Storage } from '@base-kv/storage'
import type { Coprocessor } from './apply/coprocessor.ts'
import type { Mergee } from './apply/state-machine.ts'
import type { ReplicaReport } from './check/replica-verdict.ts'
import type { MergePlan } from './merge/merge-apply.ts'
import type { MergeMessage } from './merge/merge-message.ts'
import type { ReplicatedState } from './range-state.ts'
import type { ReplicaCounters } from './replica-counters.ts'
import type { SendReport } from './snapshot/remote-sends.ts'
import type { SnapshotRequest, SnapshotStream } from './snapshot/snapshot-transfer.ts'

/**
 * When to run a Ready cycle. `soon`: after the current event-loop poll. `atOnce`: synchronously, unless a cycle is
 * running. `atFlush`: at the next flush of the log, which the caller knows to be pending.
 */
export type CycleTime = 'soon' | 'atOnce' | 'atFlush'

/** Installs a snapshot and deletes the replicas that it replaces. Durable when resolved. */
export type Install = (replaces: readonly RangeId[]) => Promise<void>

export interface ReplicaHost<R> extends ReplicaLifecycle<R>, SplitMergeHost<R>, SnapshotHost<R>, CheckHost<R> {
  readonly levels: LevelHost<R>
  /** Identifies this process. */
  readonly host: HostId
  readonly storage: Storage
  readonly poolReads: ReadQueueStatus
  readonly clock: Clock
  readonly random: Random
  readonly log: Log
  readonly coprocessor: Coprocessor
  readonly counters: ReplicaCounters
  /** Queues Raft messages. Messages that cannot be sent are dropped. */
  send(range: RangeId, messages: readonly Message[]): void
  /** Requests a Ready cycle; `soon` by default. */
  schedule(range: R, when?: CycleTime): void
  /** Asks the host to call `driver.takeReads` soon. */
  checkLeader(range: R): void
  /** A voter that is low on disk space and that a quorum needs, or null. */
  voterLowOnSpace(voters: readonly Member[]): StoreId | null
  /** The round trip of the network to another store. Null if it is unknown or the store is not connected. */
  roundTripMs(store: StoreId): number | null
  /**
   * The voters that may take over from this leader, in groups of equal fitness, the fittest first.
   * @param isStopping whether voters that are no fitter than the leader qualify too
   */
  successors(range: R, isStopping: boolean): readonly (readonly StoreId[])[]
  /** The name of a store's node, for messages. Null if it is unknown. */
  nodeOf(store: StoreId): string | null
}

interface ReplicaLifecycle<R> {
  /** The replica's descriptor changed. */
  changed(range: R): void
  /** A committed configuration removed this replica. */
  removed(range: R): void
  /** The leader applied a configuration without `member`, which may now be notified. */
  dismissed(range: R, member: Member): void
  /** The replica's stored data is corrupt; it must stop voting and serving. */
  corrupted(range: R, reason: string): void
}

interface SplitMergeHost<R> {
  /** A voter that cannot store a new range because its disk is stalled, and that a quorum needs; or null. */
  stalledVoter(voters: readonly Member[]): StoreId | null
  /** Whether `left` can apply its split now. If the local replica of `right` is busy, `left` is scheduled later. */
  roomForHalf(left: R, right: RangeId): boolean
  /** `left` applied a split. `half` must be opened synchronously; null if it already exists here or must not. */
  split(left: R, right: RangeId, half: FoundRange | null): void
  /** Whether the store has an open replica of the range, with or without data. */
  hasReplica(id: RangeId): boolean
  /** Sends a merge message to the replicas of range `to` on `stores`. */
  sendMergeMessage(to: RangeId, stores: readonly StoreId[], message: MergeMessage): void
  /**
   * Whether the local mergee has applied its freeze entry. If not, `left` is scheduled when the mergee advances.
   * @throws KvError Corrupt if the mergee can never reach that entry
   */
  mergeeReady(left: R, merge: MergePlan): boolean
  /** The local mergee. Valid once `mergeeReady` has returned true. */
  mergee(right: RangeId): Mergee
  /** `left` applied the merge with `right`. */
  absorbed(left: R, right: RangeId): void
}

/** A replica that could send a snapshot. */
export interface SourceCandidate {
  readonly member: Member
  /** Whether it is a learner that the membership change in progress will promote. */
  readonly isJoining: boolean
}

interface SnapshotHost<R> {
  /** On the leader: the candidates that are fit to send a snapshot to `receiver`, the best first. The leader always is. */
  rankSources(range: R, receiver: StoreId, candidates: readonly SourceCandidate[]): readonly Member[]
  /** Tells the leader about the snapshots that this replica sends on its behalf. */
  reportSends(range: RangeId, leader: StoreId, report: SendReport): void
  pullSnapshot(range: RangeId, from: Member, request: SnapshotRequest): SnapshotStream
  /** Whether the range's log is so long that the store will soon drop the entries that a new replica needs. */
  isLogNearLimit(range: RangeId): boolean
  /** Whether a snapshot with this boundary may replace the replica's log and keys now. */
  mayInstall(range: R, arriving: Boundary): boolean
  /** Whether another local replica keeps an outdated copy of the arriving keys until they are installed. */
  hasOutdatedCopy(arriving: ReplicatedState): boolean
  /** Closes the older local replicas whose keys the arriving snapshot covers, then calls `install` with their IDs. */
  takeOver(range: R, arriving: ReplicatedState, install: Install): Promise<void>
  /** A snapshot was installed, so the replica's boundary may have changed. */
  moved(range: R): void
}

interface LevelHost<R> {
  /** Whether `store` has durably enabled this store's feature level. If that is not known, asks it to do so. */
  admits(store: StoreId): boolean
  /** Upgrades a range that this store leads and that is below the serving level, and then calls `confirmBootstrap`. */
  raise(range: R): void
}

interface CheckHost<R> {
  readonly reading: BackgroundReading
  /** Sends this replica's digest to the leader on store `to`. */
  report(range: R, to: StoreId, report: ReplicaReport): void
}

/** Limits the concurrency and rate of full-range scans across a store. */
export interface BackgroundReading {
  /** Returns false if too many scans are running. Otherwise the caller must call `end`. */
  begin(): boolean
  end(): void
  /** Resolves when `bytes` more bytes may be read. */
  pace(bytes: number): Promise<void>
}
