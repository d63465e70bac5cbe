/**
 * Liveness per peer. Once per heartbeat interval, a store sends each peer one message that lists the awake ranges in which
 * it leads that peer. The reply says which of them the peer does not follow. Neither side runs a Ready cycle for a range
 * unless there is something to apply or to resend.
 *
 * A peer's ranges are listed only while it replies. Until then, and for releases up to 0.2.0, which never reply, the message
 * is empty and each range sends its own heartbeats.
 */
import type { StoreId } from '@base-kv/base/internal'
import type { v1 } from '@base-kv/protocol/internal'
import { diskBusySinceMs, usualSyncMs } from '@base-kv/range/internal'
import type { StoreContext } from '../store-context.ts'
import { storeOf, wireStore } from '../transport/raft-wire.ts'
import {
  answerHeartbeats,
  encodeHeartbeats,
  forEachAnswer,
  type RangeHeartbeat,
  StoreHeartbeatType,
} from './store-heartbeat-wire.ts'

/** Ranges return to their own heartbeats after this many election timeouts without a reply. */
const SILENT_TIMEOUTS = 4
const MESSAGE_RANGES_MAX = 4096

export class StoreHeartbeats {
  readonly #context: StoreContext
  readonly #repliedMs = new Map<StoreId, number>()
  #dueMs = Number.NEGATIVE_INFINITY

  constructor(context: StoreContext) {
    this.#context = context
  }

  /** Call it before ticking the replicas, so that they know which followers it covers. */
  tick(nowMs: number): void {
    if (nowMs < this.#dueMs) return
    const { hibernation, options, electionTimeoutMs } = this.#context
    this.#dueMs = nowMs + options.range.raft.heartbeatIntervalMs
    for (const [store, repliedMs] of this.#repliedMs) {
      if (nowMs - repliedMs >= SILENT_TIMEOUTS * electionTimeoutMs) this.#repliedMs.delete(store)
    }
    const lists = new Map<StoreId, RangeHeartbeat[]>()
    const canShare = (store: StoreId): boolean => {
      if (!lists.has(store)) lists.set(store, [])
      return this.#repliedMs.has(store)
    }
    for (const { id: range, isLeader, driver } of hibernation.awake) {
      if (!isLeader) continue
      for (const heartbeat of driver.heartbeats.take(nowMs, canShare)) {
        lists.get(heartbeat.follower.store)?.push({ range, heartbeat })
      }
    }
    for (const [store, list] of lists) {
      do this.#send(store, StoreHeartbeatType.request, encodeHeartbeats(list.splice(0, MESSAGE_RANGES_MAX)))
      while (list.length > 0)
    }
  }

  /** @returns false if the message is of another protocol */
  receive({ type, fromStore, hintIndex: syncMs, body }: v1.RaftMessage): boolean {
    if (type !== StoreHeartbeatType.request && type !== StoreHeartbeatType.reply) return false
    if (fromStore.length !== 16) return true
    if (type === StoreHeartbeatType.request) this.#answer(storeOf(fromStore), body)
    else this.#onReply(storeOf(fromStore), syncMs, body)
    return true
  }

  /** The peer may have restarted as an earlier release. */
  forget(store: StoreId): void {
    this.#repliedMs.delete(store)
  }

  #answer(from: StoreId, request: Uint8Array): void {
    const { id, ranges, storage, deps } = this.#context
    const nowMs = deps.clock.monotonicMs()
    const reply = answerHeartbeats(
      request,
      { leader: from, follower: id },
      (range, heartbeat) => ranges.get(range)?.driver.heartbeats.receive(nowMs, heartbeat) ?? false,
    )
    const syncMs = Math.max(nowMs - (diskBusySinceMs(storage, nowMs) ?? nowMs), usualSyncMs(storage))
    this.#send(from, StoreHeartbeatType.reply, reply, Math.floor(syncMs))
  }

  #onReply(from: StoreId, syncMs: number, reply: Uint8Array): void {
    const nowMs = this.#context.deps.clock.monotonicMs()
    this.#repliedMs.set(from, nowMs)
    forEachAnswer(reply, from, (range, follower, term, isAccepted) => {
      this.#context.ranges.get(range)?.driver.heartbeats.answered(nowMs, follower, term, isAccepted ? syncMs : null)
    })
  }

  #send(to: StoreId, type: number, body: Uint8Array, syncMs = 0): void {
    const fromStore = wireStore(this.#context.id)
    this.#context.send(to, { type, fromStore, toStore: wireStore(to), hintIndex: syncMs, body })
  }
}
