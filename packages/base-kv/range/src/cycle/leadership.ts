/** Tracks the replica's Raft role and reacts when it gains or loses leadership. */
import { assert } from '@base-kv/base'
import type { Failover } from '@base-kv/landscape'
import { MessageType, type StepDownReason } from '@base-kv/raft'
import type { ReplicaContext } from '../replica-context.ts'
import { RangeCommand } from '../log/command-batch.ts'

/** Message types that only a leader sends. */
const LEADERS: ReadonlySet<MessageType> = new Set([
  MessageType.append,
  MessageType.heartbeat,
  MessageType.snapshotOffer,
  MessageType.sleep,
])

const PLANNED: ReadonlySet<StepDownReason> = new Set(['transfer', 'removed', 'requested'])

export class Leadership {
  readonly #context: ReplicaContext
  #wasLeader = false
  #confirmAskedTerm = 0
  #leaderContactMs: number
  #hibernating = false
  /** Whether the replica has known a leader since it was opened. If not, it cannot tell when an outage began. */
  #hasKnownLeader = false
  /** When hibernation last ended. The leader's silence until then was agreed, and does not show when it failed. */
  #wokeMs = Number.NEGATIVE_INFINITY
  /** The latest term in which a leader has asked this replica to take over. */
  #transferTerm = 0
  #failover: Failover | null = null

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

  /** See `ReplicaDescriptor.failover`. */
  get failover(): Failover | null {
    return this.#failover
  }

  received(type: MessageType, nowMs: number): void {
    if (LEADERS.has(type)) this.#leaderContactMs = nowMs
    else if (type === MessageType.timeoutNow) this.#transferTerm = this.#context.raft.term + 1
  }

  /** Called when the Raft core reports a status change. */
  notice(): void {
    const { raft, machine, proposals } = this.#context
    const now = this.#context.nowMs()
    const leads = raft.role === 'leader'
    if (this.#hibernating) this.#wokeMs = now
    this.#hibernating = raft.status(now).asleep
    if (this.#hibernating) machine.requests?.rest()
    if (leads && !this.#wasLeader) proposals.gainedLeadership(raft.lastIndex)
    if (!leads) proposals.lostLeadership(now, 'this node is no longer the range leader')
    if (leads !== this.#wasLeader) {
      const isFailover = leads && this.#hasKnownLeader && raft.term !== this.#transferTerm
      const ms = Math.round(now - Math.max(this.#leaderContactMs, this.#wokeMs))
      this.#failover = isFailover ? { ms, wasIdle: this.#wokeMs > this.#leaderContactMs } : null
      if (leads) this.#context.host.counters.electionsWon++
      else this.#leaderContactMs = now
      this.#logRole(leads)
    }
    this.#wasLeader = leads
    this.#hasKnownLeader ||= raft.leader !== null
    if (leads && this.#context.isBelowServingLevel) this.#context.host.levels.raise(this.#context.handle)
    this.confirmBootstrap()
  }

  /** On the leader of a first range, proposes the entry after which the range serves; once per term. */
  confirmBootstrap(): void {
    const { raft, state, isLeader, isBelowServingLevel } = this.#context
    if (!isLeader || !state || state.confirmed || this.#confirmAskedTerm === raft.term) return
    if (isBelowServingLevel) return
    this.#confirmAskedTerm = raft.term
    this.#context.proposeRangeCommand(RangeCommand.confirmEpoch, new Uint8Array(0))
  }

  #logRole(leads: boolean): void {
    const { id, raft, leader, logger } = this.#context
    const fields = { range: id, term: raft.term, leader }
    if (leads) return logger.info('leads', fields)
    assert(raft.lastStepDown !== null, 'a former leader has stepped down')
    const { reason, stallMs } = raft.lastStepDown
    logger[PLANNED.has(reason) ? 'info' : 'warn']('follows', { ...fields, reason, stallMs: Math.round(stallMs) })
  }
}
