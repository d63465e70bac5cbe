/** Administrative operations on a range, called on its leader by operators and balancers. */
import { assert, KvError, type RangeId, rangeIdFromBytes, type StoreId } from '@base-kv/base'
import { type RangeStatistics, type RangeVersion, type ReplicaDescriptor, storeLabel } from '@base-kv/landscape'
import { commitReshapes, type LoggedReshapes } from './change/logged-reshapes.ts'
import { takesBack } from './change/recovery-plan.ts'
import { alignSplit, encodeSplit } from './change/split.ts'
import { encodeUpgrade, upgraded, type UpgradeTarget } from './change/upgrade.ts'
import { RangeCommand } from './log/command-batch.ts'
import type { ReplicaTarget } from './membership/replica-change.ts'
import type { MergeTarget } from './merge/merge-coordinator.ts'
import type { ReplicatedState } from './range-state.ts'
import * as refuse from './refusals.ts'
import type { ReplicaContext } from './replica-context.ts'
import type { ReplicaParts } from './replica-parts.ts'
import { BackupHold } from './snapshot/backup-hold.ts'
import { crashOnBug } from './throw-uncaught.ts'

/** A recovery that is refused after a long verification is retried, and must not read everything again. */
const VERIFIED_FOR_MS = 60_000

export class RangeAdmin {
  readonly #context: ReplicaContext
  readonly #parts: ReplicaParts
  #verification: Promise<void> | undefined
  #verifiedBytes = 0
  #verifiedAtMs = Number.NEGATIVE_INFINITY

  constructor(context: ReplicaContext, parts: ReplicaParts) {
    this.#context = context
    this.#parts = parts
  }

