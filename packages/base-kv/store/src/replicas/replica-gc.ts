/**
 * "Am I still a member?" A replica that was removed while it could not be reached is told nothing: its group does not
 * write to it any more. When it has heard no leader for long it asks everybody it knows, and so does a store about a
 * damaged replica. Only the leader answers, only when a majority confirms that it leads, and only "no": nothing is ever
 * destroyed on less. Whoever can be reached is told without asking. Of a range that was merged into another one nobody is
 * left to say so; then the leader of the range that has its first key does. An empty replica does not know that key: it is
 * told by whoever has applied the merge.
 */
import { type Boundary, contains, type RangeId, type ReplicaId, replicaId, type StoreId } from '@base-kv/base'
import type { Member } from '@base-kv/raft'
import type { Range } from '@base-kv/range'
import type { FoundRange } from '@base-kv/storage'
import type { StoreContext } from '../store-context.ts'
import { type DismissalMessage, dismissalToWire, DismissalType } from '../transport/dismissal-wire.ts'
import type { RecoveryFence } from '../change/recovery-fence.ts'
import type { ReplicaRegistry } from './replica-registry.ts'

/** Silence of the leader after which a replica asks, and the pause between two questions, in election timeouts. */
const ASK_ELECTION_TIMEOUTS = 10
/** Ranges asked about in one look: when thousands lost their leader together, they elect another one, and that comes first. */
const ASKED_AT_ONCE_MAX = 64
const QUIT_RETRY_MS = 100
/** How long an empty replica must have heard no leader before a recovery may delete it, in election timeouts. */
const ABANDONED_ELECTION_TIMEOUTS = 4

export class ReplicaGc {
  readonly #context: StoreContext
  readonly #replicas: ReplicaRegistry
  readonly #fence: RecoveryFence
  readonly #askedMs = new Map<RangeId, number>()
  /** Before it nobody is asked about anything but by `askNow`. */
  nextLookMs = Number.NEGATIVE_INFINITY

  constructor(context: StoreContext, replicas: ReplicaRegistry, fence: RecoveryFence) {
    this.#context = context
    this.#replicas = replicas
    this.#fence = fence
  }

