/**
 * One client call on grpc-js, which tracks whether the request can have reached the server.
 *
 * grpc-js runs a call's metadata generator only after it has picked a ready connection, and sends nothing before that.
 * A failure before the generator has run is therefore `Unreachable`: certainly not applied. Afterwards, a failure
 * without a status from base-kv has an unknown outcome, unless the server refused the stream unprocessed.
 */
import { AssertionError, KvError, toKvError } from '@base-kv/base'
import grpc from '@grpc/grpc-js'
import { asBuffer } from './as-buffer.ts'
import type { BidiEvents, CallOptions, ClientBidi } from './channel-types.ts'
import type { ClientConnection } from './client-connection.ts'
import { TIMER_MS_MAX, toGrpcMetadata } from './metadata.ts'
import { fromGrpcStatus } from './status.ts'

const HIGH_WATER_BYTES = 16 * 1024
const PREFIX_BYTES = 5

export interface ClientCallOptions extends CallOptions {
  readonly address: string
  readonly path: string
}

export class ClientCall implements Required<ClientBidi> {
  queuedBytes = 0
  readonly #options: ClientCallOptions
  readonly #events: BidiEvents
  #connection: ClientConnection | undefined
  #call: grpc.experimental.CallStream | undefined
  #mayBeSent = false
  #isDone = false
  /** grpc-js holds only one message until the stream exists, which the first completed write proves. */
  #queue: Uint8Array[] = []
  #hasStream = false
  #writesInFlight = 0
  #owesDrain = false
  #requests: 'open' | 'ending' | 'ended' = 'open'
  #isPaused = false
  #isReading = false
  /** A message that was already being read when the call was paused, and the status if that followed it. */
  #heldMessage: Buffer | undefined
  #heldStatus: grpc.StatusObject | undefined

