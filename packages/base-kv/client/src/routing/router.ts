/**
 * Routes each operation to the presumed leader of its key and handles retries. Routes are only an optimization: any
 * node forwards a request, at the cost of one hop.
 *
 * The deadline of an operation applies in each `OperationState`.
 */
import { isRetryableIfIdempotent, KvError, type Random } from '@base-kv/base'
import type { Route } from '@base-kv/landscape'
import { v1 } from '@base-kv/protocol'
import { abortable, cancelled, cancelledWrite, notStarted, onAbort } from '../abort.ts'
import { AddressBook, type Introduction } from '../connections/address-book.ts'
import { backOffMs, operationBackoff } from '../back-off.ts'
import type { CallQueue } from './call-queue.ts'
import { type CallQueues, callQueues } from './call-queues.ts'
import { EpochGuard } from '../connections/epoch-guard.ts'
import { type UnfinishedOperations, Node, type NodeOwner } from '../connections/node.ts'
import { DefaultNode } from './default-node.ts'
import { FirstEndpoint, staleGet } from './first-endpoint.ts'
import { readBackHint } from '../hints.ts'
import { LATE_MS, type LeaderCall, type LeaderRequest, LeaderSearch } from './leader-search.ts'
import { withTokenOutage } from '../connections/no-node-error.ts'
import { Operation, type OperationOwner } from './operation.ts'
import type { ClientDeps, Settings } from '../options.ts'
import { type Destination, ConnectionRequest } from '../connections/connection-request.ts'
import { ReadBacklog } from '../connections/read-backlog.ts'
import { ReadSpreader } from './read-spreader.ts'
import { errorOf } from '../reply-error.ts'
import type { Request } from '../keys/request.ts'
import { RouteTable } from './route-table.ts'
import { PendingRequests, type PendingRequest } from '../connections/pending-requests.ts'
import { UsedRoutes } from './used-routes.ts'
import { CallAlarm, Wheel } from './wheel.ts'
import { reportsOf } from './wire-reports.ts'

const noBytes = new Uint8Array()
/** Placeholder store ID for routes that a node learned through gossip. */
const GOSSIP_SOURCE = ''
const wheelTickMs = 5
/** Minimum interval between route refreshes. */
const refreshPauseMs = 100
/** Route refresh interval under traffic. Needed because a forwarding node may not send a leader hint. */
const refreshEveryMs = 1_000
const describeTimeoutMs = 1_000
/** Additional nodes to connect to when the connected ones keep rejecting. */
const dialledFurtherMax = 2
/** Leader hints that an operation follows immediately before it starts to back off. */
const hopsMax = 2

export class Router implements NodeOwner, OperationOwner {
  readonly queues: CallQueues
  readonly #settings: Settings
  readonly #deps: ClientDeps
  readonly #wheel: Wheel
  readonly #table = new RouteTable()
  readonly #book: AddressBook
  readonly #epochs: EpochGuard
  readonly #nodes = new Map<string, Node>()
  /** For the nodes that have had a late request or a call outside the pipeline. */
  readonly #searches = new Map<Node, LeaderSearch>()
  /** For the operations that have an abort signal. */
  readonly #unsubscribe = new Map<Operation, () => void>()
  readonly #backlog = new ReadBacklog(() => this.nowMs)
  readonly #spreader: ReadSpreader
  readonly #firstEndpoint: FirstEndpoint
  readonly #pending: PendingRequests
  readonly #defaultNode = new DefaultNode(this.#nodes)
  /** Leader hint received before any route was known. */
  #leaderGuess: string | undefined
  #refreshedMs = Number.NEGATIVE_INFINITY
  #isClosed = false
  /** Set once the ranges exceed one `Describe` page. Only routes in use are refreshed from then on. */
  #usedRoutes: UsedRoutes | undefined
  readonly #clientId: string
  /** Sequence number of the latest write. */
  #sequence = 0
  /** Whether any operation has succeeded, which shows that the endpoints and credentials are right. */
  wasServed = false

