/**
 * Confirms the linearizable reads of all ranges with one request per peer, instead of a heartbeat round per range.
 *
 * This is ReadIndex and needs no clock. A request leaves after its reads have arrived, so a follower that confirms it was
 * still in the leader's term after that. If a quorum was, no later leader had committed anything before the reads began.
 * A late reply cannot confirm later reads: request IDs are unique within a process, and a restarted one leads in new terms.
 *
 * Each peer has at most one request in flight, so batches grow with the load. Frequent reads ask only as many voters as
 * the quorum needs, the fastest first. Whenever that fails, a range falls back to its own heartbeat round.
 */
import type { StoreId } from '@base-kv/base'
import type { Member } from '@base-kv/raft'
import type { Range, ReadBatch } from '@base-kv/range'
import type { PeerStatus } from '../health/peer-status.ts'
import type { StoreContext } from '../store-context.ts'
import { answerClaims, encodeClaims, isConfirmed } from '../transport/claim-records.ts'
import type { PeerMessage } from '../transport/peer-messages.ts'

/** After this many consecutive flushes of a single read, the next read does not wait for others. */
const LONE_FLUSHES = 4
const REQUEST_CLAIMS_MAX = 4096
/** A reply is late after this many of the peer's usual round trips. */
const LATE_ROUND_TRIPS = 4
/** Weight of the newest sample in a peer's round-trip time. */
const SMOOTHING = 0.25

interface Check {
  readonly batch: ReadBatch
  readonly confirmedBy: Member[]
  /** Voters that were asked and have neither replied nor timed out. */
  outstanding: number
  isSettled: boolean
}

interface Question {
  readonly check: Check
  readonly follower: Member
}

interface Request {
  readonly id: number
  readonly body: Buffer
  /** Emptied at the timeout. */
  questions: readonly Question[]
  readonly cancelTimeout: () => void
}

interface Peer {
  readonly store: StoreId
  /** Reads do not rely on a peer whose round trip is infinite. */
  readonly status: PeerStatus
  askedMs: number
  queued: Question[]
  inFlight: Request | null
}

export class LeaderChecks {
  readonly #context: StoreContext
  /** A voter that the quorum does not need is asked this often, to keep its round-trip time current. */
  readonly #refreshMs: number
  readonly #lateMsMin: number
  readonly #peers = new Map<StoreId, Peer>()
  readonly #waiting = new Set<Range>()
  #waitingReads = 0
  #loneFlushes = 0
  #isFlushQueued = false
  /** The number of requests so far, which is also the ID of the last one. */
  sent = 0

  constructor(context: StoreContext) {
    this.#context = context
    this.#refreshMs = context.options.range.raft.heartbeatIntervalMs
    this.#lateMsMin = this.#refreshMs / 5
  }

