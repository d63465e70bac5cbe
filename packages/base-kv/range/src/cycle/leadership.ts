/** Tracks the replica's Raft role and reacts when it gains or loses leadership. */
import { MessageType } from '@base-kv/raft/internal'
import type { ReplicaContext } from '../replica-context.ts'
import { RangeCommand } from '../log/command-batch.ts'

/** Message types that only a leader sends. */
const LEADERS: ReadonlySet<MessageType> = new Set([
  MessageType.append,
  MessageType.heartbeat,
  MessageType.snapshotOffer,
  MessageType.sleep,
])

export class Leadership {
  readonly #context: ReplicaContext
  #wasLeader = false
  #confirmAskedTerm = 0
  #leaderContactMs: number
  #hibernating = false

  constructor(context: ReplicaContext) {
    this.#context = context
    this.#leaderContactMs = context.nowMs()
  }

  /** Whether the Raft group was hibernating at its last status change. */
  get hibernating(): boolean {
    return this.#hibernating
  }

  /** Time since the last message from a leader; 0 on the leader and during hibernation. */
  get leaderlessMs(): number {
    const { raft } = this.#context
    const now = this.#context.nowMs()
    return raft.role === 'leader' || raft.status(now).asleep ? 0 : now - this.#leaderContactMs
  }

  received(type: MessageType, nowMs: number): void {
    if (LEADERS.has(type)) this.#leaderContactMs = nowMs
  }

  /** Called when the Raft core reports a status change. */
  notice(): void {
    const { raft, machine, proposals, logger } = this.#context
    const now = this.#context.nowMs()
    const leads = raft.role === 'leader'
    this.#hibernating = raft.status(now).asleep
    if (this.#hibernating) machine.requests?.rest()
    if (leads && !this.#wasLeader) proposals.gainedLeadership(raft.lastIndex)
    if (!leads) proposals.lostLeadership(now, 'this node is no longer the range leader')
    if (leads !== this.#wasLeader) {
      if (leads) this.#context.host.counters.electionsWon++
      else this.#leaderContactMs = now
      const leader = raft.leader?.store ?? null
      logger.info(leads ? 'leads' : 'follows', { range: this.#context.id, term: raft.term, leader })
    }
    this.#wasLeader = leads
    this.confirmBootstrap()
  }

  /** On the leader of a first range, proposes the entry after which the range serves; once per term. */
  confirmBootstrap(): void {
    const { raft, state, isLeader, host, handle } = this.#context
    if (!isLeader || !state || state.confirmed || this.#confirmAskedTerm === raft.term) return
    if (host.levels.delaysBootstrap(handle)) return
    this.#confirmAskedTerm = raft.term
    this.#context.proposeRangeCommand(RangeCommand.confirmEpoch, new Uint8Array(0))
  }
}
