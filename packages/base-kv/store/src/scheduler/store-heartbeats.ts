/**
 * Liveness per peer. Once per heartbeat interval, a store sends each peer one message that lists the awake ranges in which
 * it leads that peer. The reply says which of them the peer does not follow. Neither side runs a Ready cycle for a range
 * unless there is something to apply or to resend.
 *
 * A peer's ranges are listed only while it replies. Until then, the message is empty and each range sends its own
 * heartbeats.
 */
import type { StoreId } from '@base-kv/base'
import { currentSyncMs } from '@base-kv/range'
import type { WritePacer } from '../pacing/write-pacer.ts'
import type { StoreContext } from '../store-context.ts'
import {
  answerHeartbeats,
  encodeHeartbeats,
  forEachHeartbeatAnswer,
  type HeartbeatRecord,
} from '../transport/claim-records.ts'
import type { PeerMessage } from '../transport/peer-messages.ts'

/** Ranges return to their own heartbeats after this many election timeouts without a reply. */
const SILENT_TIMEOUTS = 4
const MESSAGE_RANGES_MAX = 4096

export class StoreHeartbeats {
  readonly #context: StoreContext
  readonly #pacer: WritePacer
  #dueMs = Number.NEGATIVE_INFINITY

  constructor(context: StoreContext, pacer: WritePacer) {
    this.#pacer = pacer
    this.#context = context
  }

  /** Call it before ticking the replicas, so that they know which followers it covers. */
  tick(nowMs: number): void {
    if (nowMs < this.#dueMs) return
    const { hibernation, options, electionTimeoutMs, peers } = this.#context
    this.#dueMs = nowMs + options.range.raft.heartbeatIntervalMs
    const lists = new Map<StoreId, HeartbeatRecord[]>()
    const canShare = (store: StoreId): boolean => {
      if (!lists.has(store)) lists.set(store, [])
      return nowMs - peers.of(store).repliedMs < SILENT_TIMEOUTS * electionTimeoutMs
    }
    for (const { id: range, isLeader, driver } of hibernation.awake) {
      if (!isLeader) continue
      for (const { term, leader, follower, commit, logStart } of driver.heartbeats.take(nowMs, canShare)) {
        const record = { range, term, leader: leader.replica, follower: follower.replica, commit, logStart }
        lists.get(follower.store)?.push(record)
      }
    }
    for (const [store, list] of lists) {
      do this.#context.send(store, 'heartbeats', { records: encodeHeartbeats(list.splice(0, MESSAGE_RANGES_MAX)) })
      while (list.length > 0)
    }
  }

  onRequest(from: StoreId, { records }: PeerMessage<'heartbeats'>): void {
    const { id, ranges, deps } = this.#context
    const nowMs = deps.clock.monotonicMs()
    const reply = answerHeartbeats(records, (claim, commit, logStart) => {
      const leader = { store: from, replica: claim.leader }
      const follower = { store: id, replica: claim.follower }
      const heartbeat = { leader, follower, term: claim.term, commit, logStart }
      return ranges.get(claim.range)?.driver.heartbeats.receive(nowMs, heartbeat) ?? false
    })
    const syncMs = Math.floor(currentSyncMs(deps, nowMs))
    this.#context.send(from, 'heartbeatsReply', { records: reply, syncMs, ...this.#pacer.report(nowMs) })
  }

  onReply(from: StoreId, { records, syncMs, ...limit }: PeerMessage<'heartbeatsReply'>): void {
    const { ranges, peers, deps } = this.#context
    const nowMs = deps.clock.monotonicMs()
    const peer = peers.of(from)
    peer.repliedMs = nowMs
    peer.syncMs = syncMs
    this.#pacer.onReport(from, limit)
    forEachHeartbeatAnswer(records, ({ range, term, follower: replica }, isAccepted) => {
      const follower = { store: from, replica }
      ranges.get(range)?.driver.heartbeats.answered(nowMs, follower, term, isAccepted ? peer.syncMs : null)
    })
  }
}
