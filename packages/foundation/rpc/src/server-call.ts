/**
 * Adapts one grpc-js call to the handler interfaces. It uses the interceptor interface of grpc-js instead of its object
 * streams, which buffer 16 messages of any size in each direction; backpressure here counts bytes.
 */
import { assert, AssertionError, KvError, toKvError } from '@base-kv/base'
import grpc from '@grpc/grpc-js'
import { constants, type ServerHttp2Stream } from 'node:http2'
import type { ServerConnection } from './listener.ts'
import { DEFAULT_STORE, type Headers, metadataValue } from './metadata.ts'
import type { Method } from './method-table.ts'
import { RequestReader, type RequestSink } from './request-reader.ts'
import type { ServerBudget } from './server-budget.ts'
import type { BidiStream, CallContext, Permit, Transport } from './service-table.ts'
import { toGrpcStatus } from './status.ts'
import { unpooled } from './unpooled.ts'

const HIGH_WATER_BYTES = 64 * 1024
const STORE_NAME_CHARS_MAX = 256
const OK = { code: grpc.status.OK, details: '' }
const ignore = (): void => {}

export interface IncomingCall {
  readonly stream: ServerHttp2Stream
  readonly headers: Headers
  readonly timeoutMs: number
  readonly connection: ServerConnection
}

interface ServerCallDeps {
  readonly call: grpc.ServerInterceptingCallInterface
  readonly budget: ServerBudget
  readonly onFailure: ((error: KvError) => void) | undefined
  onClosed(): void
}

export class ServerCall implements CallContext, Required<BidiStream>, RequestSink {
  readonly path: string
  permit: Permit | undefined
  onMessage: (request: Buffer) => void = ignore
  onEnd: () => void = ignore
  onShutdown: () => void = ignore
  readonly #method: Method
  readonly #incoming: IncomingCall
  readonly #deps: ServerCallDeps
  readonly #reader: RequestReader
  readonly #deadlineAt: number
  /** The status has been sent or the client is gone. Nothing is sent afterwards. */
  #isDone = false
  #isClosed = false
  #hasRequest = false
  #hasResponded = false
  #store: string | undefined
  #request: Buffer | undefined
  #unreadBytes = 0
  #sentBytes = 0
  #progressAtLastCheck = -1
  #stopWatchingPermit: (() => void) | undefined
  #cancelCallbacks: (() => void)[] | undefined
  #drainCallbacks: (() => void)[] | undefined

