/** Changes of who holds the range, from the leader's side: those that somebody asks for, and repair. One at a time. */
import { KvError } from '@base-kv/base'
import { type Config, configMembers, emptyConfig, type Member, type RaftStatus } from '@base-kv/raft'
import { RangeCommand } from '../log/command-batch.ts'
import type { Done } from '../write/proposals.ts'
import * as refuse from '../refusals.ts'
import { encodeRepair, type PendingRepair, type RepairStep, RepairWatch } from './repair.ts'
import { changeReplicas, NewcomerFailed, type ReplicaTarget } from './replica-change.ts'
import type { ReplicaContext } from '../replica-context.ts'
import type { CycleWaiters } from '../cycle/cycle-waiters.ts'
import type { MergeCoordinator } from '../merge/merge-coordinator.ts'
import type { ReadPath } from '../read/read-path.ts'

interface MembershipParts {
  readonly merge: MergeCoordinator
  readonly reads: ReadPath
  readonly waiters: CycleWaiters
}

/** A leader on a nearly full disk tries to hand over this often. */
const MOVE_AWAY_MS = 60_000
/** How long a new member may take to confirm its feature level. */
const ADMISSION_TIMEOUT_MS = 5_000

export class Membership {
  readonly #context: ReplicaContext
  readonly #parts: MembershipParts
  readonly #repairs = new RepairWatch()
  // The members of a configuration, listed once: peers' messages ask for them all the time.
  #listed: { readonly config: Config; readonly members: readonly Member[] } = { config: emptyConfig, members: [] }
  #moveAwayMs = Number.NEGATIVE_INFINITY

  constructor(context: ReplicaContext, parts: MembershipParts) {
    this.#context = context
    this.#parts = parts
  }

  /** Resolves when the target configuration is committed. @throws KvError */
  async change(target: ReplicaTarget): Promise<void> {
    await this.#change(target)
    const pending = this.#pending
    if (!pending || [...target.voters, ...target.learners].includes(pending.store)) return
    // Whoever names the members himself decides about that one too. A repair that went on before this is applied would
    // bring it back.
    await this.exclusively(
      () =>
        new Promise<void>((resolve, reject) => this.#remember(null, (error) => (error ? reject(error) : resolve()))),
    )
  }

  /** Runs another change of the range, so that none of the members begins meanwhile. @throws KvError TryLater */
  async exclusively<T>(change: () => Promise<T>): Promise<T> {
    if (this.#context.isChanging) throw refuse.changeUnderWay()
    this.#context.isChanging = true
    try {
      return await change()
    } finally {
      this.#context.isChanging = false
    }
  }

  /** Nothing will be done without a new reason. What a follower has heard it keeps for the day that it leads. */
  get idle(): boolean {
    return !this.#context.isChanging && (this.#repairs.idle || this.#context.raft.role !== 'leader')
  }

  /** Everybody in the newest configuration known here. */
  get members(): readonly Member[] {
    const { config } = this.#context.raft
    if (config !== this.#listed.config) this.#listed = { config, members: configMembers(config) }
    return this.#listed.members
  }

  /**
   * Calls `answer` when it is certain, by a majority's word, that `member` is not in the group and never will be; says
   * nothing otherwise. Leader only.
   */
  confirmRemoved(member: Member, answer: () => void): void {
    if (this.#mayBeIn(member)) return
    this.#parts.reads.read('linearizable', (error) => {
      // A replica hears of its group only once the entry that added it is committed, and that is applied here by now.
      if (!error && !this.#mayBeIn(member)) answer()
    })
  }

  /** Whether that replica, or an older one of its store (one that is damaged may not know its own id), may be a member. */
  #mayBeIn({ store, replica }: Member): boolean {
    const applied = configMembers(this.#context.state?.config ?? emptyConfig)
    return [...this.members, ...applied].some((one) => one.store === store && one.replica <= replica)
  }

  /** False when nobody can take over. */
  handOver(): boolean {
    const { raft, self } = this.#context
    const successors = this.#context
      .status()
      .progress.filter((peer) => peer.voter && peer.member.store !== self.store)
      .sort((a, b) => b.match - a.match || a.silentMs - b.silentMs)
    const began = successors.some((successor) => raft.transferLeader(this.#context.nowMs(), successor.member.store).ok)
    if (began) this.#context.schedule()
    return began
  }

  /** The disk is nearly full here; nobody knows about the others', so leadership must not go round for ever. */
  moveAway(nowMs: number): void {
    if (nowMs < this.#moveAwayMs) return
    this.#moveAwayMs = nowMs + MOVE_AWAY_MS
    if (this.handOver())
      this.#context.logger.warn('transferring leadership: the disk is nearly full', { range: this.#context.id })
  }

  heardGone(member: Member): void {
    this.#repairs.heardGone(member)
  }

  /** Takes the next step of a repair, if one is due. Leader only. */
  repair(nowMs: number): void {
    const pending = this.#pending
    if (this.#context.isChanging || (this.#repairs.idle && !pending) || this.#parts.merge.underWay) return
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
      this.#context.isChanging = true
      this.#remember(step.kind === 'remember' ? step.repair : null, () => {
        this.#context.isChanging = false
      })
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

  async #change(target: ReplicaTarget): Promise<void> {
    const { raft } = this.#context
    if (raft.role !== 'leader') throw refuse.notLeader(this.#context.id, raft.leader?.store ?? null)
    if (this.#parts.merge.underWay) throw refuse.changeUnderWay()
    // Who sleeps does not answer.
    this.#context.wake()
    await this.exclusively(async () => {
      const deadlineMs = this.#context.nowMs() + ADMISSION_TIMEOUT_MS
      while (!this.#admitsAll(target, deadlineMs)) await this.#parts.waiters.next()
      await changeReplicas(
        {
          status: () => this.#context.status(),
          changeMembers: (next) => {
            if (this.#parts.merge.underWay) return { ok: false, reason: 'changeUnderWay' }
            if (this.#context.machine.applied < raft.commit) return { ok: false, reason: 'termNotCommitted' }
            const result = raft.changeMembers(this.#context.nowMs(), next)
            // Whoever is refused waits for the next turn: one that he himself asks for comes at once, for ever.
            if (result.ok) this.#context.schedule()
            return result
          },
          transferLeader: (store) => this.#context.transferLeader(store),
          isGone: (member) => this.#repairs.isGone(member),
          nextTurn: () => this.#parts.waiters.next(),
          nowMs: () => this.#context.nowMs(),
        },
        target,
      )
    })
  }

  /** Whether every store that `target` adds has enabled this store's feature level. @throws KvError after the deadline */
  #admitsAll({ voters, learners }: ReplicaTarget, deadlineMs: number): boolean {
    const added = [...voters, ...learners].filter((store) => !this.members.some((member) => member.store === store))
    const [waiting] = added.filter((store) => this.#context.host.levels?.admits(store) === false)
    if (waiting === undefined) return true
    if (this.#context.nowMs() < deadlineMs) return false
    throw new NewcomerFailed(
      `store ${waiting} is unreachable, or its release is too old for this upgraded cluster`,
      'check that its node is running the current release',
    )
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
  const [voters, learners] = [others(config.voters), others(config.learners)]
  if (step.kind === 'remove') return { voters, learners }
  return voter ? { voters: [...voters, store], learners } : { voters, learners: [...learners, store] }
}
