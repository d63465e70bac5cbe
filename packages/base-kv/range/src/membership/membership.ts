/** Runs membership changes on the leader, one at a time: requested ones, and the replacement of lost replicas. */
import { KvError, type StoreId } from '@base-kv/base'
import { storeLabel } from '@base-kv/landscape'
import { type Config, configMembers, configVoters, emptyConfig, type Member, type RaftStatus } from '@base-kv/raft'
import { RangeCommand } from '../log/command-batch.ts'
import type { Done } from '../write/proposals.ts'
import * as refuse from '../refusals.ts'
import { encodeRepair, type PendingRepair, type RepairStep, RepairWatch } from './repair.ts'
import { changeReplicas, NewReplicaFailed, type ReplicaTarget } from './replica-change.ts'
import type { ReplicaContext } from '../replica-context.ts'
import type { ReplicaLag } from '../replica-lag.ts'
import type { CycleWaiters } from '../cycle/cycle-waiters.ts'
import type { MergeCoordinator } from '../merge/merge-coordinator.ts'
import type { ReadPath } from '../read/read-path.ts'
import type { ReplicaSnapshots } from '../snapshot/replica-snapshots.ts'

interface MembershipParts {
  readonly merge: MergeCoordinator
  readonly reads: ReadPath
  readonly waiters: CycleWaiters
  readonly lag: ReplicaLag
  readonly snapshots: ReplicaSnapshots
}

/** Why a leader transfers its leadership by itself. */
const MOVE_AWAY = { space: 'the disk is nearly full', compaction: 'the compaction backlog is large' } as const
export type MoveAwayCause = keyof typeof MOVE_AWAY
/**
 * The shortest interval between two such transfers. If the replica leads again sooner with the same problem, writes can
 * fail for the rest of this time.
 */
const MOVE_AWAY_INTERVAL_MS = 5_000
/** How long a new member may take to confirm its feature level. */
const ADMISSION_TIMEOUT_MS = 5_000

export class Membership {
  readonly #context: ReplicaContext
  readonly #parts: MembershipParts
  readonly #repairs = new RepairWatch()
  // Caches the member list of the current configuration, which is read on hot paths.
  #listed: { readonly config: Config; readonly members: readonly Member[] } = { config: emptyConfig, members: [] }
  /** Set once the change in progress is to be cancelled. */
  #cancellation: KvError | null = null
  #moveAwayMs = Number.NEGATIVE_INFINITY

  constructor(context: ReplicaContext, parts: MembershipParts) {
    this.#context = context
    this.#parts = parts
  }

