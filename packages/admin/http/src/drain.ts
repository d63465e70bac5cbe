/** The graceful part of a stop: requests in flight finish, streams end, and new requests are refused as not applied. */
import type { ServerResponse } from 'node:http'
import { KvError } from '@base-kv/base'

export class Stopping extends KvError {
  constructor() {
    super('TryLater', 'this node is stopping', { hint: 'retry shortly, or use another node' })
  }
}

export class Drain {
  readonly #streams = new Set<(reason: KvError) => void>()
  #inFlight = 0
  #onIdle: (() => void) | undefined
  #drained: Promise<void> | undefined

  get hasBegun(): boolean {
    return this.#drained !== undefined
  }

  /** Counts a request until its response has been sent or its connection has closed. */
  track(response: ServerResponse): void {
    // A pipelined response gets its socket later, and never closes if the connection ends first.
    if (!response.socket) return void response.once('socket', () => this.#count(response))
    this.#count(response)
  }

  /**
   * Calls `end` when the drain begins, or now if it has.
   * @returns stops watching
   */
  watch(end: (reason: KvError) => void): () => void {
    if (this.hasBegun) end(new Stopping())
    else this.#streams.add(end)
    return () => void this.#streams.delete(end)
  }

  /** Resolves once no request is in flight, or after the timeout. Later calls share the first one's result. */
  run(timeoutMs: number): Promise<void> {
    return (this.#drained ??= new Promise((resolve) => {
      if (this.#inFlight === 0) return resolve()
      const timer = setTimeout(resolve, timeoutMs)
      this.#onIdle = () => {
        clearTimeout(timer)
        resolve()
      }
      for (const end of this.#streams) end(new Stopping())
    }))
  }

  #count(response: ServerResponse): void {
    this.#inFlight++
    response.once('close', () => --this.#inFlight === 0 && this.#onIdle?.())
  }
}
