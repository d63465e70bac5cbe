/** The replica's side of the heartbeats that a store exchanges with each peer for all its ranges. */
import type { StoreId, Term } from '@base-kv/base'
import { type Member, MessageType, type SharedHeartbeat } from '@base-kv/raft'
import type { ReplicaContext } from '../replica-context.ts'
import type { Leadership } from './leadership.ts'

export class Heartbeats {
  readonly #context: ReplicaContext
  readonly #leadership: Leadership

  constructor(context: ReplicaContext, leadership: Leadership) {
    this.#context = context
    this.#leadership = leadership
  }

  /** On the leader: the heartbeats that the store must send now. */
  take(nowMs: number, canShare: (store: StoreId) => boolean): readonly SharedHeartbeat[] {
    return this.#context.raft.takeSharedHeartbeats(nowMs, canShare)
  }

  /**
   * On a follower.
   * @returns whether it follows that leader
   */
  receive(nowMs: number, heartbeat: SharedHeartbeat): boolean {
    if (this.#context.closed || !this.#context.raft.stepSharedHeartbeat(nowMs, heartbeat)) return false
    this.#leadership.received(MessageType.heartbeat, nowMs)
    this.#scheduleIfNeeded()
    return true
  }

  /**
   * On the leader.
   * @param syncMs the follower's sync time, or null if it refused the heartbeat
   */
  answered(nowMs: number, follower: Member, term: Term, syncMs: number | null): void {
    if (this.#context.closed) return
    this.#context.raft.sharedHeartbeatAnswered(nowMs, follower, term, syncMs)
    this.#scheduleIfNeeded()
  }

  #scheduleIfNeeded(): void {
    if (this.#context.raft.hasReady()) this.#context.schedule()
  }
}