  constructor(options: ClientCallOptions, events: BidiEvents) {
    this.#options = options
    this.#events = events
    options.signal?.addEventListener('abort', this.#onAbort)
  }

  start(connection: ClientConnection | KvError, token?: string): void {
    if (this.#isDone) return
    const { path, signal, deadlineMs = Infinity } = this.#options
    if (signal?.aborted) return this.cancel()
    if (connection instanceof KvError) return this.#finish(connection)
    let metadata: grpc.Metadata
    try {
      metadata = toGrpcMetadata(this.#options.metadata)
      if (token !== undefined) metadata.set('authorization', `Bearer ${token}`)
    } catch {
      // The error from grpc-js quotes the value, which may be the token.
      return this.#finish(new KvError('BadRequest', 'store names, tokens and other metadata must be printable ASCII'))
    }
    const deadline = deadlineMs <= TIMER_MS_MAX ? Date.now() + Math.ceil(deadlineMs) : Infinity
    const call = connection.channel.createCall(path, deadline, null, null, null)
    this.#call = call
    this.#connection = connection
    connection.add(this)
    call.setCredentials(
      grpc.CallCredentials.createFromMetadataGenerator((_options, proceed) => {
        if (this.#isDone || !connection.takesCalls) return proceed(new Error('the call was not started'))
        this.#mayBeSent = true
        proceed(null, new grpc.Metadata())
      }),
    )
    call.start(metadata, {
      onReceiveMetadata: (headers) => {
        if (!this.#isDone && String(headers.get('content-type')[0]).startsWith('application/grpc'))
          this.#events.onOpen?.()
      },
      onReceiveMessage: (message: Buffer) => {
        this.#isReading = false
        this.#heldMessage = message
        this.#read()
      },
      onReceiveStatus: (status) => {
        if (this.#heldMessage !== undefined) this.#heldStatus = status
        else if (!this.#isDone) this.#finish(this.#outcome(status))
      },
    })
    this.#flush()
    this.#read()
  }

  get sendProgress(): number {
    return this.#connection?.backlog.progress ?? 0
  }

  /** Fails the call because its connection is being dropped. */
  abandon(reason: string): void {
    this.#abort(new KvError(this.#mayBeSent ? 'OutcomeUnknown' : 'Unreachable', `${reason} (${this.#options.address})`))
  }

  write(request: Uint8Array): boolean {
    if (this.#isDone || this.#requests !== 'open') return true
    this.queuedBytes += PREFIX_BYTES + request.length
    this.#owesDrain ||= this.queuedBytes >= HIGH_WATER_BYTES
    // Once the stream exists, the queue stays empty.
    if (this.#hasStream) this.#send(request)
    else {
      this.#queue.push(request)
      this.#flush()
    }
    return !this.#owesDrain
  }

  end(): void {
    if (this.#requests === 'open') this.#requests = 'ending'
    this.#flush()
  }

  cancel(): void {
    if (!this.#isDone) this.#abort(new KvError('Cancelled', 'the call was cancelled'))
  }

  pause(): void {
    this.#isPaused = true
  }

  resume(): void {
    this.#isPaused = false
    this.#read()
  }

  readonly #onAbort = (): void => this.cancel()

  #flush(): void {
    const call = this.#call
    if (call === undefined || this.#isDone) return
    if (this.#queue.length > 0) {
      const count = this.#hasStream ? Infinity : 1 - this.#writesInFlight
      for (const message of this.#queue.splice(0, count)) this.#send(message)
    }
    // grpc-js orders the half-close after one pending message only.
    if (this.#requests === 'ending' && this.#queue.length === 0 && this.#writesInFlight <= 1) {
      this.#requests = 'ended'
      call.halfClose()
    }
  }

  #send(message: Uint8Array): void {
    const bytes = PREFIX_BYTES + message.length
    this.#writesInFlight++
    this.#call?.sendMessageWithContext({ callback: () => this.#written(bytes) }, asBuffer(message))
  }

  #written(bytes: number): void {
    if (this.#isDone) return
    this.#hasStream = true
    this.#writesInFlight--
    this.queuedBytes -= bytes
    this.#flush()
    if (!this.#owesDrain || this.queuedBytes > 0) return
    this.#owesDrain = false
    this.#events.onDrain?.()
  }

  #read(): void {
    if (this.#isPaused || this.#isDone || this.#isReading || this.#call === undefined) return
    const message = this.#heldMessage
    if (message !== undefined) {
      this.#heldMessage = undefined
      this.#deliver(message)
      this.#read()
    } else if (this.#heldStatus !== undefined) {
      this.#finish(this.#outcome(this.#heldStatus))
    } else {
      this.#isReading = true
      this.#call.startRead()
    }
  }

  #deliver(message: Buffer): void {
    try {
      this.#events.onMessage(message)
    } catch (thrown) {
      if (thrown instanceof AssertionError) throw thrown
      const reason = toKvError(thrown).message
      this.#abort(new KvError('OutcomeUnknown', `the reply of ${this.#options.address} is unusable: ${reason}`))
    }
  }

  #outcome(status: grpc.StatusObject): KvError | undefined {
    const { address, deadlineMs } = this.#options
    const { code, details } = status
    if (code === grpc.status.OK) return undefined
    const connection = this.#connection as ClientConnection
    const isLate = code === grpc.status.DEADLINE_EXCEEDED
    if (!this.#mayBeSent) {
      return isLate
        ? new KvError('Unreachable', `no connection to ${address} within ${deadlineMs} ms`)
        : connection.notConnected(details)
    }
    const [, httpStatus] = /^Received HTTP status code (\d+)/.exec(details) ?? []
    if (httpStatus !== undefined) {
      return new KvError('InternalError', `${address} answered HTTP ${httpStatus}`, {
        hint: 'does something other than base-kv listen there?',
      })
    }
    // A status that grpc-js generated locally has no metadata.
    if (Object.keys(status.metadata.getMap()).length > 0) return fromGrpcStatus(status)
    if (isLate) return new KvError('DeadlineExceeded', `${address} did not answer within ${deadlineMs} ms`)
    if (details === 'Stream refused by server' && !connection.wasAborted) {
      return new KvError('Unreachable', `${address} takes no more calls on this connection`)
    }
    return new KvError('OutcomeUnknown', `the call to ${address} broke before the answer came: ${details}`, {
      hint: 'read the key again to see whether the request was applied',
    })
  }

  #abort(error: KvError): void {
    if (this.#isDone) return
    this.#call?.cancelWithStatus(grpc.status.CANCELLED, 'cancelled by the client')
    this.#finish(error)
  }

  #finish(error: KvError | undefined): void {
    this.#isDone = true
    this.#queue = []
    this.queuedBytes = 0
    this.#options.signal?.removeEventListener('abort', this.#onAbort)
    this.#connection?.remove(this, error)
    this.#events.onEnd(error)
  }
}
