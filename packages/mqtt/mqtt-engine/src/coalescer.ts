/**
 * Serializes the calls for each key, and runs only the newest of those that wait. Writes need that because a node failure can
 * reorder concurrent writes and leave the older value. Equal reads share a reply, which is no older than any of their requests.
 */

interface Waiting<Result> {
  call: () => Promise<Result>
  readonly result: Promise<Result>
  readonly start: () => void
}

export class Coalescer<Result = void> {
  // Has an entry for each key with a call in flight: the call that follows, or null.
  readonly #waiting = new Map<string, Waiting<Result> | null>()

  /** Resolves when this call, or a newer one that replaced it, has completed. */
  async run(key: string, call: () => Promise<Result>): Promise<Result> {
    const waiting = this.#waiting.get(key)
    if (waiting) {
      waiting.call = call
      return waiting.result
    }
    if (waiting === null) {
      const { promise, resolve } = Promise.withResolvers<void>()
      const next: Waiting<Result> = { call, result: promise.then(() => this.#start(key, next.call)), start: resolve }
      this.#waiting.set(key, next)
      return next.result
    }
    return this.#start(key, call)
  }

  async #start(key: string, call: () => Promise<Result>): Promise<Result> {
    this.#waiting.set(key, null)
    try {
      return await call()
    } finally {
      const next = this.#waiting.get(key)
      if (next) next.start()
      else this.#waiting.delete(key)
    }
  }
}
