/**
 * Tells whether a range has work and commits nothing, as far as one replica can see. The leader's work is its unanswered
 * commands and unapplied entries, and another replica's is to find a leader.
 *
 * Only an applied command counts as progress. An election and its empty entry do not, so leaders that replace each other
 * without serving a write stay stalled.
 */
import { impairmentLimits } from '@base-kv/landscape/internal'
import type { ReplicaContext } from './replica-context.ts'

export class StallWatch {
  readonly #context: ReplicaContext
  /** Since when the replica has had work without progress. Infinity if it has none. */
  #waitingSinceMs = Number.POSITIVE_INFINITY
  /** When its election timer last ran out, unless there has been progress since. A planned change needs no timeout. */
  #timedOutMs = Number.NEGATIVE_INFINITY
  #wasStalled = false

  constructor(context: ReplicaContext) {
    this.#context = context
    // After a restart, the range may have been without a leader for any length of time.
    if (context.raft.term > 1) this.#waitingSinceMs = this.#timedOutMs = context.nowMs()
  }

  /** Call it for each applied command of the current term. */
  progressed(): void {
    this.#waitingSinceMs = Number.POSITIVE_INFINITY
    this.#timedOutMs = Number.NEGATIVE_INFINITY
  }

  /** Call it before the Raft core's tick, which ends a due election timeout. Notifies the host when the result changes. */
  tick(nowMs: number): void {
    if (this.#context.raft.isElectionDue(nowMs)) this.#timedOutMs = nowMs
    const isStalled = this.isStalled(nowMs)
    if (isStalled !== this.#wasStalled) this.#context.descriptorChanged()
    this.#wasStalled = isStalled
  }

  isStalled(nowMs: number): boolean {
    const { raft, machine, proposals, state, isFrozen, options } = this.#context
    const leads = raft.role === 'leader'
    const hasWork = leads
      ? proposals.waiting > 0 || machine.applied < raft.lastIndex || isFrozen
      : raft.leader === null || this.#timedOutMs === nowMs
    this.#waitingSinceMs = hasWork ? Math.min(this.#waitingSinceMs, nowMs) : Number.POSITIVE_INFINITY
    if (!hasWork) return false
    if (!leads && (this.#timedOutMs >= this.#waitingSinceMs || !state?.confirmed)) return true
    // A leader that had to be elected gets little time, because it may be the next of many.
    const followsTimeout = this.#waitingSinceMs - this.#timedOutMs < impairmentLimits.stalledMs
    return (
      nowMs - this.#waitingSinceMs >=
      Math.min(impairmentLimits.stalledMs, followsTimeout ? options.raft.electionTimeoutMs : Infinity)
    )
  }
}
