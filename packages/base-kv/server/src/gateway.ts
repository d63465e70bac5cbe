/**
 * Entry point for client operations. The gateway finds the key's range, then executes the operation locally or forwards
 * it to the leader. Followers answer stale reads, and the linearizable ones that the service lets them. If there is no leader, the operation is parked briefly.
 *
 * The gateway retries only operations known not to have been applied, such as those rejected after a split. A forwarded
 * write whose response is lost fails with `OutcomeUnknown`. If its sender can repeat it safely, that happens as soon as a
 * silent leader has been replaced.
 */
import {
  type Boundary,
  type Clock,
  isRetryable,
  KvError,
  limits,
  sleep,
  type StoreId,
  type Timers,
  toKvError,
} from '@base-kv/base'
import type { Range, ReadConsistency, RequestId } from '@base-kv/range'
import type { Store } from '@base-kv/store'
import { Blocked, Queued, SpansRanges } from './deferrals.ts'
import type { Directory } from './directory.ts'
import { ForwardedRequests, LeaderReplaced } from './forwarded-requests.ts'
import { type Parkable, ParkedOperations } from './parked-operations.ts'
import { ReadAdmission, type ReadConsumer } from './read-admission.ts'

/** As on the wire (basekv.v1.Consistency). */
export const CONSISTENCIES: readonly ReadConsistency[] = ['linearizable', 'lease', 'stale']

export interface GatewayRequest {
  /** Service name, such as kv.store. */
  readonly store: string
  /** Routing key that selects the range. */
  readonly key: Uint8Array
  readonly write: boolean
  /** The service's command or query. */
  readonly kind: number
  /** Index into CONSISTENCIES; reads only. */
  readonly consistency: number
  readonly body: Uint8Array
  /** Request ID for deduplicating a retried write. */
  readonly requestId?: RequestId | null
  /** The caller's deadline, if known. */
  readonly deadline?: Deadline | null
  /** Shortens the time for which the operation may be parked, counted from `execute`. Whole milliseconds; 0 sets no limit. */
  readonly maxWaitMs?: number
  /** When the operation, or the work that it is part of, began, on this node's monotonic clock. Default: when it first waits. */
  readonly sinceMs?: number | undefined
  /** Reads wait until it has room for their answers. */
  readonly consumer?: ReadConsumer
  /** Background work or a long poll, which request metrics leave out. */
  readonly isInternal?: boolean
}

export interface Deadline {
  remainingMs(): number
}

/** Called exactly once. `position` is the range's deduplication position, set if the request's was old. */
export type GatewayReply = (error: KvError | null, response?: Uint8Array, position?: number) => void

/** Lets a forwarded write wait at the leader as if it had arrived there. Whole milliseconds. */
export interface ForwardedWait {
  readonly maxWaitMs: number
  readonly waitedMs: number
}

/** Forwards operations to other nodes. */
export interface OperationForwarder {
  /** Returns false, without sending, if the store is unreachable or its stream is full. */
  forward(to: StoreId, request: GatewayRequest, hops: number, reply: GatewayReply, wait?: ForwardedWait): boolean
  /** Stores of that service on other nodes that are reachable now. */
  reachable(service: string): readonly StoreId[]
  /** Whether the process of `lost` seems to have ended, and `store` has answered since then. */
  hasOutlived(store: StoreId, lost: StoreId): boolean
}

export interface GatewayOptions {
  /** How long an operation may stay parked, waiting for a leader. */
  readonly patienceMs: number
  /** Limits on the number and total size of parked operations. */
  readonly parkedMax: number
  readonly parkedBytesMax: number
  /** Total size of the writes in progress, in all ranges, from which further ones are refused. Default: unlimited. */
  readonly writeBytesMax?: number
}

export interface GatewayDeps {
  readonly stores: ReadonlyMap<string, Store>
  readonly forwarder: OperationForwarder
  readonly directory: Directory
  readonly clock: Clock
  readonly timers: Timers
}

export const defaultGatewayOptions: GatewayOptions = {
  patienceMs: 3_000,
  // Parked operations count towards admission control. This cap keeps one leaderless range from blocking all clients.
  parkedMax: limits.clientOperationsMax / 4,
  parkedBytesMax: limits.pendingBytesMax,
}

