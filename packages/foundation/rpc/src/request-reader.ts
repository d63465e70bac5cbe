/** Reads a call's requests from grpc-js one at a time, within the method's size limit and the server's memory budget. */
import { KvError } from '@base-kv/base'
import type grpc from '@grpc/grpc-js'
import type { ServerHttp2Stream } from 'node:http2'
import type { ServerConnection } from './listener.ts'
import type { Method } from './method-table.ts'
import type { ServerBudget } from './server-budget.ts'

const PREFIX_BYTES = 5
/** A chunk may hold the end of one message and the start of the next. */
const CHUNK_BYTES_MAX = 64 * 1024
/** A client is pinged when this much has arrived on a call, but at most once per interval. */
const PING_AFTER_BYTES = 16 * 1024
const PING_INTERVAL_MS = 250

export interface RequestSink {
  received(request: Buffer): void
  receivedAll(): void
  abort(error: KvError): void
}

interface RequestReaderDeps {
  readonly call: grpc.ServerInterceptingCallInterface
  readonly stream: ServerHttp2Stream
  readonly connection: ServerConnection
  readonly budget: ServerBudget
  readonly sink: RequestSink
}

export class RequestReader {
  /** Received but not yet part of a complete message. */
  partialBytes = 0
  totalBytes = 0
  readonly #method: Method
  readonly #isCompressed: boolean
  readonly #deps: RequestReaderDeps
  #chargedBytes = 0
  #unconfirmedBytes = 0
  /** What grpc-js has delivered and the sink has not taken. */
  #next: Buffer | 'end' | undefined
  #isReading = false
  #isPumping = false
  #isPaused = false
  #isClosed = false
  #releaseSlot: (() => void) | undefined

  constructor(method: Method, isCompressed: boolean, deps: RequestReaderDeps) {
    this.#method = method
    this.#isCompressed = isCompressed
    this.#deps = deps
    // Runs before the listener of grpc-js, which has one size limit for all methods and none for their sum.
    deps.stream.prependListener('data', (chunk: Buffer) => this.#count(chunk))
  }

  start(): void {
    if (this.#isClosed) return
    if (!this.#isCompressed || this.#method.kind === 'bidi') this.#pump()
    else this.#releaseSlot = this.#deps.budget.decompressions.acquire(() => this.#pump())
  }

  push(next: Buffer | 'end'): void {
    this.#releaseSlot?.()
    this.#isReading = false
    this.#next = next
    this.#pump()
  }

  pause(): void {
    this.#isPaused = true
  }

  resume(): void {
    if (!this.#isPaused) return
    this.#isPaused = false
    this.#pump()
  }

  close(): void {
    this.#isClosed = true
    this.#next = undefined
    this.#releaseSlot?.()
    this.#charge(0)
  }

  /** A loop, because `startRead` may call `push` synchronously. */
  #pump(): void {
    if (this.#isPumping) return
    this.#isPumping = true
    while (!this.#isPaused && !this.#isClosed && !this.#isReading) {
      const next = this.#next
      this.#next = undefined
      if (next === undefined) {
        this.#isReading = true
        this.#deps.call.startRead()
      } else if (next === 'end') this.#end()
      else this.#deliver(next)
    }
    this.#isPumping = false
  }

  #deliver(request: Buffer): void {
    this.partialBytes = this.#isCompressed ? 0 : this.partialBytes - PREFIX_BYTES - request.length
    if (request.length > this.#method.requestBytesMax) return this.#refuseSize(request.length)
    this.#charge(this.#method.kind === 'unary' ? request.length : this.partialBytes)
    if (!this.#isClosed) this.#deps.sink.received(request)
  }

  #end(): void {
    // Nothing follows the end.
    this.#isReading = true
    if (this.partialBytes === 0) this.#deps.sink.receivedAll()
    else this.#deps.sink.abort(new KvError('BadRequest', 'the request ends in the middle of a message'))
  }

  #count(chunk: Buffer): void {
    if (this.#isClosed) return
    const { requestBytesMax } = this.#method
    const announced = this.totalBytes === 0 && chunk.length >= PREFIX_BYTES ? chunk.readUInt32BE(1) : 0
    this.totalBytes += chunk.length
    this.partialBytes += chunk.length
    this.#confirmArrival(chunk.length)
    if (announced > requestBytesMax) this.#refuseSize(announced)
    else if (this.partialBytes > requestBytesMax + CHUNK_BYTES_MAX) this.#refuseSize(`at least ${this.partialBytes}`)
    else this.#charge(this.partialBytes)
  }

  /**
   * A client drops a connection on which nothing arrives, and its own ping waits for the data before it. On a long link, a large
   * request takes seconds, so the server has to show that it is alive meanwhile.
   */
  #confirmArrival(bytes: number): void {
    this.#unconfirmedBytes += bytes
    if (this.#unconfirmedBytes < PING_AFTER_BYTES) return
    this.#unconfirmedBytes = 0
    const nowMs = performance.now()
    const { connection, stream } = this.#deps
    if (nowMs - (connection.confirmedAt ?? -Infinity) < PING_INTERVAL_MS || stream.session?.destroyed !== false) return
    connection.confirmedAt = nowMs
    stream.session.ping(() => {})
  }

  #charge(bytes: number): void {
    if (this.#method.isInternal) return
    const { budget, sink } = this.#deps
    const grows = bytes > this.#chargedBytes
    budget.requestBytes += bytes - this.#chargedBytes
    this.#chargedBytes = bytes
    if (!grows || budget.admitsRequest(bytes)) return
    sink.abort(
      new KvError('TryLater', 'this node is receiving too many large requests', { hint: 'send fewer at a time' }),
    )
  }

  #refuseSize(bytes: number | string): void {
    const limit = this.#method.requestBytesMax
    this.#deps.sink.abort(new KvError('BadRequest', `a message of ${bytes} bytes is over the limit of ${limit}`))
  }
}
