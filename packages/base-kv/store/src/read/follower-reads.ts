/**
 * Linearizable reads on followers and learners (Ongaro's dissertation, section 6.4). The follower asks the leader for a read
 * index, and answers from its own state once it has applied that index.
 *
 * A request leaves after its reads have arrived, and states that the follower was in the leader's term at that time. With three
 * voters, the two are a quorum, so the leader replies at once. Otherwise it confirms its leadership as for a read of its own.
 * The reply repeats the request's number and process ID, so a late one cannot confirm later reads, even after a restart.
 *
 * Each range has at most one request in flight. After a failed or late one, reads go to the leader until a request without reads
 * succeeds in time. Timers affect only which path a read takes.
 */
import { type LogIndex, logIndex, sameBytes, type StoreId } from '@base-kv/base'
import type { Range } from '@base-kv/range'
import type { StoreContext } from '../store-context.ts'
import { encodeClaims, firstClaim } from '../transport/claim-records.ts'
import type { PeerMessage } from '../transport/peer-messages.ts'

/** With true, the local replica may answer now. With false, the read must go to the leader. */
export type FollowerRead = (isFresh: boolean) => void

/** Further reads go to the leader. */
const QUEUED_READS_MAX = 4_096

interface Request {
  readonly id: number
  readonly body: Uint8Array
  readonly reads: readonly FollowerRead[]
  readonly cancelTimeout: () => void
}

interface Follower {
  readonly range: Range
  readonly leader: StoreId
  /** Whether the last request to this leader succeeded in time. */
  isUsable: boolean
  askedMs: number
  queued: FollowerRead[]
  inFlight: Request | null
}

export class FollowerReads {
  readonly #context: StoreContext
  readonly #processId: Uint8Array
  readonly #followers = new WeakMap<Range, Follower>()
  /** By request number. */
  readonly #asking = new Map<number, Follower>()
  #lastId = 0

  constructor(context: StoreContext) {
    this.#context = context
    this.#processId = Buffer.from(context.options.host)
  }

  /** @returns false, without calling `read`, if the read must go to the leader */
  add(range: Range, read: FollowerRead): boolean {
    const { leader } = range
    if (leader === null || leader === this.#context.id || this.#context.closed || range.isBelowServingLevel)
      return false
    const follower = this.#follower(range, leader)
    if (!follower.isUsable) {
      const sinceMs = this.#context.deps.clock.monotonicMs() - follower.askedMs
      if (sinceMs >= this.#context.electionTimeoutMs) this.#ask(follower)
      return false
    }
    if (follower.queued.length >= QUEUED_READS_MAX) return false
    // The other reads of the same frame share the request.
    if (follower.queued.push(read) === 1 && !follower.inFlight) queueMicrotask(() => this.#askForQueued(follower))
    return true
  }

  onRequest(from: StoreId, { requestId, claim: request }: PeerMessage<'readIndexRequest'>): void {
    const claim = firstClaim(request)
    if (claim === null) return
    const body = Uint8Array.from(request)
    const reply = (index: LogIndex | null): void =>
      this.#context.send(from, 'readIndexReply', { requestId, readIndex: index ?? logIndex(0), claim: body })
    const range = this.#context.ranges.get(claim.range)
    if (range?.self.replica !== claim.leader) reply(null)
    else range.driver.readIndexFor({ store: from, replica: claim.follower }, claim.term, reply)
  }

  onReply({ requestId, readIndex: index, claim }: PeerMessage<'readIndexReply'>): void {
    const follower = this.#asking.get(requestId)
    const request = follower?.inFlight
    if (!follower || !request || !sameBytes(request.body, claim)) return
    if (index === 0) return this.#finish(follower, false)
    follower.range.driver.whenApplied(index, (error) => {
      if (follower.inFlight === request) this.#finish(follower, error === null)
    })
  }

  /** The connection to `store` broke, so its replies will not come. */
  peerDown(store: StoreId): void {
    for (const follower of [...this.#asking.values()]) if (follower.leader === store) this.#finish(follower, false)
  }

  stop(): void {
    for (const follower of [...this.#asking.values()]) this.#finish(follower, false)
  }

  #follower(range: Range, leader: StoreId): Follower {
    let follower = this.#followers.get(range)
    if (follower?.leader !== leader) {
      follower = { range, leader, isUsable: false, askedMs: -Infinity, queued: [], inFlight: null }
      this.#followers.set(range, follower)
    }
    return follower
  }

  #askForQueued(follower: Follower): void {
    if (follower.queued.length > 0) this.#ask(follower)
  }

  #ask(follower: Follower): void {
    if (follower.inFlight) return
    const { range } = follower
    const { leader, term } = range.driver
    const { closed, deps, options } = this.#context
    if (closed || leader?.store !== follower.leader) return this.#finish(follower, false)
    const claim = { range: range.id, term, leader: leader.replica, follower: range.self.replica }
    const body = Buffer.concat([encodeClaims([claim]), this.#processId])
    const id = ++this.#lastId
    // The timeout includes applying the index, so that a lagging replica does not delay reads.
    const timeoutMs = 2 * options.range.raft.heartbeatIntervalMs
    const cancelTimeout = deps.timers.after(timeoutMs, () => this.#finish(follower, false))
    follower.inFlight = { id, body, reads: follower.queued, cancelTimeout }
    follower.queued = []
    follower.askedMs = deps.clock.monotonicMs()
    this.#asking.set(id, follower)
    this.#context.send(leader.store, 'readIndexRequest', { requestId: id, claim: body })
  }

  /** Settles the reads in flight. After a failure, the queued ones go to the leader too. */
  #finish(follower: Follower, isFresh: boolean): void {
    const { inFlight } = follower
    const reads = [...(inFlight?.reads ?? []), ...(isFresh ? [] : follower.queued.splice(0))]
    inFlight?.cancelTimeout()
    if (inFlight) this.#asking.delete(inFlight.id)
    follower.inFlight = null
    follower.isUsable = isFresh
    this.#askForQueued(follower)
    for (const read of reads) read(isFresh)
  }
}
