/** The bounded wait of reads for something that a replica must ask its range's voters before it can report a TTL. */
import { type Timers } from '@base-kv/base'

const WAIT_MAX_MS = 600
/** A node that has just started connects to its peers during the wait. */
const RETRY_MS = 100

export class VoterWait {
  /** Whether the last wait ended without the answer. */
  hasTimedOut = false
  readonly #timers: Timers
  readonly #ask: () => void
  #wait: { readonly promise: Promise<void>; resolve(): void } | null = null
  #cancel = (): void => {}

  /** @param ask called at the start of a wait, and repeatedly until `end` */
  constructor(timers: Timers, ask: () => void) {
    this.#timers = timers
    this.#ask = ask
  }

  /** Concurrent reads share one wait. null if a stale read should not wait, because the voters seem unreachable. */
  join(isStale: boolean): Promise<void> | null {
    if (isStale && this.hasTimedOut) return null
    if (this.#wait) return this.#wait.promise
    const { promise } = (this.#wait = Promise.withResolvers<void>())
    this.#retry(WAIT_MAX_MS)
    return promise
  }

  /** Call it when the voters have answered. */
  end(): void {
    this.hasTimedOut = false
    this.#cancel()
    this.#wait?.resolve()
    this.#wait = null
  }

  #retry(leftMs: number): void {
    if (leftMs <= 0) {
      this.end()
      this.hasTimedOut = true
      return
    }
    this.#cancel = this.#timers.after(RETRY_MS, () => this.#retry(leftMs - RETRY_MS))
    this.#ask()
  }
}
