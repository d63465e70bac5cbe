/** Bounds the requests of one call with many keys. Its keys have their places in the order of calls by then. */
import { limits, Semaphore } from '@base-kv/base'
import { isRefusal } from './cluster-entries.ts'

/** Keeps the call below the client's limit on concurrent operations. */
const CONCURRENT_KEYS_MAX = 256
/** Keeps the values that it writes at once below the client's limit on bytes. A character takes up to three. */
const CONCURRENT_CHARACTERS_MAX = limits.pendingBytesMax / 8

export class Batch {
  /** A subclass's override can still make calls after the end, and those are single calls. */
  isEnded = false
  #limit = 0
  readonly #room = new Semaphore({ limit: () => this.#limit })
  /** Once a request has failed, the others fail with it, or each 256 would wait for a timeout of their own. */
  #failure: Promise<never> | undefined

  /** Call it once all keys have their places. That can take longer than the timeout of a request that was made before. */
  open(): void {
    this.#limit = CONCURRENT_KEYS_MAX
    this.#room.grant()
  }

  /**
   * Makes the request when there is room.
   * @param characters the length of the value that it writes
   * @param queued holds, until then, a function that makes the request at once
   */
  send<Result>(request: () => Promise<Result>, characters: number, queued: Set<() => void>): Promise<Result> {
    return new Promise((resolve) => {
      const sendNow = (): void => {
        leaveQueue()
        queued.delete(sendNow)
        resolve(request())
      }
      queued.add(sendNow)
      const weight = Math.max(1, Math.ceil((characters * CONCURRENT_KEYS_MAX) / CONCURRENT_CHARACTERS_MAX))
      const leaveQueue = this.#room.acquire((release) => {
        queued.delete(sendNow)
        resolve((this.#failure ?? request().catch((thrown: unknown) => this.#fail(thrown))).finally(release))
      }, weight)
    })
  }

  #fail(thrown: unknown): Promise<never> {
    const failure = Promise.reject(thrown)
    if (!isRefusal(thrown)) this.#failure ??= failure
    return failure
  }
}
