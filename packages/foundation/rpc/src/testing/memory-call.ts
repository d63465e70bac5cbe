/** One in-memory call: its client side, its server side and a link for each direction. */
import { KvError } from '@base-kv/base'
import type { BidiEvents, CallOptions, ClientBidi } from '../channel-types.ts'
import { MemoryServerCall } from './memory-server-call.ts'
import type { Way } from './memory-way.ts'
import type { Method } from '../method-table.ts'

export interface MemoryCallOptions {
  readonly path: string
  readonly address: string
  readonly events: BidiEvents
  readonly options: CallOptions
  readonly there: Way
  readonly back: Way
  onDone(): void
}

const ROOM_BYTES = 64 * 1024
/** A larger request arrives in parts, so that the server sees its progress. */
const PART_BYTES = 64 * 1024

export class MemoryCall implements ClientBidi {
  readonly #call: MemoryCallOptions
  readonly #timer: NodeJS.Timeout | undefined
  #server: MemoryServerCall | undefined
  /** Invariant: once true, nothing more reaches the client, and messages still in transit to the server are dropped. */
  #done = false
  #ended = false
  #queuedBytes = 0
  #wantsDrain = false
  #paused = false
  #arrived: (() => void)[] = []

  constructor(call: MemoryCallOptions) {
    this.#call = call
    const { deadlineMs, signal } = call.options
    if (deadlineMs !== undefined) {
      const text = `${call.address} did not answer within ${deadlineMs} ms`
      this.#timer = setTimeout(() => this.#break(new KvError(this.#lostCode('DeadlineExceeded'), text)), deadlineMs)
    }
    signal?.addEventListener('abort', this.#aborted)
  }

  get queuedBytes(): number {
    return this.#queuedBytes
  }

  write(request: Uint8Array): boolean {
    if (this.#done || this.#ended) return true
    const bytes = Buffer.from(request)
    this.#queuedBytes += bytes.length
    let restBytes = bytes.length
    for (; restBytes > PART_BYTES; restBytes -= PART_BYTES)
      this.#call.there.carry(() => this.#countArrived(PART_BYTES), PART_BYTES)
    this.#call.there.carry(() => {
      this.#countArrived(restBytes)
      this.#server?.arrive(() => {
        this.#queuedBytes -= bytes.length
        if (this.#wantsDrain && this.#queuedBytes === 0) {
          this.#wantsDrain = false
          this.#call.back.carry(() => this.#done || this.#call.events.onDrain?.())
        }
        return bytes
      })
    }, restBytes)
    this.#wantsDrain = this.#queuedBytes >= ROOM_BYTES
    return !this.#wantsDrain
  }

  end(): void {
    if (this.#done || this.#ended) return
    this.#ended = true
    this.#call.there.carry(() => this.#server?.arrive(() => undefined))
  }

  cancel(): void {
    this.#break(new KvError('Cancelled', 'the call was cancelled'))
  }

  pause(): void {
    this.#paused = true
  }

  resume(): void {
    this.#paused = false
    while (!this.#paused) {
      const event = this.#arrived.shift()
      if (event === undefined) return
      event()
    }
  }

  /** The client has dropped the connection. */
  abandon(reason: string): void {
    this.#break(new KvError(this.#lostCode('OutcomeUnknown'), `${reason} (${this.#call.address})`))
  }

  refused(): void {
    this.#finish(new KvError('Unreachable', `cannot reach ${this.#call.address}: nobody is there`))
  }

  answered(error: KvError | undefined): void {
    this.#deliver(() => this.#finish(error))
  }

  /** The server has accepted the call. */
  serve(method: Method, onServerDone: () => void): void {
    if (this.#done) return onServerDone()
    const { path, there, back, options, events } = this.#call
    const { deadlineMs } = options
    const server = new MemoryServerCall({
      path,
      metadata: options.metadata ?? {},
      // On the server's clock, like a `grpc-timeout` header.
      deadlineAt: deadlineMs === undefined ? Infinity : performance.now() + deadlineMs,
      method,
      send: (bytes) => {
        back.carry(
          () =>
            this.#deliver(() => {
              if (server.took(bytes.length)) there.carry(() => server.releaseRoom())
              events.onMessage(bytes)
            }),
          bytes.length,
        )
      },
      finish: (error) => {
        onServerDone()
        back.carry(() => this.answered(error))
      },
    })
    this.#server = server
    back.carry(() => this.#deliver(() => events.onOpen?.()))
    server.begin()
  }

  serverClosed(): void {
    this.#server?.cancel()
    this.serverVanished()
  }

  /** The server process has died. */
  serverVanished(): void {
    this.#server?.vanish()
    const lost = new KvError('OutcomeUnknown', `the connection to ${this.#call.address} broke before the answer came`)
    this.#call.back.carry(() => this.answered(lost))
  }

  /** The client process has died. */
  vanish(): void {
    if (this.#done) return
    this.#done = true
    clearTimeout(this.#timer)
    this.#call.there.carry(() => this.#server?.cancel())
    this.#call.onDone()
  }

  readonly #aborted = (): void => this.cancel()

  #countArrived(bytes: number): void {
    if (this.#server) this.#server.receivedBytes += bytes
  }

  #lostCode(sent: 'OutcomeUnknown' | 'DeadlineExceeded'): 'OutcomeUnknown' | 'DeadlineExceeded' | 'Unreachable' {
    return this.#server === undefined ? 'Unreachable' : sent
  }

  #deliver(event: () => void): void {
    if (this.#done) return
    if (this.#paused) this.#arrived.push(() => this.#done || event())
    else event()
  }

  #break(error: KvError): void {
    if (this.#done) return
    this.#call.there.carry(() => this.#server?.cancel())
    this.#finish(error)
  }

  #finish(error: KvError | undefined): void {
    if (this.#done) return
    this.#done = true
    clearTimeout(this.#timer)
    this.#call.options.signal?.removeEventListener('abort', this.#aborted)
    this.#call.onDone()
    this.#call.events.onEnd(error)
  }
}
