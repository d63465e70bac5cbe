/**
 * Tells whether a range has work and commits nothing, as far as one replica can see. The leader's work is its unanswered
 * commands and unapplied entries, and another replica's is to find a leader.
 *
 * Only an applied command counts as progress. An election and its empty entry do not, so leaders that replace each other
 * without serving a write stay stalled.
 */
import { impairmentLimits } from '@base-kv/landscape'
import type { ReplicaContext } from './replica-context.ts'
import { usualSyncMs } from './sync-time.ts'

/** A write may wait for a sync in flight, for that of the previous entry, and for its own. */
const SYNCS_PER_WRITE = 3

export class StallWatch {
  readonly #context: ReplicaContext
  /** Since when the replica has had work without progress, as of the last tick; null if it had none. */
  #waitingSinceMs: number | null = null
  /** When the replica last lost its leader other than by a planned change; null if there has been progress since. */
  #lostLeaderMs: number | null = null
  #wasStalled = false

  constructor(context: ReplicaContext) {
    this.#context = context
  }

  /** The election timer has run out, or the process has restarted. */
  lostLeader(nowMs: number): void {
    this.#waitingSinceMs ??= nowMs
    this.#lostLeaderMs = nowMs
  }

  /** Call it for each applied command of the current term. */
  progressed(): void {
    this.#waitingSinceMs = this.#lostLeaderMs = null
  }

  /** Call it before the Raft core's tick, which ends a due election timeout. Notifies the host when the result changes. */
  tick(nowMs: number): void {
    if (this.#context.raft.isElectionDue(nowMs)) this.lostLeader(nowMs)
    else this.#waitingSinceMs = this.#hasWork(nowMs) ? (this.#waitingSinceMs ?? nowMs) : null
    const isStalled = this.isStalled(nowMs)
    if (isStalled !== this.#wasStalled) this.#context.descriptorChanged()
    this.#wasStalled = isStalled
  }

  isStalled(nowMs: number): boolean {
    const { state, options, storage } = this.#context
    // A first range serves nothing before it is confirmed.
    if (state?.confirmed === false) return true
    const sinceMs = this.#waitingSinceMs
    if (sinceMs === null || !this.#hasWork(nowMs)) return false
    const afterLossMs = sinceMs - (this.#lostLeaderMs ?? Number.NEGATIVE_INFINITY)
    if (afterLossMs <= 0) return true
    // The leader that followed an outage may commit its empty entry and still serve no write, so it gets less time.
    const { stalledMs } = impairmentLimits
    const allowedMs = afterLossMs < stalledMs ? Math.min(stalledMs, options.raft.electionTimeoutMs) : stalledMs
    return nowMs - sinceMs >= allowedMs + SYNCS_PER_WRITE * Math.min(usualSyncMs(storage), stalledMs)
  }

  #hasWork(nowMs: number): boolean {
    const { raft, machine, proposals, isFrozen } = this.#context
    if (raft.role !== 'leader') return raft.leader === null || raft.isElectionDue(nowMs)
    return proposals.waiting > 0 || machine.applied < raft.lastIndex || isFrozen
  }
}