  /**
   * Resolves when the target configuration is committed.
   * @throws KvError
   */
  async change(target: ReplicaTarget): Promise<void> {
    // A leader that removes itself can log nothing afterwards.
    const isLeaving = this.#context.isLeader && !target.voters.includes(this.#context.status().self.store)
    if (isLeaving && this.#repairsOutside(target)) await this.#cancelRepair()
    await this.#change(target)
    if (!isLeaving && this.#repairsOutside(target)) await this.#cancelRepair()
  }

  /** Cancels the change in progress if it is still copying the range to that store, in order to make it a voter. */
  cancelMoveTo(store: StoreId): void {
    const { id, raft, host, logger } = this.#context
    const isVoter = configVoters(raft.config).some((voter) => voter.store === store)
    if (this.#cancellation || isVoter || !this.#context.target?.voters.includes(store)) return
    logger.info('cancelling a move to a node that is leaving', { range: id, store })
    const message = `the move was cancelled, because ${storeLabel(store, host.nodeOf(store))} was drained or decommissioned`
    // The code is not TryLater, because clients would then retry the cancelled move.
    this.#cancellation = new KvError('BadRequest', message, { hint: 'choose another node, or undrain it first' })
  }

  /** Whether the target leaves out a store that is being repaired, which the repair would add back. */
  #repairsOutside({ voters, learners }: ReplicaTarget): boolean {
    return this.#pending !== null && ![...voters, ...learners].includes(this.#pending.store)
  }

  #cancelRepair(): Promise<void> {
    return this.exclusively(
      () =>
        new Promise<void>((resolve, reject) => this.#remember(null, (error) => (error ? reject(error) : resolve()))),
    )
  }

  /**
   * Runs a change while no other can start.
   * @throws KvError TryLater if one is running
   */
  async exclusively<T>(change: () => Promise<T>): Promise<T> {
    if (this.#context.isChanging) throw refuse.changeInProgress()
    this.#context.isChanging = true
    try {
      return await change()
    } finally {
      this.#context.isChanging = false
    }
  }

  /** Whether no change or repair needs ticks. A follower keeps reports of lost replicas until it becomes leader. */
  get idle(): boolean {
    return !this.#context.isChanging && (this.#repairs.idle || this.#context.raft.role !== 'leader')
  }

  /** Voters and learners of the latest configuration in the log. */
  get members(): readonly Member[] {
    const { config } = this.#context.raft
    if (config !== this.#listed.config) this.#listed = { config, members: configMembers(config) }
    return this.#listed.members
  }

  /** Calls `answer` only if a quorum read proves that `member` has been removed permanently. Leader only. */
  confirmRemoved(member: Member, answer: () => void): void {
    if (this.#mayBeIn(member)) return
    this.#parts.reads.read('linearizable', (error) => {
      // A replica exists only after the entry that added it has committed, and the read guarantees that entry is
      // applied.
      if (!error && !this.#mayBeIn(member)) answer()
    })
  }

  /**
   * Whether that replica may be a member. Lower replica IDs count too, since a corrupt replica may not know its own.
   */
  #mayBeIn({ store, replica }: Member): boolean {
    const applied = configMembers(this.#context.state?.config ?? emptyConfig)
    return [...this.members, ...applied].some((one) => one.store === store && one.replica <= replica)
  }

  /** Starts a transfer to the fittest voter that can take over, and of those to the most up-to-date. Returns false if none can. */
  handOver(isStopping: boolean): boolean {
    const { raft, host, handle } = this.#context
    const peers = this.#context.status().progress.toSorted((a, b) => b.match - a.match || a.silentMs - b.silentMs)
    const began = host
      .successors(handle, isStopping)
      .flatMap((group) => peers.map(({ member }) => member.store).filter((store) => group.includes(store)))
      .some((store) => !this.#lags(store) && raft.transferLeader(this.#context.nowMs(), store).ok)
    if (began) this.#context.schedule()
    return began
  }

  /** Moves leadership to a fitter voter. Rate-limited, because the voter's notice that it has the same problem may be late. */
  moveAway(nowMs: number, cause: MoveAwayCause): void {
    if (nowMs < this.#moveAwayMs || !this.handOver(false)) return
    const { id, logger } = this.#context
    this.#moveAwayMs = nowMs + MOVE_AWAY_INTERVAL_MS
    logger.warn(`transferring leadership: ${MOVE_AWAY[cause]}`, { range: id })
  }

  markGone(member: Member): void {
    this.#repairs.markGone(member)
  }

  /** Takes the next step of a repair, if one is due. Leader only. */
  repair(nowMs: number): void {
    const pending = this.#pending
    if (this.#context.isChanging || (this.#repairs.idle && !pending) || this.#parts.merge.underWay) return
    if (this.#context.isBelowServingLevel) {
      // A repair stays pending while its store is away, and blocks the upgrade. The balancer restores the replica instead.
      if (pending) this.#record(null)
      return
    }
    const step = this.#repairs.step(this.#context.status(), pending, nowMs, this.#context.aliveMs)
    if (step) void this.#execute(step)
  }

  async #execute(step: RepairStep): Promise<void> {
    const { logger } = this.#context
    if (step.kind === 'remember' || step.kind === 'forget') {
      const { store } = step.repair
      if (step.kind === 'remember')
        logger.warn('replacing a permanently lost replica', { range: this.#context.id, store })
      else logger.info('replaced a replica', { range: this.#context.id, store })
      this.#record(step.kind === 'remember' ? step.repair : null)
      if (step.kind === 'forget') this.#repairs.pause(this.#context.nowMs())
      return
    }
    const { store } = step.repair
    try {
      await this.#change(targetOf(step, this.#context.status()))
    } catch (thrown) {
      if (!(thrown instanceof KvError)) throw thrown
      logger.warn('could not replace a replica yet', { range: this.#context.id, store, error: thrown.message })
      this.#repairs.pause(this.#context.nowMs())
    }
  }

  /** Replicates the pending repair while no other change can start. A later tick repeats it if it fails. */
  #record(repair: PendingRepair | null): void {
    this.#context.isChanging = true
    this.#remember(repair, () => {
      this.#context.isChanging = false
    })
  }

  async #change(target: ReplicaTarget): Promise<void> {
    const { raft } = this.#context
    if (raft.role !== 'leader') throw refuse.notLeader(this.#context)
    if (this.#parts.merge.underWay) throw refuse.changeInProgress()
    // The upgrade would have to wait for the whole copy, and the range serves nothing until then.
    if (this.#context.isBelowServingLevel) throw refuse.belowServingLevel(this.#context.id)
    // Hibernating members send no responses, so they would look dead.
    this.#context.wake()
    await this.exclusively(async () => {
      const deadlineMs = this.#context.nowMs() + ADMISSION_TIMEOUT_MS
      while (!this.#admitsAll(target, deadlineMs)) await this.#parts.waiters.next()
      using _ = this.#publish(target)
      await changeReplicas(
        {
          dataBytes: this.#context.dataBytes,
          sendProgress: () => this.#parts.snapshots.sendProgress,
          status: () => this.#context.status(),
          changeMembers: (next) => {
            if (this.#parts.merge.underWay) return { ok: false, reason: 'changeUnderWay' }
            const { applied, hasUnflushedReshape } = this.#context.machine
            // Both pass by themselves, and `changeReplicas` retries after this reason.
            if (applied < raft.commit || hasUnflushedReshape) return { ok: false, reason: 'termNotCommitted' }
            const result = raft.changeMembers(this.#context.nowMs(), next)
            // Schedule only on success: a refused change retries after each cycle and would otherwise spin.
            if (result.ok) this.#context.schedule()
            return result
          },
          isGone: (member) => this.#repairs.isGone(member),
          cancellation: () => this.#cancellation,
          lags: (store) => this.#lags(store),
          nodeOf: (store) => this.#context.host.nodeOf(store),
          nextTurn: () => this.#parts.waiters.next(),
          nowMs: () => this.#context.nowMs(),
        },
        target,
      )
    })
  }

  #publish({ voters, learners }: ReplicaTarget): Disposable {
    const set = (target: ReplicaTarget | undefined): void => {
      this.#context.target = target
      this.#cancellation = null
      if (!this.#context.closed) this.#context.descriptorChanged()
    }
    set({ voters, learners })
    return { [Symbol.dispose]: () => set(undefined) }
  }

  /**
   * Whether every store that `target` adds has enabled this store's feature level.
   * @throws KvError after the deadline
   */
  #admitsAll({ voters, learners }: ReplicaTarget, deadlineMs: number): boolean {
    const added = [...voters, ...learners].filter((store) => !this.members.some((member) => member.store === store))
    const [waiting] = added.filter((store) => !this.#context.host.levels.admits(store))
    if (waiting === undefined) return true
    if (this.#context.nowMs() < deadlineMs) return false
    throw new NewReplicaFailed(
      `${storeLabel(waiting, this.#context.host.nodeOf(waiting))} is unreachable, or does not support the cluster's feature level`,
      'check that the node is running, with the same version as the others',
    )
  }

  #lags(store: StoreId): boolean {
    return this.#parts.lag.measure(this.#context.status()).lags.some((lag) => lag.store === store)
  }

  get #pending(): PendingRepair | null {
    return this.#context.state?.repair ?? null
  }

  #remember(repair: PendingRepair | null, done: Done): void {
    this.#context.proposeRangeCommand(RangeCommand.repair, encodeRepair(repair), done)
  }
}

function targetOf(step: RepairStep, { config }: RaftStatus): ReplicaTarget {
  const { store, voter } = step.repair
  const others = (members: readonly Member[]) => members.map((one) => one.store).filter((one) => one !== store)
  const voters = others(config.voters)
  const learners = others(config.learners)
  if (step.kind === 'remove') return { voters, learners }
  return voter ? { voters: [...voters, store], learners } : { voters, learners: [...learners, store] }
}