  constructor(method: Method, incoming: IncomingCall, deps: ServerCallDeps) {
    this.path = method.path
    this.#method = method
    this.#incoming = incoming
    this.#deps = deps
    const { stream, headers, timeoutMs, connection } = incoming
    this.#deadlineAt = timeoutMs === Infinity ? Infinity : performance.now() + timeoutMs
    const isCompressed = (headers['grpc-encoding'] ?? 'identity') !== 'identity'
    const { call, budget } = deps
    this.#reader = new RequestReader(method, isCompressed, { call, stream, connection, budget, sink: this })
    stream.on('close', () => this.#closed())
    // A paused stream that the client resets with NO_ERROR would never close.
    stream.on('aborted', () => setImmediate(() => stream.destroy()))
  }

  /** Runs the handler, or answers with the error without reading the request. */
  start(admission: KvError | Permit | undefined): void {
    if (admission instanceof KvError) return this.fail(admission)
    // The client may have left while its token was verified.
    if (this.#isDone) return
    this.permit = admission
    if (this.#method.kind !== 'unary') this.#stopWatchingPermit = admission?.watch?.((reason) => this.abort(reason))
    this.#deps.call.start({
      onReceiveMetadata: ignore,
      onReceiveMessage: (request: Buffer) => this.#reader.push(request),
      onReceiveHalfClose: () => this.#reader.push('end'),
      onCancel: () => this.#cancel(),
    })
    const method = this.#method
    if (method.kind === 'bidi') this.#guard(() => method.handler(this, this))
    this.#reader.start()
  }

  get peer(): string {
    return this.#incoming.connection.peer
  }

  get transport(): Transport {
    return this.#incoming.connection.transport
  }

  get receivedBytes(): number {
    return this.#reader.totalBytes
  }

  get cancelled(): boolean {
    return this.#isDone || this.#incoming.stream.closed || this.remainingMs() <= 0
  }

  remainingMs(): number {
    return this.#deadlineAt === Infinity ? Infinity : this.#deadlineAt - performance.now()
  }

  get(name: string): string | undefined {
    return metadataValue(this.#incoming.headers, name)
  }

  storeName(): string {
    return (this.#store ??= this.get('store_name') ?? DEFAULT_STORE)
  }

  hasRoomFor(bytes: number): boolean {
    return this.#deps.budget.admitsReply(this.#incoming.connection, bytes)
  }

  onCancel(run: () => void): void {
    if (!this.#isDone) (this.#cancelCallbacks ??= []).push(run)
  }

  write(response: Uint8Array): boolean {
    if (this.#isDone) return true
    const { call, budget } = this.#deps
    if (budget.mustDropReply(response.length) && !this.#method.isInternal) {
      this.abort(new KvError('OutcomeUnknown', 'the answer was dropped: this node has too many unread responses'))
      return true
    }
    if (!this.#hasResponded) call.sendMetadata(this.#withStore(new grpc.Metadata()))
    this.#hasResponded = true
    const bytes = response.length
    this.#addUnread(bytes)
    call.sendMessage(response, () => {
      if (this.#isClosed) return
      this.#sentBytes += bytes
      this.#addUnread(-bytes)
      if (this.#unreadBytes === 0) this.#notifyDrained()
    })
    return this.#unreadBytes < HIGH_WATER_BYTES
  }

  drained(): Promise<void> {
    if (this.#isDone || this.#unreadBytes < HIGH_WATER_BYTES) return Promise.resolve()
    return new Promise((resolve) => (this.#drainCallbacks ??= []).push(resolve))
  }

  end(): void {
    if (!this.#finish()) return
    this.#deps.call.sendStatus(this.#hasResponded ? OK : { ...OK, metadata: this.#withStore(new grpc.Metadata()) })
  }

  fail(error: KvError): void {
    if (!this.#finish()) return
    this.#deps.onFailure?.(error)
    const status = toGrpcStatus(error)
    this.#withStore(status.metadata)
    this.#deps.call.sendStatus(status)
  }

  pause(): void {
    this.#reader.pause()
  }

  resume(): void {
    this.#reader.resume()
  }

  recheckPermit(): void {
    // A unary call that has reached its handler may already have been applied.
    const denial = this.#method.kind === 'unary' && this.#hasRequest ? undefined : this.permit?.recheck?.()
    if (denial) this.abort(denial)
  }

  shutdown(): void {
    if (!this.#isDone) this.onShutdown()
  }

  /** Called periodically. Resets a call that holds memory or a stream and has not moved since the previous check. */
  resetIfStalled(): void {
    const { stream } = this.#incoming
    const progress = this.#sentBytes + this.#reader.totalBytes + Number(this.#isDone)
    const isStalled = progress === this.#progressAtLastCheck
    this.#progressAtLastCheck = progress
    if (!isStalled) return
    const holdsMemory = this.#unreadBytes > 0 || this.#reader.partialBytes > 0
    if (stream.closed || (this.#isDone && this.#unreadBytes === 0)) stream.destroy()
    else if (holdsMemory && !this.#method.isInternal && this.#deps.budget.isUnderPressure) {
      stream.close(constants.NGHTTP2_ENHANCE_YOUR_CALM)
    }
  }

  received(message: Buffer): void {
    const request = this.#method.kind === 'unary' ? message : unpooled(message)
    if (this.#method.kind === 'bidi') this.#guard(() => this.onMessage(request))
    else if (this.#request === undefined) this.#request = request
    else this.abort(new KvError('BadRequest', `${this.path} takes one message`))
  }

  receivedAll(): void {
    if (this.#incoming.stream.aborted) return
    const method = this.#method
    const request = this.#request
    this.#request = undefined
    this.#hasRequest = true
    this.#guard(() => {
      if (method.kind === 'bidi') return this.onEnd()
      if (request === undefined) throw new KvError('BadRequest', `${this.path} requires a message`)
      const denial = this.permit?.checkRequest?.(request)
      if (denial) return this.fail(denial)
      if (method.kind === 'unary')
        return method.handler(request, this, (error, response) => this.#reply(error, response))
      method.handler(request, this, this)?.catch((thrown: unknown) => this.#handlerThrew(thrown))
    })
  }

  /** Fails the call and notifies its handler. */
  abort(error: KvError): void {
    if (this.#isDone) return
    this.fail(error)
    for (const run of this.#cancelCallbacks ?? []) run()
  }

  #reply(error: KvError | null, response: Uint8Array | undefined): void {
    if (this.#isDone) return
    if (error !== null) return this.fail(error)
    assert(response !== undefined, 'a reply is an error or a message')
    this.write(response)
    this.end()
  }

  /** An answer names the store that the handler used, so a client can detect metadata lost on the way. */
  #withStore(metadata: grpc.Metadata): grpc.Metadata {
    if (this.#store !== undefined)
      metadata.set('store-name', this.#store.slice(0, STORE_NAME_CHARS_MAX).replace(/[^ -~]/g, '?'))
    return metadata
  }

  #guard(run: () => void): void {
    try {
      run()
    } catch (thrown) {
      this.#handlerThrew(thrown)
    }
  }

  #handlerThrew(thrown: unknown): void {
    // A broken invariant stops the process.
    if (thrown instanceof AssertionError) throw thrown
    this.abort(toKvError(thrown))
  }

  /** @returns false if the call had already finished */
  #finish(): boolean {
    if (this.#isDone) return false
    this.#isDone = true
    this.#stopWatchingPermit?.()
    this.#reader.close()
    this.#notifyDrained()
    return true
  }

  #cancel(): void {
    if (this.#finish()) for (const run of this.#cancelCallbacks ?? []) run()
  }

  #closed(): void {
    this.#isClosed = true
    this.#cancel()
    this.#addUnread(-this.#unreadBytes)
    this.#deps.onClosed()
    // The HTTP/2 session's Map retains the stream (see PendingMap), and the listeners would retain the whole call. The first
    // removal saves an event for each listener.
    this.#incoming.stream.removeAllListeners('removeListener').removeAllListeners().on('error', ignore)
  }

  #addUnread(bytes: number): void {
    this.#unreadBytes += bytes
    this.#incoming.connection.unreadBytes += bytes
    this.#deps.budget.unreadBytes += bytes
  }

  #notifyDrained(): void {
    const callbacks = this.#drainCallbacks
    this.#drainCallbacks = undefined
    if (callbacks) for (const resolve of callbacks) resolve()
  }
}