/** Allows a second forward, in case the first reached a follower. */
const HOPS_MAX = 2
/** Parked operations are tried again at least this often. */
const RETRY_MS = 50
/** Retry delay after a leadership change. It coalesces the changes of many ranges into one pass. */
const RETRY_SOON_MS = 2
/**
 * A parked operation is rejected this long before its deadline (at most half the remaining time), so that the caller
 * learns that it was not applied.
 */
const ANSWER_EARLY_MS = 250
/** A blocked operation that was forwarded waits this long, unless it is queued and says how long. Its first node retries. */
const FORWARDED_BLOCKED_MS = 200
/** The share of `parkedMax` that one key may take. Its waiters also count towards admission control at their first nodes. */
const OBSTACLE_SHARE = 0.5

/** Writes up to this size, such as renewals, pass even at `writeBytesMax`. Admission control bounds their number. */
const SMALL_WRITE_BYTES = 512

/** Executes a command whose keys are in several ranges. */
export type Coordinator = (request: GatewayRequest, reply: GatewayReply) => void

/**
 * Answers a query about a whole store.
 * @throws KvError
 */
export type StoreQuery = (body: Uint8Array) => Uint8Array | Promise<Uint8Array>

/** One request on its way through this gateway. */
interface Operation {
  request: GatewayRequest
  /** How often it has been forwarded. */
  readonly hops: number
  reply: GatewayReply
  /**
   * The time until which it may stay parked, once that is known.
   * - `whenNeeded`: a client's operation gets the time when it is first parked or forwarded, so that most never read the clock.
   * - `ifBlocked`: a forwarded operation is parked only for a locked key, because its first node retries for other reasons.
   */
  parkUntil: number | 'whenNeeded' | 'ifBlocked'
}

interface Parked extends Parkable {
  readonly operation: Operation
  readonly untilMs: number
  readonly why: KvError
  /** Set if it waits in the service's queue at this replica. */
  queued: { readonly range: Range; leave(): void } | null
}

/** Operation counts since startup. */
export interface OperationCounts {
  reads: number
  writes: number
}

export class Gateway {
  /** Operations executed locally for each service, including those forwarded by other nodes. */
  readonly carriedOut: ReadonlyMap<string, OperationCounts>
  /** By service name. */
  readonly coordinators = new Map<string, Coordinator>()
  /** By service and kind. */
  readonly #storeQueries = new Map<string, Map<number, StoreQuery>>()
  readonly #stores: ReadonlyMap<string, Store>
  readonly #forwarder: OperationForwarder
  readonly #directory: Directory
  readonly #options: GatewayOptions
  readonly #clock: Clock
  readonly #timers: Timers
  readonly #reads: ReadAdmission
  readonly #parked: ParkedOperations<Parked>
  readonly #forwarded: ForwardedRequests
  readonly #pacedBytesMax: number
  #writeBytes = 0
  /** The unanswered writes that other nodes have forwarded. */
  #forwardedWrites = 0
  #retryAtMs = Number.POSITIVE_INFINITY
  #cancelRetry: () => void = () => {}
  #closed = false

  constructor(options: GatewayOptions, deps: GatewayDeps) {
    this.#options = options
    this.#stores = deps.stores
    this.carriedOut = new Map([...deps.stores.keys()].map((name) => [name, { reads: 0, writes: 0 }]))
    this.#forwarder = deps.forwarder
    this.#directory = deps.directory
    this.#clock = deps.clock
    this.#timers = deps.timers
    this.#reads = new ReadAdmission(deps)
    this.#forwarded = new ForwardedRequests(deps.timers)
    const { parkedMax: countMax, parkedBytesMax, writeBytesMax = Infinity } = options
    // Paced and parked writes must leave room for those that can proceed.
    this.#pacedBytesMax = writeBytesMax / 2
    const bytesMax = Math.min(parkedBytesMax, Math.max(writeBytesMax / 2, limits.requestBytesMax))
    this.#parked = new ParkedOperations({ countMax, bytesMax }, (one) => this.#reject(one))
  }

  /** Executes an operation received from a client. */
  execute(request: GatewayRequest, reply: GatewayReply): void {
    const parkUntil = request.maxWaitMs ? this.#clock.monotonicMs() + this.#parkTimeoutMs(request) : 'whenNeeded'
    this.#admit({ request, hops: 0, reply, parkUntil })
  }