  constructor(settings: Settings, deps: ClientDeps) {
    this.#settings = settings
    this.#deps = deps
    this.#wheel = new Wheel({ tickMs: wheelTickMs }, deps)
    this.queues = callQueues(settings.inFlightMax, { wheel: this.#wheel, nowMs: () => this.nowMs })
    this.#epochs = new EpochGuard(settings.endpoints.length, this.#wheel)
    this.#book = new AddressBook(settings.endpoints)
    this.#spreader = new ReadSpreader({
      book: this.#book,
      table: this.#table,
      random: deps.random,
      nodeAt: (address) => this.nodeAt(address),
    })
    this.#firstEndpoint = new FirstEndpoint(settings.endpoints[0] as string, {
      wheel: this.#wheel,
      table: this.#table,
      nowMs: () => this.nowMs,
      nodeAt: (address) => this.nodeAt(address),
      use: (node) => this.#defaultNode.use(node),
    })
    this.#pending = new PendingRequests({
      wheel: this.#wheel,
      timeoutMs: settings.unreachablePatienceMs,
      nowMs: () => this.nowMs,
      nodes: () => this.knownNodes(),
      isAnyConnecting: () => this.#someNodeIs('connecting'),
    })
    this.#clientId = randomId(deps.random)
  }

  get wheel(): Wheel {
    return this.#wheel
  }

  get settings(): Settings {
    return this.#settings
  }

  get nowMs(): number {
    return this.#deps.clock.monotonicMs()
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  /**
   * Starts an operation when there is room. Exactly one of `resolve` and `reject` is called.
   * @param resumes see `OperationOptions`
   * @returns undefined if it was rejected at once
   */
  begin(
    request: Request,
    timeoutMs: number,
    resolve: (reply: Uint8Array) => void,
    reject: (error: KvError) => void,
    signal?: AbortSignal,
    resumes?: Operation,
  ): Operation | undefined {
    if (signal?.aborted || this.#isClosed) {
      reject(signal?.aborted ? notStarted(signal) : closedError())
      return undefined
    }
    const nowMs = this.nowMs
    const sequence = request.isWrite ? ++this.#sequence : 0
    const operation = new Operation({ request, sequence, timeoutMs, nowMs, resumes }, this, resolve, reject)
    if (signal)
      this.#unsubscribe.set(
        operation,
        onAbort(signal, () => operation.fail(abortError(operation, signal))),
      )
    const queue = this.#queueOf(operation)
    if (queue.tryEnter(operation.bytes)) this.start(operation, nowMs)
    else operation.whenSettled(queue.wait(operation))
    return operation
  }

  #queueOf({ isRenewal }: Operation): CallQueue {
    return isRenewal ? this.queues.renewals : this.queues.operations
  }

  /** Waits for room in `CallQueues.calls` for a call to the range of `key`. See `CallQueue.enter`. */
  async enterRange(key: Uint8Array | null, timeoutMs: number, signal?: AbortSignal): Promise<() => void> {
    const deadlineMs = this.nowMs + timeoutMs
    // The first connection brings the routes.
    if (!this.#someNodeIs('open') && !signal?.aborted) await abortable(this.reach(key, false, timeoutMs), signal)
    return this.queues.calls.enter(this.routeOf(key)?.rangeId ?? 'unrouted', deadlineMs - this.nowMs, signal)
  }

  /** Resolves to a connected node, preferably the leader for `key`. */
  reach(key: Uint8Array | null, isStale: boolean, timeoutMs: number): Promise<Node> {
    if (this.#isClosed) return Promise.reject(closedError())
    const node = this.#choose({ key, isStale })
    if (node !== undefined && isStale) this.#firstEndpoint.reading(node, staleGet(key), this.nowMs)
    if (node !== undefined) return Promise.resolve(node)
    return new Promise((resolve, reject) => {
      const reach = new ConnectionRequest({ key, isStale }, this.#wheel, resolve, (error) => {
        this.#pending.delete(reach)
        reject(this.#isClosed ? error : withTokenOutage(error, this.#pending.reason()))
      })
      this.#wheel.set(reach, timeoutMs)
      this.#pending.add(reach)
    })
  }

  /**
   * Settles like `reply`, which `node` owes for a call outside the pipeline that is safe to repeat.
   * @throws KvError TryLater if the node is silent, and the range of `key` has elected another leader
   */
  whileLeading<T>(node: Node, key: Uint8Array | null, reply: Promise<T>): Promise<T> {
    if (this.#isClosed) return reply
    const search = this.#searchAt(node)
    const { promise, resolve, reject } = Promise.withResolvers<T>()
    const call: LeaderCall = { key, sinceMs: this.nowMs, abandon: () => reject(deposedError('TryLater', node)) }
    const late = new CallAlarm(() => search.start())
    search.calls.add(call)
    this.#wheel.set(late, LATE_MS)
    reply.then((value) => {
      node.servedMs = this.nowMs
      resolve(value)
    }, reject)
    return promise.finally(() => {
      search.calls.delete(call)
      this.#wheel.cancel(late)
    })
  }

  /** Returns the node for an address, creating it on first use. */
  nodeAt(address: string): Node {
    const known = this.#nodes.get(address)
    if (known !== undefined) return known
    const log = this.#settings.log
    const node = new Node(
      address,
      this.#settings,
      { ...this.#deps, log, clientId: this.#clientId, epochs: this.#epochs },
      this,
    )
    this.#nodes.set(address, node)
    // A node created after `close()` would leak its connection.
    if (this.#isClosed) node.close()
    return node
  }

  /** The endpoints, then the discovered nodes. */
  knownNodes(): Node[] {
    return this.#book.all().map((address) => this.nodeAt(address))
  }

  /**
   * Set if no node of the client's cluster is connected, and all endpoints or most known nodes belong to another one, as
   * after a restore. Calls without a deadline must end with it, because the client never changes its cluster.
   */
  get replacement(): KvError | undefined {
    if (this.#someNodeIs('open')) return undefined
    const isForeign = ({ lastError }: Node): boolean => lastError?.reason === 'foreignCluster'
    const known = this.knownNodes()
    const foreign = known.filter(isForeign)
    const isReplaced =
      2 * foreign.length > known.length || this.#settings.endpoints.every((address) => isForeign(this.nodeAt(address)))
    return isReplaced ? foreign[0]?.lastError : undefined
  }

  get book(): AddressBook {
    return this.#book
  }

  get routes(): readonly Route[] {
    return this.#table.routes
  }

  routeOf(key: Uint8Array | null): Route | undefined {
    return this.#table.find(key)
  }

  /** Where to dial the leader of a route. */
  leaderAddress(route: Route): string | undefined {
    if (route.movedTo !== undefined) return this.#book.ofAdvertised(route.movedTo)
    return route.leader === '' ? undefined : this.#book.ofStore(route.leader)
  }

  /**
   * Backs off before retrying an idempotent call that started at `sinceMs`. Rethrows if the error is permanent or too
   * little time would be left.
   */
  async pauseAfter(error: KvError, sinceMs: number, timeoutMs: number, backoff = operationBackoff): Promise<void> {
    const waitedMs = this.nowMs - sinceMs
    const delayMs = backOffMs(waitedMs, this.#deps.random, backoff)
    const isLate = waitedMs + delayMs + backoff.lastAttemptMs >= timeoutMs
    if (!isRetryableIfIdempotent(error) || this.#isClosed || isLate) throw error
    if (!backoff.asksNodes) this.refresh()
    await this.#wheel.wait(delayMs)
    if (this.#isClosed) throw closedError()
  }

  /** Requests current routes from the connected nodes. Rate-limited. */
  refresh(): void {
    if (this.#isClosed || this.nowMs - this.#refreshedMs < refreshPauseMs) return
    this.#refreshedMs = this.nowMs
    const keys = this.#usedRoutes?.take() ?? []
    for (const node of this.#nodes.values()) {
      if (node.state !== 'open') continue
      const asked = this.#usedRoutes
        ? node.describeSome({ keys, routes: true, limit: keys.length || 1 }, describeTimeoutMs)
        : node.describe(describeTimeoutMs)
      // Replies arrive through `described`. A failed refresh is harmless.
      asked.catch(() => {})
    }
  }

  close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    for (const queue of Object.values(this.queues)) queue.fail(closedError())
    for (const node of this.#nodes.values()) {
      const { written, unwritten } = node.close()
      const error = unansweredError(node.address, closedError())
      for (const operation of written) operation.fail(operation.request.isWrite ? error : closedError())
      for (const operation of unwritten) operation.fail(closedError())
    }
    this.#pending.fail(closedError())
    for (const alarm of this.#wheel.stop()) {
      if (alarm instanceof Operation) alarm.fail(closedError())
    }
  }

  // NodeOwner callbacks.

  opened(): void {
    for (const request of this.#pending.release()) this.#dispatch(request)
  }

  lost(node: Node, error: KvError, left: UnfinishedOperations & { readonly wasOpen: boolean }): void {
    this.#defaultNode.forget(node)
    if (left.wasOpen && !this.#someNodeIs('open')) this.#pending.disconnected()
    this.interrupted(node, error, left)
    this.refresh()
    this.#pending.review()
  }

  interrupted(node: Node, error: KvError, left: UnfinishedOperations): void {
    const unknown = unansweredError(node.address, error)
    for (const operation of left.written) this.#failedAttempt(operation, unknown, false)
    for (const operation of left.unwritten) this.#send(operation)
  }

  answered(node: Node, operation: Operation, result: v1.PipelineResult.$Properties): void {
    const isBetterPlace = result.leader ? this.#moved(operation.key, result.leader, node) : false
    const code = result.code ?? v1.ReplyCode.OK
    this.#backlog.answered(operation, result.reply?.length ?? 0)
    if (operation.request.anyReplica && code === v1.ReplyCode.OK)
      this.#spreader.answered(this.nowMs - operation.attemptStartMs)
    // A reply carries a position if the request's `seen` was old. With TRY_LATER, `seen` was rejected.
    const position = result.position ?? undefined
    const isRefused = position !== undefined && code === v1.ReplyCode.TRY_LATER
    if (position !== undefined) {
      this.#table.notePosition(operation.key, position, isRefused)
      if (isRefused) operation.rejectedPosition = position
      operation.isOutsideWindow =
        operation.isTainted && (code === v1.ReplyCode.OUTCOME_UNKNOWN || position < (operation.wire.seen ?? 0))
    }
    if (code === v1.ReplyCode.OK) operation.answer(result.reply ?? noBytes)
    // The write is outside the deduplication window, so retrying cannot determine its outcome.
    else if (position !== undefined && code === v1.ReplyCode.OUTCOME_UNKNOWN) operation.fail(errorOf(result))
    else this.#failedAttempt(operation, errorOf(result), isBetterPlace || isRefused)
  }

  described(node: Node, reply: v1.DescribeReply, isComplete: boolean): void {
    const { store, peers, next, elsewhere, moreElsewhere } = reply
    if (!store) return
    const self = introduction(store.id, store.address)
    if (self.storeId === '') return
    node.storeId = self.storeId
    this.#book.learn(
      node.address,
      self,
      peers.map(({ storeId, address }) => introduction(storeId, address)),
    )
    if (isComplete) this.#table.learn(self.storeId, reportsOf(store))
    else this.#table.learnSome(self.storeId, reportsOf(store))
    // Second-hand routes from gossip. A store's own report is at least as recent and takes precedence.
    if (elsewhere.length > 0)
      this.#table.learnSome(GOSSIP_SOURCE, reportsOf({ epochConfirmed: true, ranges: elsewhere }))
    if (next.length > 0 || moreElsewhere) this.#usedRoutes ??= new UsedRoutes()
    for (const search of this.#searches.values()) search.routesChanged()
  }

  /** Updates the routes from a descriptor returned by the range's leader. */
  updateRoute(range: v1.RangeDescriptor.$Properties): void {
    const { leader } = range
    if (leader) this.#table.learnSome(leader, reportsOf({ epochConfirmed: true, ranges: [range] }))
  }

  // OperationOwner callbacks.

  start(operation: Operation, nowMs = this.nowMs): void {
    if (nowMs - this.#refreshedMs >= refreshEveryMs) this.refresh()
    operation.hasRoom = true
    operation.sinceMs = nowMs
    this.#send(operation, nowMs)
  }

  expired(operation: Operation): void {
    const { nowMs } = this
    if (operation.deadlineMs <= nowMs) return operation.fail(this.#deadlineError(operation))
    if (operation.follower !== undefined) this.#leaveFollower(operation, operation.follower, nowMs)
    else if (operation.state === 'written') this.#checkAttempt(operation, nowMs)
    else this.#reroute(operation, nowMs)
    this.#searchIfLate(operation, nowMs)
  }

  settled(operation: Operation): void {
    if (this.#unsubscribe.size > 0) {
      this.#unsubscribe.get(operation)?.()
      this.#unsubscribe.delete(operation)
    }
    if (operation.hasRoom) this.#queueOf(operation).release(operation.bytes, operation.sinceMs)
    this.#wheel.cancel(operation)
    this.#pending.delete(operation)
  }

  // Routing.

  #send(operation: Operation, nowMs = this.nowMs): void {
    if (operation.isSettled) return
    const route = this.#table.find(operation.key)
    const replica = this.#spread(operation, route, nowMs)
    this.#setAlarm(operation, nowMs)
    this.#usedRoutes?.add(operation.key, route)
    operation.startAttempt(route?.position ?? operation.rejectedPosition, nowMs)
    const node = replica ?? this.#choose(operation, route)
    operation.address = node?.address
    if (node !== undefined && operation.isStale) this.#firstEndpoint.reading(node, operation.request, nowMs)
    if (node !== undefined) node.submit(operation)
    else this.#pending.add(operation)
  }

  /** Chooses a replica for the first attempt of a read that any replica can answer. Retries go to the leader. */
  #spread(operation: Operation, route: Route | undefined, nowMs: number): Node | undefined {
    if (!operation.request.anyReplica) return undefined
    const leader = route && this.leaderAddress(route)
    const node = route && leader && operation.attempts === 0 ? this.#spreader.choose(route, nowMs) : undefined
    operation.follower = node?.address === leader ? undefined : node?.address
    return node
  }

  /** Repeats a read at the leader, because the follower is late. */
  #leaveFollower(operation: Operation, address: string, nowMs: number): void {
    this.#spreader.avoid(this.nodeAt(address), nowMs)
    operation.pipeline?.forget(operation)
    operation.queue?.delete(operation)
    operation.attempts++
    this.#send(operation, nowMs)
  }

  /** Schedules the operation's next timeout check, no later than its deadline. */
  #setAlarm(operation: Operation, nowMs: number): void {
    this.#wheel.cancel(operation)
    const { attemptTimeoutMs } = this.#settings
    const checkMs = operation.follower === undefined ? LATE_MS : this.#spreader.lateMs
    this.#wheel.set(operation, Math.min(operation.deadlineMs - nowMs, attemptTimeoutMs, checkMs), nowMs)
  }

  /** Retries a written operation once its attempt has timed out. */
  #checkAttempt(operation: Operation, nowMs: number): void {
    const { attemptTimeoutMs } = this.#settings
    const leftMs = this.#backlog.waitingSinceMs(operation) + attemptTimeoutMs - nowMs
    if (leftMs > 0) return this.#wheel.set(operation, Math.min(operation.deadlineMs - nowMs, leftMs))
    this.#setAlarm(operation, nowMs)
    const message = `no response within ${attemptTimeoutMs} ms`
    this.#giveUpAttempt(operation, new KvError('OutcomeUnknown', message, { hint: readBackHint }), false)
  }

  /** Reroutes an operation that backpressure has kept queued, in case the leader has changed. In another state it keeps waiting. */
  #reroute(operation: Operation, nowMs: number): void {
    const node = operation.state === 'queued' ? this.#choose(operation) : undefined
    if (node === undefined || node.queues(operation)) {
      this.#setAlarm(operation, nowMs)
      return
    }
    operation.queue?.delete(operation)
    this.#send(operation, nowMs)
  }

  #searchIfLate(operation: Operation, nowMs: number): void {
    const { address, isStale, sinceMs, state } = operation
    if (address === undefined || isStale || nowMs < sinceMs + LATE_MS) return
    if (state === 'written' || state === 'queued') this.#searchAt(this.nodeAt(address)).start()
  }

  #searchAt(node: Node): LeaderSearch {
    let search = this.#searches.get(node)
    if (search) return search
    search = new LeaderSearch(node, {
      wheel: this.#wheel,
      nowMs: () => this.nowMs,
      query: (requests) => this.#queryRoutes(requests),
      follow: () => this.#follow(node),
    })
    this.#searches.set(node, search)
    return search
  }

  #queryRoutes(requests: readonly LeaderRequest[]): void {
    if (this.#usedRoutes) for (const { key } of requests) this.#usedRoutes.add(key ?? noBytes, this.#table.find(key))
    this.refresh()
    if (this.#openNodes().length <= dialledFurtherMax) this.#dialFurther()
  }

  /** Repeats the requests of a silent node whose range has elected a leader without it. */
  #follow(node: Node): void {
    const isLeftBehind = ({ key }: LeaderRequest): boolean => this.#table.hasMissedElection(node.storeId ?? '', key)
    const operations = node.leaderOperations().filter(isLeftBehind)
    const calls = [...this.#searchAt(node).calls].filter(isLeftBehind)
    if (operations.length + calls.length === 0) return
    // Until the new leader is connected, another node must forward them.
    this.#defaultNode.avoid(node, this.#openNodes())
    for (const call of calls) call.abandon()
    const error = deposedError('OutcomeUnknown', node)
    for (const operation of operations) {
      if (operation.state === 'written') this.#giveUpAttempt(operation, error, true)
      else this.#reroute(operation, this.nowMs)
    }
  }

  /** The leader's node if it is open, else any open one; undefined when there is none. */
  #choose({ key, isStale }: Destination, route = this.#table.find(key)): Node | undefined {
    if (!isStale) {
      const address = route === undefined ? this.#leaderGuess : this.leaderAddress(route)
      if (address !== undefined) {
        const leader = this.nodeAt(address)
        if (leader.state === 'open') return leader
        leader.dial({ ignoreBackoff: false })
      }
      // Fall back to another node, and refresh the route to avoid the extra hop next time.
      this.refresh()
    }
    return this.#defaultNode.choose()
  }

  /**
   * Records a leader hint for the key's range.
   * @returns whether it names a different node to try
   */
  #moved(key: Uint8Array, leader: string, node: Node): boolean {
    const address = this.#book.ofAdvertised(leader)
    if (address === undefined || address === node.address) return false
    const route = this.#table.find(key)
    const known = route === undefined ? this.#leaderGuess : this.leaderAddress(route)
    if (known !== address) {
      if (route === undefined) this.#leaderGuess = address
      else route.movedTo = leader
      this.refresh()
    }
    return true
  }

  #failedAttempt(operation: Operation, error: KvError, isBetterPlaceKnown: boolean): void {
    if (!operation.retriesAfter(error)) return
    if (operation.follower !== undefined) this.#spreader.avoid(this.nodeAt(operation.follower), this.nowMs)
    operation.follower = undefined
    if (!isBetterPlaceKnown && operation.address === this.#defaultNode.address) this.#useNextNode()
    if (error.applied === 'no') {
      this.refresh()
      if (operation.attempts > hopsMax) this.#dialFurther()
    }
    const isFirstLoss = error.applied === 'unknown' && operation.attempts === 1
    const isAtOnce = isFirstLoss || (isBetterPlaceKnown && operation.attempts <= hopsMax)
    const nowMs = this.nowMs
    const delayMs = isAtOnce ? 0 : backOffMs(nowMs - operation.sinceMs, this.#deps.random)
    const retry = (atMs: number): void => {
      // Too late to retry. The deadline timer fails the operation with this rejection.
      if (error.applied === 'no' && operation.deadlineMs - atMs < operationBackoff.lastAttemptMs) return
      this.#send(operation, atMs)
    }
    if (isAtOnce) retry(nowMs)
    else this.#wheel.set(new CallAlarm(() => retry(this.nowMs)), delayMs)
  }

  /** A node that fails requests without a route may be the only one that cannot reach their leader. */
  #useNextNode(): void {
    const open = this.#openNodes()
    this.#defaultNode.rotate(open)
    if (open.length === 1) this.#dialFurther()
  }

  /** Connects to more nodes, in case the connected ones are partitioned from the rest of the cluster. */
  #dialFurther(): void {
    let left = dialledFurtherMax
    for (const address of this.#book.all()) {
      const node = this.nodeAt(address)
      if (left === 0) return
      // A dial that hangs must not keep the client from all other nodes.
      if (node.state === 'connecting') left--
      if (node.state !== 'idle' || node.dialAgainMs > this.nowMs) continue
      node.dial({ ignoreBackoff: false })
      left--
    }
  }

  /** Retries an attempt that has no answer yet. */
  #giveUpAttempt(operation: Operation, error: KvError, isBetterPlaceKnown: boolean): void {
    operation.pipeline?.timedOut(operation)
    this.#failedAttempt(operation, error, isBetterPlaceKnown)
  }

  #dispatch(request: PendingRequest): void {
    if (request instanceof Operation) return this.#send(request)
    const node = this.#choose(request)
    if (node !== undefined) request.resolve(node)
    else this.#pending.add(request)
  }

  #openNodes(): Node[] {
    return [...this.#nodes.values()].filter(({ state }) => state === 'open')
  }

  #someNodeIs(state: Node['state']): boolean {
    for (const node of this.#nodes.values()) if (node.state === state) return true
    return false
  }

  #deadlineError(operation: Operation): KvError {
    const { timeoutMs, lastError, attempts, state } = operation
    const unanswered = `no response within ${timeoutMs} ms`
    if (operation.mayBeApplied)
      return new KvError('OutcomeUnknown', unanswered, { hint: readBackHint, ...(lastError && { cause: lastError }) })
    if (state === 'written' || lastError?.applied === 'unknown')
      return new KvError('DeadlineExceeded', unanswered, { hint: 'increase the timeout, or check base-kv status' })
    const cause = lastError ?? this.#notSentError(operation)
    const message = `timed out after ${timeoutMs} ms and ${attempts} rejected attempts: ${cause.message}`
    return new KvError(cause.code, message, { hint: cause.hint, cause })
  }

  #notSentError(operation: Operation): KvError {
    if (operation.state === 'unconnected') return this.#pending.reason()
    return new KvError('TryLater', 'the connection is blocked by backpressure', {
      hint: 'reduce concurrency or increase the timeout',
    })
  }
}

/** 16 bytes in hexadecimal. */
const randomId = (random: Random): string =>
  Array.from({ length: 16 }, () => random.below(256).toString(16).padStart(2, '0')).join('')

const introduction = (storeId?: string | null, address?: string | null): Introduction => ({
  storeId: storeId ?? '',
  address: address ?? '',
})

function abortError(operation: Operation, signal: AbortSignal): KvError {
  if (!operation.request.isWrite) return cancelled(signal)
  return operation.mayBeApplied ? cancelledWrite(signal.reason) : notStarted(signal)
}

function closedError(): KvError {
  return new KvError('Unreachable', 'the client was closed', { hint: 'open a new client' })
}

function deposedError(code: 'TryLater' | 'OutcomeUnknown', { address }: Node): KvError {
  return new KvError(code, `${address} did not respond, and the range has elected another leader`)
}

function unansweredError(address: string, cause: KvError): KvError {
  const message = `the connection to ${address} closed before the response: ${cause.message}`
  return new KvError('OutcomeUnknown', message, { hint: readBackHint, cause })
}
