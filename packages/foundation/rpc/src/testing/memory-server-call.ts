/** The server side of an in-memory call; the counterpart of `ServerCall`. */
import { assert, AssertionError, KvError, toKvError } from '@base-kv/base'
import { DEFAULT_STORE, metadataValue } from '../metadata.ts'
import type { Method } from '../method-table.ts'
import type { BidiStream, CallContext } from '../service-table.ts'

const ROOM_BYTES = 64 * 1024

export interface MemoryServerCallOptions {
  readonly path: string
  readonly metadata: Readonly<Record<string, string>>
  readonly deadlineAt: number
  readonly method: Method
  send(bytes: Buffer): void
  finish(error: KvError | undefined): void
}

export class MemoryServerCall implements CallContext, Required<BidiStream> {
  readonly path: string
  readonly peer = 'memory'
  readonly transport = { isConfidential: true }
  receivedBytes = 0
  onMessage: (request: Buffer) => void = () => {}
  onEnd: () => void = () => {}
  onShutdown: () => void = () => {}
  readonly #call: MemoryServerCallOptions
  /** Undefined marks the end of the requests. */
  #arrived: (() => Buffer | undefined)[] = []
  #paused = false
  #done = false
  #gone = false
  #request: Buffer | undefined
  #inFlightBytes = 0
  #cancelRuns: (() => void)[] = []
  #roomRuns: (() => void)[] = []

  constructor(call: MemoryServerCallOptions) {
    this.#call = call
    this.path = call.path
  }

  get cancelled(): boolean {
    return this.#gone || this.remainingMs() <= 0
  }

  remainingMs(): number {
    return this.#call.deadlineAt === Infinity ? Infinity : this.#call.deadlineAt - performance.now()
  }

  get(name: string): string | undefined {
    return metadataValue(this.#call.metadata, name)
  }

  storeName(): string {
    return this.get('store_name') ?? DEFAULT_STORE
  }

  hasRoomFor(): boolean {
    return true
  }

  onCancel(run: () => void): void {
    if (!this.#done) this.#cancelRuns.push(run)
  }

  begin(): void {
    const { method } = this.#call
    if (method.kind === 'bidi') this.#guard(() => method.handler(this, this))
  }

  /** `take` is called on delivery. It returns the bytes and removes them from the sender's queue. */
  arrive(take: () => Buffer | undefined): void {
    this.#arrived.push(take)
    if (!this.#paused) this.#handOn()
  }

  /** The client has disconnected. */
  cancel(): void {
    this.#gone = true
    if (!this.#done) {
      this.#done = true
      for (const run of this.#cancelRuns) run()
    }
    this.releaseRoom()
  }

  write(response: Uint8Array): boolean {
    if (this.#done) return true
    this.#inFlightBytes += response.length
    this.#call.send(Buffer.from(response))
    return this.#inFlightBytes < ROOM_BYTES
  }

  /** The server process has died. */
  vanish(): void {
    this.#gone = true
    this.#done = true
  }

  /**
   * The client has consumed that many bytes.
   * @returns whether a waiting writer may be resumed
   */
  took(bytes: number): boolean {
    this.#inFlightBytes -= bytes
    return this.#inFlightBytes < ROOM_BYTES && this.#roomRuns.length > 0
  }

  releaseRoom(): void {
    const runs = this.#roomRuns
    this.#roomRuns = []
    for (const run of runs) run()
  }

  drained(): Promise<void> {
    if (this.#done || this.#inFlightBytes < ROOM_BYTES) return Promise.resolve()
    return new Promise((resolve) => this.#roomRuns.push(resolve))
  }

  end(): void {
    this.#finish(undefined)
  }

  fail(error: KvError): void {
    this.#finish(error)
  }

  pause(): void {
    this.#paused = true
  }

  resume(): void {
    this.#paused = false
    this.#handOn()
  }

  #handOn(): void {
    while (!this.#paused && !this.#done) {
      const take = this.#arrived.shift()
      if (take === undefined) return
      const request = take()
      this.#guard(() => (request === undefined ? this.#ended() : this.#received(request)))
    }
  }

  #received(request: Buffer): void {
    const { kind } = this.#call.method
    if (kind === 'bidi') return this.onMessage(request)
    if (this.#request !== undefined) throw new KvError('BadRequest', `${this.path} takes one message`)
    this.#request = request
  }

  #ended(): void {
    const { method } = this.#call
    if (method.kind === 'bidi') return this.onEnd()
    const request = this.#request
    if (request === undefined) throw new KvError('BadRequest', `${this.path} requires a message`)
    if (method.kind === 'serverStream') {
      method.handler(request, this, this)?.catch((thrown: unknown) => this.#crash(thrown))
      return
    }
    method.handler(request, this, (error, response) => {
      if (this.#done) return
      if (error !== null) return this.fail(error)
      assert(response !== undefined, 'a reply is an error or a message')
      this.write(response)
      this.end()
    })
  }

  #guard(run: () => void): void {
    try {
      run()
    } catch (thrown) {
      this.#crash(thrown)
    }
  }

  #crash(thrown: unknown): void {
    if (thrown instanceof AssertionError) throw thrown
    if (this.#done) return
    this.fail(toKvError(thrown))
    for (const run of this.#cancelRuns) run()
  }

  #finish(error: KvError | undefined): void {
    if (this.#done) return
    this.#done = true
    this.#call.finish(error)
    this.releaseRoom()
  }
}