  /**
   * Starts a leadership transfer.
   * @throws KvError if it cannot start
   */
  transferLeader(target: StoreId): void {
    if (this.#context.isLeader && this.#parts.merge.underWay) throw refuse.changeInProgress()
    crashOnBug(() => this.#context.transferLeader(target))
  }

  /** Whether a leadership transfer is in progress. */
  get transferring(): boolean {
    return this.#context.isLeader && this.#context.status().transferTarget !== null
  }

  /** Starts a transfer to the fittest live voter. Returns false if there is none, or this is not the leader. */
  handOver(): boolean {
    return this.#context.isLeader && crashOnBug(() => this.#parts.membership.handOver(true))
  }

  /**
   * Resolves when the target configuration is committed.
   * @throws KvError
   */
  changeReplicas(target: ReplicaTarget): Promise<void> {
    return crashOnBug(() => this.#parts.membership.change(target))
  }

  /** Cancels a membership change that has yet to make `store` a voter. */
  cancelMoveTo(store: StoreId): void {
    this.#parts.membership.cancelMoveTo(store)
  }

  /**
   * Splits the range at `key`, or at the nearby key that the coprocessor chooses.
   * @param ver the version that the range must have; by default its current one
   * @returns the ID of the right half, once the split is applied locally
   * @throws KvError
   */
  async split(key: Uint8Array, ver?: RangeVersion): Promise<RangeId> {
    const { id, machine } = this.#context
    const state = this.#changeableState()
    const command = alignSplit(id, state, { ver: ver ?? state.ver, key }, machine.service)
    if (command instanceof KvError) throw command
    this.#refuseStalledQuorum(state)
    return rangeIdFromBytes(await this.#replicate(RangeCommand.split, encodeSplit(command)))
  }

  /**
   * Absorbs the right neighbour, whose replicas must be on the same stores.
   * @param ver the version that this range must have; by default its current one
   * @returns the version of the merged range, once the merge is applied locally
   * @throws KvError
   */
  async merge(target: MergeTarget, ver?: RangeVersion): Promise<RangeVersion> {
    const state = this.#changeableState()
    return crashOnBug(() => this.#parts.merge.begin(target, ver ?? state.ver))
  }

  /**
   * Raises the feature level. Above the serving level, the caller must know that every member has enabled it.
   * @throws KvError
   */
  async upgrade(target: UpgradeTarget): Promise<void> {
    const { id, state, isLeader } = this.#context
    if (!isLeader || !state) throw refuse.notLeader(this.#context)
    // A member whose removal is not applied yet may still receive the entry.
    if (this.#parts.merge.underWay || this.#context.status().configIndex > this.#context.machine.applied)
      throw refuse.changeInProgress()
    const command = { ...target, ver: state.ver }
    const outcome = upgraded(id, state, command)
    if (outcome instanceof KvError) throw outcome
    await this.#replicate(RangeCommand.upgrade, encodeUpgrade(command))
  }

  /** Pauses proposals until the returned hold is released. */
  holdForBackup(): BackupHold {
    return crashOnBug(() => new BackupHold(this.#context, this.#parts))
  }

  /**
   * Verifies the tables of this replica at full speed. Concurrent calls share the work.
   * @throws KvError Corrupt, StorageFailed, TryLater
   */
  async verifyFiles(): Promise<void> {
    if (this.#context.nowMs() - this.#verifiedAtMs < VERIFIED_FOR_MS) return
    if (!this.#verification) this.#verifiedBytes = 0
    const count = async (bytes: number): Promise<void> => {
      if (this.#context.closed) throw this.#context.closed
      this.#verifiedBytes += bytes
    }
    this.#verification ??= this.#context.machine.data?.checkFiles(count).finally(() => (this.#verification = undefined))
    await this.#verification
    this.#verifiedAtMs = this.#context.nowMs()
  }

  /** The progress of `verifyFiles`, while it runs. */
  statistics(): RangeStatistics {
    return this.#verification ? { verifiedBytes: this.#verifiedBytes } : {}
  }

  /** Whether this replica missed the split that created `other`, so that recovering it would reclaim those keys. */
  wouldTakeBackFrom(other: Pick<ReplicaDescriptor, 'ver' | 'boundary'>): boolean {
    const { id, state, machine, storage } = this.#context
    const { log } = storage
    return (
      state !== null && takesBack(state, log.reader(id), { applied: machine.applied, last: log.lastIndex(id) }, other)
    )
  }

  /** Examines the splits and merges in the unapplied log, and commits those that are proven. Any replica can do this. */
  commitReshapes(): LoggedReshapes {
    // The log is already that of the snapshot, and the boundary is about to be.
    if (this.#parts.snapshots.incoming.installing) return { areApplying: true, splitKeys: [] }
    return commitReshapes(this.#context)
  }

  /**
   * Resolves after the next Ready cycle or tick; wakes a hibernating range.
   * @throws KvError TryLater once closed
   */
  nextCycle(): Promise<void> {
    return this.#parts.waiters.next()
  }

  /** @throws KvError unless this leader can start a change now */
  #changeableState(): ReplicatedState {
    const { state, isChanging } = this.#context
    const refusal = this.#context.refuseWrite()
    if (refusal) throw refusal
    if (isChanging || this.#parts.merge.underWay) throw refuse.changeInProgress()
    assert(state, 'a confirmed range has a state')
    return state
  }

  /** @throws KvError TryLater if the right half of a split would have no quorum */
  #refuseStalledQuorum({ config }: ReplicatedState): void {
    const { host } = this.#context
    const stalled = host.stalledVoter(config.voters)
    if (!stalled) return
    // Wake the range, because only a reply to its heartbeats can show that the voter's disk has recovered.
    this.#context.wake()
    const message = `${storeLabel(stalled, host.nodeOf(stalled))} has a stalled disk, and a new range would have no quorum without it`
    throw new KvError('TryLater', message, { hint: 'repair the disk or start the missing nodes; see `base-kv status`' })
  }

  #replicate(kind: number, body: Uint8Array): Promise<Uint8Array> {
    const propose = (): Promise<Uint8Array> =>
      new Promise((resolve, reject) => {
        this.#context.proposeRangeCommand(kind, body, (error, reply) => (reply ? resolve(reply) : reject(error)))
      })
    return crashOnBug(() => this.#parts.membership.exclusively(propose))
  }
}