  tick(nowMs: number): void {
    if (nowMs < this.nextLookMs) return
    const { id: store, electionTimeoutMs, hibernation } = this.#context
    this.nextLookMs = nowMs + electionTimeoutMs
    const pauseMs = ASK_ELECTION_TIMEOUTS * electionTimeoutMs
    let left = ASKED_AT_ONCE_MAX
    const ask = (range: RangeId, from: Member, boundary: Boundary | null, members: () => readonly Member[]) => {
      if (left === 0 || nowMs - (this.#askedMs.get(range) ?? Number.NEGATIVE_INFINITY) < pauseMs) return
      left--
      this.#askedMs.set(range, nowMs)
      this.#ask(range, from, boundary, members())
    }
    // A hibernating replica has heard from its leader, and is woken if the leader's node is lost.
    for (const range of hibernation.awake) {
      if (range.driver.leaderlessMs >= pauseMs) ask(range.id, range.self, range.boundary, () => range.members)
    }
    for (const found of this.#replicas.damaged.values()) {
      const self = { store, replica: found.replica }
      ask(found.range, self, found.data?.boundary ?? null, () => this.#knownMembers(found))
    }
  }

  /** Asks the group now whether the local replica was removed. @returns whether it was destroyed within `timeoutMs` */
  async quitIfRemoved(id: RangeId, timeoutMs: number): Promise<boolean> {
    const { clock, timers } = this.#context.deps
    const { ranges, damaged } = this.#replicas
    const untilMs = clock.monotonicMs() + timeoutMs
    while (ranges.has(id) || damaged.has(id) || this.#replicas.isInTransition(id)) {
      const range = ranges.get(id)
      // A leader sends only to members.
      if (range && range.leader !== null) return false
      if (clock.monotonicMs() >= untilMs || this.#context.closed) return false
      this.#askNow(range, damaged.get(id))
      await new Promise<void>((resolve) => void timers.after(QUIT_RETRY_MS, resolve))
    }
    return true
  }

  /** For a range that an operator's recovery found to exist no more. A replica with usable data is always kept. */
  discardAbandoned(id: RangeId): boolean {
    const range = this.#replicas.ranges.get(id)
    if (!range) return this.#replicas.abandon(id)
    const isSilent = range.driver.leaderlessMs >= ABANDONED_ELECTION_TIMEOUTS * this.#context.electionTimeoutMs
    if (range.boundary !== null || !isSilent) return false
    this.#replicas.destroy(range)
    return true
  }

  #destroyAbsorbed(id: RangeId, replica: ReplicaId): void {
    if (!this.#replicas.isAwaitedByMerge(id)) this.#replicas.dismissed(id, replica)
  }

  #askNow(range: Range | undefined, damaged: FoundRange | undefined): void {
    const { id: store } = this.#context
    if (range) this.#ask(range.id, range.self, range.boundary, range.members)
    if (!damaged) return
    const self = { store, replica: damaged.replica }
    this.#ask(damaged.range, self, damaged.data?.boundary ?? null, this.#knownMembers(damaged))
  }

  /** Tells a former member, once a majority has confirmed that it is one. */
  tell(range: Range, member: Member): void {
    range.driver.confirmRemoved(member, () => {
      this.send({ range: range.id, type: DismissalType.dismissed, from: range.self, to: member })
    })
  }

  receive({ range: id, type, from, to, start }: DismissalMessage): void {
    if (type === DismissalType.dismissed) {
      this.#replicas.dismissed(id, to.replica)
      return
    }
    if (type === DismissalType.absorbed) {
      this.#destroyAbsorbed(id, to.replica)
      return
    }
    const range = this.#context.ranges.get(id)
    // Who asks does not lead: nobody must sleep on in the belief that he does.
    if (range?.leader === from.store) range.driver.wake()
    if (range) this.tell(range, from)
    else if (start && start.length > 0) this.#tellOfMerge(id, from, start)
    else if (this.#context.storage.log.wasAbsorbed(id))
      this.send({ range: id, type: DismissalType.absorbed, from: to, to: from })
  }

  /**
   * A range keeps its first key for life: the left half of a split has it, and a merge only adds keys behind. So whoever
   * else holds that key now, as a majority confirms after the question, has taken the range over for good.
   */
  #tellOfMerge(id: RangeId, member: Member, start: Uint8Array): void {
    const owner = this.#replicas.index.find(start)
    if (!owner?.isLeader || owner.id === id) return
    owner.read('linearizable', (error) => {
      if (error || !owner.boundary || !contains(owner.boundary, start)) return
      if (member.store === this.#context.id) this.#destroyAbsorbed(id, member.replica)
      else this.send({ range: id, type: DismissalType.absorbed, from: owner.self, to: member })
    })
  }

  #ask(range: RangeId, from: Member, boundary: Boundary | null, members: readonly Member[]): void {
    // The members known here may all have left since, and an empty replica knows none: any store may know who leads.
    const asked = new Map<StoreId, Member>()
    for (const store of this.#context.reachable()) asked.set(store, { store, replica: replicaId(0) })
    for (const to of members) asked.set(to.store, to)
    asked.delete(from.store)
    const start = boundary?.start ?? new Uint8Array(0)
    for (const to of asked.values()) this.send({ range, type: DismissalType.ask, from, to, start })
    // It may be this store that leads where the keys are now.
    if (start.length > 0) this.#tellOfMerge(range, from, start)
  }

  #knownMembers({ range, snapshot }: FoundRange): readonly Member[] {
    return withWitness(snapshot.config.voters, this.#fence.by(range))
  }

  send(message: DismissalMessage): void {
    this.#context.send(message.to.store, dismissalToWire(message))
  }
}

const withWitness = (members: readonly Member[], witness: StoreId | undefined): readonly Member[] =>
  witness === undefined || members.some(({ store }) => store === witness)
    ? members
    : [...members, { store: witness, replica: replicaId(0) }]