  /** Executes a forwarded operation. Only the originating node parks it for want of a leader. */
  executeForwarded(request: GatewayRequest, hops: number, reply: GatewayReply): void {
    if (request.write) return this.#writeForwarded(request, hops, reply)
    const query = this.#storeQueries.get(request.store)?.get(request.kind)
    if (!query) return this.#admit({ request, hops, reply, parkUntil: 'ifBlocked' })
    const run = (refusal: KvError | null): void =>
      refusal ? reply(refusal) : answerQuery(() => query(request.body), request, this.#reads, reply)
    if (this.#reads.admits(request)) run(null)
    else this.#reads.wait(request, run)
  }

  #writeForwarded(request: GatewayRequest, hops: number, reply: GatewayReply): void {
    if (this.#closed) return reply(new KvError('TryLater', 'the node to which the write was forwarded is stopping'))
    this.#forwardedWrites++
    const counted: GatewayReply = (error, response, position) => {
      this.#forwardedWrites--
      reply(error, response, position)
    }
    this.#admit({ request, hops, reply: counted, parkUntil: 'ifBlocked' })
  }

  /** Makes `queryAt` answer this kind of query whatever its key, also if the store has no replica. */
  addStoreQuery(service: string, kind: number, query: StoreQuery): void {
    this.#storeQueries.getOrInsertComputed(service, () => new Map()).set(kind, query)
  }

  /** Boundary of the key's range, or null if there is no local replica. */
  boundaryOf(store: string, key: Uint8Array): Boundary | null {
    return this.#stores.get(store)?.rangeOf(key)?.boundary ?? null
  }

  /** Like `boundaryOf`, but falls back on the landscape. The result may be stale. */
  likelyBoundaryOf(store: string, key: Uint8Array): Boundary | null {
    return this.boundaryOf(store, key) ?? this.#directory.ranges(store, [key])[0]?.boundary ?? null
  }

  /** The boundaries of all local replicas and all ranges in the landscape. They may be stale, overlap and leave gaps. */
  likelyBoundaries(store: string): Boundary[] {
    const ranges = [...(this.#stores.get(store)?.ranges ?? []), ...this.#directory.ranges(store, [])]
    return ranges.flatMap(({ boundary }) => boundary ?? [])
  }

  /** Converts a relative timeout to a deadline. */
  deadlineIn(timeoutMs: number): Deadline {
    const untilMs = this.#clock.monotonicMs() + timeoutMs
    return { remainingMs: () => untilMs - this.#clock.monotonicMs() }
  }

  /** A value for `GatewayRequest.sinceMs`. */
  timeAgo(ageMs: number): number {
    return this.#clock.monotonicMs() - ageMs
  }

  /** Schedules a retry of parked operations after a possible leadership change. */
  retryParked(): void {
    if (this.#parked.size > 0) this.#retryWithin(RETRY_SOON_MS)
  }

  /** Sends a stale read to one particular store, which does not forward it. */
  queryAt(store: StoreId, request: GatewayRequest, reply: GatewayReply): void {
    if (store === this.#stores.get(request.store)?.id) this.executeForwarded(request, HOPS_MAX, reply)
    else if (!this.#forwarder.forward(store, request, HOPS_MAX, reply)) {
      reply(new KvError('Unreachable', 'the node that holds the replica is not connected'))
    }
  }

  get parkedCount(): number {
    return this.#parked.size
  }

  #retryWithin(delayMs: number): void {
    const atMs = this.#clock.monotonicMs() + delayMs
    if (this.#retryAtMs <= atMs) return
    this.#retryAtMs = atMs
    this.#cancelRetry()
    this.#cancelRetry = this.#timers.after(delayMs, () => this.#retry())
  }

  /** A short wait must not be rounded up to the retry interval. */
  #scheduleRetry({ operation: { request }, untilMs }: Parked, nowMs: number): void {
    this.#retryWithin(Math.min(RETRY_MS, Math.max(RETRY_SOON_MS, request.maxWaitMs ? untilMs - nowMs : Infinity)))
  }

  #retry(): void {
    this.#retryAtMs = Number.POSITIVE_INFINITY
    const nowMs = this.#clock.monotonicMs()
    for (const one of this.#parked.list()) {
      if (one.queued && serves(one.queued.range) && nowMs < one.untilMs) this.#scheduleRetry(one, nowMs)
      else this.#resume(one, nowMs)
    }
  }

  #resume(one: Parked, nowMs: number): void {
    if (!this.#parked.delete(one)) return
    if (nowMs >= one.untilMs) return this.#reject(one)
    one.queued?.leave()
    this.#attempt(one.operation)
  }

  #reject({ queued, operation, why }: Parked): void {
    queued?.leave()
    operation.reply(why)
  }

  close(): void {
    this.#closed = true
    this.#reads.close()
    this.#forwarded.close()
    this.#cancelRetry()
    for (const one of this.#parked.list()) if (this.#parked.delete(one)) this.#reject(one)
  }

  /**
   * After `close`, waits for the forwarded writes, such as transactions that this node still coordinates. Their senders stop
   * waiting as soon as their links to this node end.
   */
  async drain(timeoutMs: number): Promise<void> {
    if (this.#forwardedWrites === 0) return
    const deadline = this.deadlineIn(timeoutMs)
    while (this.#forwardedWrites > 0 && deadline.remainingMs() > 0) await sleep(this.#timers, RETRY_MS)
    // The end of a link must not overtake the last reply, which uses another connection.
    await sleep(this.#timers, RETRY_MS)
  }

  /** An internal write is exempt, because the request that waits for it is counted already. */
  #admit(operation: Operation): void {
    const { request, reply } = operation
    const { writeBytesMax } = this.#options
    if (writeBytesMax === undefined || !request.write || request.isInternal) return this.#attempt(operation)
    const bytes = request.body.length
    if (bytes > SMALL_WRITE_BYTES && this.#writeBytes >= writeBytesMax) return reply(TOO_MANY_WRITES)
    this.#writeBytes += bytes
    operation.reply = (error, response, position) => {
      this.#writeBytes -= bytes
      reply(error, response, position)
    }
    this.#attempt(operation)
  }

  /** @param hasWaited a read has waited for a follower in vain, or a write has waited for the pacer */
  #attempt(operation: Operation, hasWaited = false): void {
    const { request, hops, reply } = operation
    const store = this.#stores.get(request.store)
    if (!store) {
      reply(
        new KvError('NotFound', `this node hosts no store ${request.store}`, {
          reason: 'serviceNotHosted',
          hint: `stores here: ${[...this.#stores.keys()].join(', ')}`,
        }),
      )
      return
    }
    const range = store.rangeOf(request.key)
    const bytes = request.body.length
    const mayDelay = request.write && range?.isLeader && !hasWaited && store.pacer.mayDelay(range, bytes)
    if (mayDelay && !range.isRenewal(request.kind, request.body)) {
      const proceed = (refusal: KvError | null): void => (refusal ? reply(refusal) : this.#attempt(operation, true))
      const timeoutMs = this.#parkTimeoutMs({ deadline: request.deadline ?? null })
      if (store.pacer.delay(range, { bytes, timeoutMs, queueBytesMax: this.#pacedBytesMax, proceed })) return
    }
    if (range && (range.isLeader || (!request.write && CONSISTENCIES[request.consistency] === 'stale'))) {
      this.#local(range, operation)
      return
    }
    if (range && !hasWaited && hops === 0 && isFollowerRead(range, request)) {
      const onReady = (isFresh: boolean): void => {
        // Catching up may have applied a split or merge. The read index is valid only for this range.
        if (isFresh && store.rangeOf(request.key) === range) this.#local(range, operation, 'stale')
        else this.#attempt(operation, true)
      }
      if (store.readOnFollower(range, onReady)) return
    }
    const target = range?.leader ?? this.#leaderElsewhere(request, range !== undefined)
    if (target === null || target === store.id) {
      this.#park(operation, noLeader())
      return
    }
    if (hops >= HOPS_MAX) {
      reply(this.#likelyRange(request) ? notLeader() : noRange())
      return
    }
    this.#forward(target, operation)
  }

  #forward(to: StoreId, operation: Operation): void {
    const { request, hops, reply } = operation
    let { sinceMs } = request
    let wait: ForwardedWait | undefined
    if (request.write) {
      const nowMs = this.#clock.monotonicMs()
      sinceMs ??= nowMs
      const until = this.#parkUntil(operation, nowMs)
      const maxWaitMs = until === 'ifBlocked' ? (request.maxWaitMs ?? 0) : Math.max(1, Math.ceil(until - nowMs))
      wait = { maxWaitMs, waitedMs: Math.round(nowMs - sinceMs) }
    }
    const trackedId = isRepeatable(request) ? this.#track(to, operation) : null
    const onReply: GatewayReply = (error, response, position) => {
      if (trackedId !== null && !this.#forwarded.answered(to, trackedId)) return
      if (!error || position !== undefined || !isRetryable(error)) reply(error, response, position)
      else this.#park({ ...operation, request: { ...request, sinceMs } }, error)
    }
    if (this.#forwarder.forward(to, request, hops + 1, onReply, wait)) return
    const voter = hops === 0 ? this.#voterInsteadOf(to, request) : undefined
    if (!voter || !this.#forwarder.forward(voter, request, hops + 1, onReply, wait)) onReply(noLeader())
  }

  #track(to: StoreId, operation: Operation): number {
    const { request, reply } = operation
    const { store, key } = request
    return this.#forwarded.add(to, {
      leader: () => {
        const range = this.#stores.get(store)?.rangeOf(key)
        return range ? range.leader : this.#directory.leaderOfKey(store, key)
      },
      release: () => (request.write ? reply(new LeaderReplaced()) : this.#attempt(operation)),
    })
  }

  /** A node without a replica learns of a new leader only by gossip. If the old one is gone, a voter knows sooner. */
  #voterInsteadOf(leader: StoreId, { store, key }: GatewayRequest): StoreId | undefined {
    if (this.#stores.get(store)?.rangeOf(key)) return undefined
    const voters = this.#directory.ranges(store, [key])[0]?.config.voters
    return voters?.find((voter) => this.#forwarder.hasOutlived(voter, leader))
  }

  /** Looks up the leader in the landscape. Also used if the local replica knows none, as it may have been removed. */
  #leaderElsewhere({ store, key }: GatewayRequest, isHeldHere: boolean): StoreId | null {
    const leader = this.#directory.leaderOfKey(store, key)
    // Without a local replica, try any peer, which may have a better route.
    return leader ?? (isHeldHere ? null : (this.#forwarder.reachable(store)[0] ?? null))
  }

  #local(
    range: Range,
    operation: Operation,
    consistency: ReadConsistency = CONSISTENCIES[operation.request.consistency] ?? 'linearizable',
  ): void {
    const { request, reply } = operation
    const { kind, body } = request
    const counts = this.carriedOut.get(request.store)
    const refused = (error: KvError) => {
      const coordinator = error instanceof SpansRanges && this.coordinators.get(request.store)
      if (coordinator) return coordinator(request, reply)
      if (error instanceof Blocked) {
        if (operation.parkUntil === 'ifBlocked')
          operation.parkUntil = this.#clock.monotonicMs() + this.#forwardedWaitMs(request, error)
        return this.#park(operation, error, range)
      }
      const hasMoved = error.code === 'BadVersion' && this.#stores.get(request.store)?.rangeOf(request.key) !== range
      if (hasMoved) this.#attempt(operation)
      else if (isRetryable(error) && (error.code === 'BadVersion' || !serves(range))) {
        this.#park(operation, error)
      } else reply(error)
    }
    if (request.write) {
      range.propose(
        kind,
        body,
        (error, response, position) => {
          // A rejection with a position goes to the client, which must retry with the new `seen`.
          if (error && (position === undefined || error.code === 'BadVersion')) refused(error)
          else if (error) reply(error, undefined, position)
          else {
            if (counts) counts.writes++
            reply(null, response ?? NOTHING, position)
          }
        },
        request.requestId,
      )
      return
    }
    const run = (error: KvError | null): void => {
      if (error) refused(error)
      else if (!this.#reads.admits(request)) {
        // The state is fresh enough and only gets fresher: a stale read just checks that the replica still serves.
        this.#reads.wait(request, (refusal) => (refusal ? reply(refusal) : range.read('stale', run)))
      } else {
        answerQuery(
          () => range.query(kind, body),
          request,
          this.#reads,
          (failure, response) => {
            if (failure) return refused(failure)
            if (counts) counts.reads++
            reply(null, response)
          },
          range.areReadsSlow,
        )
      }
    }
    range.read(consistency, run)
  }

  #parkUntil(operation: Operation, nowMs: number): number | 'ifBlocked' {
    if (operation.parkUntil === 'whenNeeded') operation.parkUntil = nowMs + this.#parkTimeoutMs(operation.request)
    return operation.parkUntil
  }

  #parkTimeoutMs({ deadline, maxWaitMs }: Pick<GatewayRequest, 'deadline' | 'maxWaitMs'>): number {
    const leftMs = deadline?.remainingMs() ?? Infinity
    return Math.min(this.#options.patienceMs, maxWaitMs || Infinity, leftMs - Math.min(ANSWER_EARLY_MS, leftMs / 2))
  }

  #forwardedWaitMs({ maxWaitMs }: GatewayRequest, why: Blocked): number {
    return Math.min(
      maxWaitMs || FORWARDED_BLOCKED_MS,
      why instanceof Queued ? this.#options.patienceMs : FORWARDED_BLOCKED_MS,
    )
  }

  /** @param blockedAt the replica that refused it with `Blocked` */
  #park(operation: Operation, why: KvError, blockedAt?: Range): void {
    const { request, hops, reply } = operation
    const nowMs = this.#clock.monotonicMs()
    const until = this.#parkUntil(operation, nowMs)
    if (until === 'ifBlocked' || nowMs >= until || this.#closed || (hops > 0 && !blockedAt)) return reply(why)
    const named = why instanceof Blocked ? why.obstacle : undefined
    if (named !== undefined && this.#parked.countAt(named) >= this.#options.parkedMax * OBSTACLE_SHARE)
      return reply(why)
    const { sinceMs = nowMs } = request
    if (request.sinceMs === undefined) operation.request = { ...request, sinceMs }
    const one: Parked = {
      operation,
      untilMs: until,
      why,
      obstacle: named ?? this.#likelyRange(request),
      bytes: request.body.length,
      queued: null,
    }
    if (!this.#parked.add(one)) return reply(why)
    if (blockedAt && why instanceof Queued)
      one.queued = {
        range: blockedAt,
        leave: why.join(request.body, sinceMs, () => this.#resume(one, this.#clock.monotonicMs())),
      }
    this.#scheduleRetry(one, nowMs)
  }

  #likelyRange({ store, key }: GatewayRequest): unknown {
    return this.#stores.get(store)?.rangeOf(key) ?? this.#directory.ranges(store, [key])[0]?.id
  }
}

const NOTHING = new Uint8Array(0)

const TOO_MANY_WRITES = new KvError('TryLater', 'this node has as many writes in progress as its memory limit allows', {
  hint: 'reduce concurrency, or raise the limit',
})

/** A rejection by an active leader is final. In other states, parking the operation may help. */
const serves = (range: Range): boolean => range.isLeader && range.confirmed && !range.isFrozen

/** The range recognises the repeat of a write by its request ID. */
const isRepeatable = ({ write, requestId }: GatewayRequest): boolean => !write || Boolean(requestId)

const isFollowerRead = (range: Range, { write, consistency, kind }: GatewayRequest): boolean =>
  !write && CONSISTENCIES[consistency] === 'linearizable' && range.isFollowerQuery(kind)

const noLeader = () =>
  new KvError('TryLater', 'the range of this key has no leader that is reachable', {
    hint: 'a majority of its replicas must be up; see `base-kv status`',
  })

const notLeader = (): KvError =>
  new KvError('TryLater', 'the request was forwarded to a node that is not the leader', {
    hint: 'retry; if this persists, look in `base-kv status` for a range without a quorum',
  })

const noRange = (): KvError =>
  new KvError('TryLater', 'no reachable node has a range for this key', {
    hint: 'retry; if this persists, see `base-kv status`',
  })

function answerQuery(
  query: () => ReturnType<StoreQuery>,
  request: GatewayRequest,
  reads: ReadAdmission,
  reply: GatewayReply,
  areReadsSlow = false,
): void {
  let answer: Uint8Array | Promise<Uint8Array>
  try {
    answer = reads.run(request, query, areReadsSlow)
  } catch (thrown) {
    reply(toKvError(thrown))
    return
  }
  if (answer instanceof Promise) {
    answer.then(
      (response) => reply(null, response),
      (thrown: unknown) => reply(toKvError(thrown)),
    )
  } else {
    reply(null, answer)
  }
}