  /** `range` has queued a read. */
  add(range: Range): void {
    this.#waiting.add(range)
    this.#waitingReads++
    if (this.#isFlushQueued) return
    this.#isFlushQueued = true
    if (this.#loneFlushes >= LONE_FLUSHES) queueMicrotask(this.#flush)
    else this.#context.soon(this.#flush)
  }

  onRequest(from: StoreId, { requestId, claims }: PeerMessage<'leaderCheck'>): void {
    const reply = answerClaims(claims, ({ range: rangeId, term, leader, follower }) => {
      const range = this.#context.ranges.get(rangeId)
      return range?.self.replica === follower && range.driver.follows({ store: from, replica: leader }, term)
    })
    this.#context.send(from, 'leaderCheckReply', { requestId, claims: reply })
  }

  onReply(from: StoreId, { requestId, claims: reply }: PeerMessage<'leaderCheckReply'>): void {
    const peer = this.#peers.get(from)
    const request = peer?.inFlight
    if (!peer || request?.id !== requestId) return
    request.cancelTimeout()
    peer.inFlight = null
    const nowMs = this.#context.deps.clock.monotonicMs()
    const tookMs = nowMs - peer.askedMs
    const { roundTripMs } = peer.status
    peer.status.roundTripMs = roundTripMs === Infinity ? tookMs : roundTripMs + SMOOTHING * (tookMs - roundTripMs)
    if (peer.queued.length > 0) this.#send(peer, nowMs)
    for (const [index, { check, follower }] of request.questions.entries()) {
      if (isConfirmed(request.body, reply, index)) check.confirmedBy.push(follower)
      check.outstanding--
      this.#settle(check)
    }
  }

  /** The connection to `store` broke, so its reply will not come. */
  peerDown(store: StoreId): void {
    const peer = this.#peers.get(store)
    if (!peer) return
    this.#peers.delete(store)
    this.#giveUp(peer)
  }

  /** The replicas fail their own reads when they close. */
  stop(): void {
    for (const { inFlight } of this.#peers.values()) inFlight?.cancelTimeout()
  }

  readonly #flush = (): void => {
    this.#isFlushQueued = false
    if (this.#context.closed) return
    const ranges = [...this.#waiting]
    let isLone = this.#waitingReads === 1
    this.#waiting.clear()
    this.#waitingReads = 0
    const nowMs = this.#context.deps.clock.monotonicMs()
    for (const range of ranges) {
      const batch = range.driver.takeReads()
      if (batch) this.#queue(batch, nowMs)
    }
    for (const peer of this.#peers.values()) {
      if (peer.queued.length === 0) continue
      if (peer.inFlight) isLone = false
      else this.#send(peer, nowMs)
    }
    this.#loneFlushes = isLone ? this.#loneFlushes + 1 : 0
  }

  #queue(batch: ReadBatch, nowMs: number): void {
    const check: Check = { batch, confirmedBy: [], outstanding: 0, isSettled: false }
    const others = batch.voters.filter(({ store }) => store !== this.#context.id)
    const needed = batch.voters.length >> 1
    const roundTripMs = ({ store }: Member): number => this.#peer(store).status.roundTripMs
    others.sort((a, b) => (roundTripMs(a) < roundTripMs(b) ? -1 : Number(roundTripMs(a) > roundTripMs(b))))
    const slowestNeeded = others[needed - 1]
    const isPossible = slowestNeeded !== undefined && roundTripMs(slowestNeeded) < Infinity
    for (const follower of others) {
      const peer = this.#peer(follower.store)
      const sinceMs = nowMs - peer.askedMs
      if (peer.status.roundTripMs === Infinity) {
        // An empty request finds out whether the peer replies.
        if (sinceMs >= this.#context.electionTimeoutMs) this.#send(peer, nowMs)
      } else if (isPossible && (check.outstanding < needed || sinceMs >= this.#refreshMs)) {
        peer.queued.push({ check, follower })
        check.outstanding++
      }
    }
    if (check.outstanding === 0) this.#settle(check)
  }

  #send(peer: Peer, nowMs: number): void {
    const questions = peer.queued.splice(0, REQUEST_CLAIMS_MAX)
    const body = encodeClaims(
      questions.map(({ check: { batch }, follower }) => ({
        range: batch.range,
        term: batch.term,
        leader: batch.leader.replica,
        follower: follower.replica,
      })),
    )
    const lateMs = Math.min(
      Math.max(this.#lateMsMin, LATE_ROUND_TRIPS * peer.status.roundTripMs),
      this.#context.electionTimeoutMs,
    )
    const id = ++this.sent
    peer.inFlight?.cancelTimeout()
    peer.inFlight = {
      id,
      body,
      questions,
      cancelTimeout: this.#context.deps.timers.after(lateMs, () => this.#giveUp(peer)),
    }
    peer.askedMs = nowMs
    this.#context.send(peer.store, 'leaderCheck', { requestId: id, claims: body })
  }

  /** Stops relying on a peer. Its request stays in flight, so that a late reply makes the peer usable again. */
  #giveUp(peer: Peer): void {
    const questions = [...(peer.inFlight?.questions ?? []), ...peer.queued]
    peer.status.roundTripMs = Infinity
    peer.queued = []
    if (peer.inFlight) peer.inFlight.questions = []
    peer.inFlight?.cancelTimeout()
    for (const { check } of questions) {
      check.outstanding--
      this.#settle(check)
    }
  }

  #settle(check: Check): void {
    if (check.isSettled) return
    check.isSettled = check.batch.confirm(check.confirmedBy)
    if (check.isSettled || check.outstanding > 0) return
    check.isSettled = true
    check.batch.fallBack()
  }

  #peer(store: StoreId): Peer {
    let peer = this.#peers.get(store)
    if (!peer) {
      peer = { store, status: this.#context.peers.of(store), askedMs: -Infinity, queued: [], inFlight: null }
      this.#peers.set(store, peer)
    }
    return peer
  }
}
