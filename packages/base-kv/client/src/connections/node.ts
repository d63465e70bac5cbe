/**
 * The client's connection to one node, and the pipelines on it. Renewals have a pipeline of their own, which the flow control
 * of a bulk load does not hold up.
 *
 *   idle        not connected; after a failure, backing off exponentially
 *   connecting  Describe was sent; no operation is sent until its reply proves that the peer is a node of this cluster
 *   open        operations are sent
 *   closed      permanently
 *
 * The channel detects an unresponsive connection (a paused process, a partition) by pinging while calls are in flight,
 * and ends the stream as for any other failure.
 */
import { KvError, type Log, ownBytes, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { type RpcChannel, tokenOptions } from '@base-kv/rpc'
import { type EpochGuard, ForeignClusterError } from './epoch-guard.ts'
import { StreamChannels } from './long-streams.ts'
import { withTokenOutage } from './no-node-error.ts'
import type { Operation } from '../routing/operation.ts'
import type { ClientDeps, Settings } from '../options.ts'
import { Pipeline } from './pipeline.ts'

export type NodeState = 'idle' | 'connecting' | 'open' | 'closed'

/** The operations of a connection that ended. */
export interface UnfinishedOperations {
  /** May have been applied. */
  readonly written: readonly Operation[]
  /** Were not applied. */
  readonly unwritten: readonly Operation[]
}

export interface NodeOwner {
  opened(node: Node): void
  /** The connection failed to open, or was lost. */
  lost(node: Node, error: KvError, left: UnfinishedOperations & { readonly wasOpen: boolean }): void
  /** One pipeline has ended, and the connection remains. */
  interrupted(node: Node, error: KvError, left: UnfinishedOperations): void
  answered(node: Node, operation: Operation, result: v1.PipelineResult.$Properties): void
  /** @param isComplete the reply lists all of the store's ranges */
  described(node: Node, reply: v1.DescribeReply, isComplete: boolean): void
}

export interface NodeDeps extends ClientDeps {
  readonly log: Log
  /** Sent with the pipeline stream: 16 bytes in hexadecimal. */
  readonly clientId: string
  readonly epochs: EpochGuard
}

export type DescribeSelection = v1.DescribeRequest.$Properties

/** Beyond this many ranges, the client fetches only the routes that it uses. */
const firstRoutesMax = 128

const redialMinMs = 20
const redialMaxMs = 2_000

export class Node {
  readonly address: string
  /** The store that has answered here last. */
  storeId: string | undefined
  /** When it last succeeded with a request that needs a leader. */
  servedMs = Number.NEGATIVE_INFINITY
  readonly #settings: Settings
  readonly #deps: NodeDeps
  readonly #owner: NodeOwner
  readonly #metadata: Readonly<Record<string, string>>
  #state: NodeState = 'idle'
  #channel: RpcChannel | undefined
  #streamChannels: StreamChannels | undefined
  /** Invariant: set exactly while open. */
  #pipeline: Pipeline | undefined
  /** Opened by the first renewal. If it ends before the connection does, renewals use the main pipeline. */
  #renewals: Pipeline | 'ended' | undefined
  /** Identifies the connection attempt, so that events of earlier ones are dropped. */
  #dialNumber = 0
  #failures = 0
  #lastError: KvError | undefined
  #triedMs = Number.NEGATIVE_INFINITY
  #dialAgainMs = Number.NEGATIVE_INFINITY
  #describing: Promise<v1.DescribeReply> | undefined

  constructor(address: string, settings: Settings, deps: NodeDeps, owner: NodeOwner) {
    this.address = address
    this.#settings = settings
    this.#deps = deps
    this.#owner = owner
    this.#metadata = { store_name: settings.storeName }
  }

  get state(): NodeState {
    return this.#state
  }

  /** Why it is not open, after at least one failure. */
  get lastError(): KvError | undefined {
    return this.#lastError
  }

  /** When it was last dialled. */
  get triedMs(): number {
    return this.#triedMs
  }

  /** When the pause after the last failure ends. */
  get dialAgainMs(): number {
    return this.#dialAgainMs
  }

  /** Queues an operation. Call it only while the connection is open. */
  submit(operation: Operation): void {
    const own = operation.isRenewal ? (this.#renewals ??= this.#openRenewals()) : undefined
    const pipeline = own instanceof Pipeline ? own : this.#pipeline
    pipeline?.enqueue(operation)
  }

  /** Whether the operation is in this node's send queue. */
  queues(operation: Operation): boolean {
    return this.#pipelines.some((pipeline) => pipeline.queues(operation))
  }

  /** Whether operations wait to be written. */
  get hasQueued(): boolean {
    return this.#pipeline?.hasQueued ?? false
  }

  /** Its unanswered operations, except for stale reads. */
  leaderOperations(): Operation[] {
    return this.#pipelines.flatMap(({ operations }) => operations).filter(({ isStale }) => !isStale)
  }

  /** Connects if the node is idle and its backoff has ended or is ignored. */
  dial(options: { readonly ignoreBackoff: boolean }): void {
    const nowMs = this.#deps.clock.monotonicMs()
    if (this.#state !== 'idle' || (!options.ignoreBackoff && nowMs < this.#dialAgainMs)) return
    this.#state = 'connecting'
    this.#triedMs = nowMs
    const dialNumber = ++this.#dialNumber
    this.describe(this.#settings.connectTimeoutMs).then(
      (reply) => {
        if (dialNumber !== this.#dialNumber) return
        if (!this.#deps.epochs.isUndetermined(reply)) this.#open()
        else this.#lost(new KvError('TryLater', `${this.address} has no range and has not reached another node`))
      },
      (thrown: unknown) => dialNumber === this.#dialNumber && this.#lost(toKvError(thrown)),
    )
  }

  /** @throws (rejects) KvError */
  async unary(path: string, request: Uint8Array, timeoutMs: number, signal?: AbortSignal): Promise<Buffer> {
    return this.#openedChannel().unary(path, request, {
      metadata: this.#metadata,
      deadlineMs: Math.ceil(timeoutMs),
      ...(signal && { signal }),
    })
  }

  serverStream(path: string, request: Uint8Array, signal: AbortSignal): AsyncIterable<Buffer> {
    return this.#openedChannel().serverStream(path, request, { metadata: this.#metadata, signal })
  }

  /**
   * Like `serverStream`, for a call that stays open indefinitely. Such calls never delay the others. The caller has
   * room in `CallQueues.longStreams`, and aborts `signal` when it is done with the call, however that ended.
   * @param encode called at once. It is a function so that the waiting caller keeps no buffer of Node.js's pool.
   */
  longStream(path: string, encode: () => Uint8Array, signal: AbortSignal): AsyncIterable<Buffer> {
    const request = ownBytes(encode())
    const shared = this.#openedChannel()
    this.#streamChannels ??= new StreamChannels(shared, () => this.#newChannel())
    return this.#streamChannels.take(signal).serverStream(path, request, { metadata: this.#metadata, signal })
  }

  /** Fetches the first page of routes. Concurrent callers share one call. */
  describe(timeoutMs: number): Promise<v1.DescribeReply> {
    if (this.#describing !== undefined) return this.#describing
    const describing = this.#describe({ routes: true, limit: firstRoutesMax }, timeoutMs, true).finally(() => {
      if (this.#describing === describing) this.#describing = undefined
    })
    this.#describing = describing
    return describing
  }

  /** Asks the node for some of its ranges. */
  describeSome(selection: DescribeSelection, timeoutMs: number): Promise<v1.DescribeReply> {
    return this.#describe(selection, timeoutMs, false)
  }

  /** Fetches all descriptors, page by page. */
  async describeAll(timeoutMs: number, probeMs = 0): Promise<v1.DescribeReply> {
    const untilMs = this.#deps.clock.monotonicMs() + timeoutMs
    const ranges: v1.RangeDescriptor.$Properties[] = []
    for (let after: Uint8Array = new Uint8Array(0); ;) {
      const leftMs = Math.max(untilMs - this.#deps.clock.monotonicMs(), 1)
      const page = await this.#ask({ after, ...(after.length === 0 && probeMs > 0 && { probeMs }) }, leftMs)
      ranges.push(...(page.store?.ranges ?? []))
      if (page.next.length > 0 && page.store) {
        after = page.next
        continue
      }
      if (page.store) page.store.ranges = ranges as v1.RangeDescriptor[]
      if (this.#state !== 'closed') this.#owner.described(this, page, true)
      return page
    }
  }

  /**
   * Closes the connection permanently.
   * @returns its unfinished operations
   */
  close(): UnfinishedOperations {
    this.#state = 'closed'
    return this.#tearDown()
  }

  async #describe(selection: DescribeSelection, timeoutMs: number, fromStart: boolean): Promise<v1.DescribeReply> {
    const reply = await this.#ask(selection, timeoutMs)
    if (this.#state !== 'closed') this.#owner.described(this, reply, fromStart && reply.next.length === 0)
    return reply
  }

  async #ask(selection: DescribeSelection, timeoutMs: number): Promise<v1.DescribeReply> {
    const request = v1.DescribeRequest.encode(selection).finish()
    const dialNumber = this.#dialNumber
    const describing = this.unary('/basekv.v1.BaseKVStore/Describe', request, timeoutMs)
    try {
      return await this.#deps.epochs.check(
        this.address,
        describing.then((bytes) => v1.DescribeReply.decode(bytes)),
      )
    } catch (thrown) {
      if (thrown instanceof ForeignClusterError && this.#state === 'open') this.#lost(thrown)
      // A concurrent dial that was refused has closed the channel of this call.
      throw dialNumber === this.#dialNumber ? thrown : withTokenOutage(toKvError(thrown), this.#lastError)
    }
  }

  #openedChannel(): RpcChannel {
    if (this.#state === 'closed') throw new KvError('Unreachable', 'the client was closed')
    return (this.#channel ??= this.#newChannel())
  }

  #newChannel(): RpcChannel {
    const { tls, token, stuckMs, connectTimeoutMs } = this.#settings
    const options = { ...(tls && { tls }), ...tokenOptions(token), stuckMs, connectTimeoutMs, log: this.#deps.log }
    return this.#deps.openChannel(this.address, options)
  }

  get #pipelines(): Pipeline[] {
    return [this.#renewals, this.#pipeline].filter((pipeline) => pipeline instanceof Pipeline)
  }

  #open(): void {
    this.#pipeline = this.#openPipeline((error, left) => this.#lost(error, left))
    this.#state = 'open'
    this.#failures = 0
    this.#lastError = undefined
    this.#owner.opened(this)
  }

  /** A stopping node ends an idle pipeline first, and must still be able to answer on the other. */
  #openRenewals(): Pipeline {
    return this.#openPipeline((error, left) => {
      this.#renewals = 'ended'
      this.#owner.interrupted(this, error, left)
    })
  }

  /** @param onEnd not called if the connection is torn down first */
  #openPipeline(onEnd: (error: KvError, left: UnfinishedOperations) => void): Pipeline {
    const ended = (error: KvError | undefined): void => {
      if (pipeline.isClosed) return
      const { written, unwritten } = pipeline.close()
      if (error) return onEnd(error, { written, unwritten })
      // A stopping node ends the stream with OK. The protocol guarantees that it has answered every operation that it
      // accepted and reads no more, so the unanswered ones were not applied.
      const stopping = new KvError('TryLater', `${this.address} is not accepting operations`, {
        hint: 'it is stopping',
      })
      onEnd(stopping, { written: [], unwritten: [...written, ...unwritten] })
    }
    const stream = this.#openedChannel().bidi(
      '/basekv.v1.KV/Pipeline',
      { onMessage: (frame) => pipeline.received(frame), onDrain: () => pipeline.drained(), onEnd: ended },
      { metadata: { ...this.#metadata, client_id: this.#deps.clientId } },
    )
    const pipeline = new Pipeline(stream, {
      answered: (operation, result) => this.#owner.answered(this, operation, result),
      served: () => (this.servedMs = this.#deps.clock.monotonicMs()),
      garbled: ended,
    })
    return pipeline
  }

  /** @param ended the operations of a pipeline that is closed already */
  #lost(error: KvError, ...ended: UnfinishedOperations[]): void {
    const wasOpen = this.#state === 'open'
    this.#state = 'idle'
    this.#lastError = error
    this.#failures++
    const pauseMs = Math.min(redialMinMs * 2 ** (this.#failures - 1), redialMaxMs)
    this.#dialAgainMs = this.#deps.clock.monotonicMs() + pauseMs / 2 + this.#deps.random.below(Math.ceil(pauseMs / 2))
    this.#deps.log.debug('node lost', { address: this.address, wasOpen, code: error.code, reason: error.message })
    this.#owner.lost(this, error, { ...this.#tearDown(...ended), wasOpen })
  }

  #tearDown(...ended: UnfinishedOperations[]): UnfinishedOperations {
    this.#dialNumber++
    const left = [...this.#pipelines.map((pipeline) => pipeline.close()), ...ended]
    const channel = this.#channel
    const streamChannels = this.#streamChannels
    this.#streamChannels = undefined
    this.#pipeline = undefined
    this.#renewals = undefined
    // Always reconnect with a new channel, which cannot inherit a fault of the old one.
    this.#channel = undefined
    this.#describing = undefined
    channel?.close()
    streamChannels?.close()
    return { written: left.flatMap(({ written }) => written), unwritten: left.flatMap(({ unwritten }) => unwritten) }
  }
}
