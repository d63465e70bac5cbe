/**
 * When a store ticks: each `tickMs` while one of its ranges is awake; while all sleep only when something else is due. A
 * store in which nothing happens hardly wakes its process up, however many ranges it has.
 */
import type { Clock, Timers } from '@base-kv/base'

export interface StoreClockHost {
  tick(nowMs: number): void
  /** For how long `tick` has nothing to do, unless something happens: then `stir` is called. 0 while a range is awake. */
  restMs(nowMs: number): number
}

export class StoreClock {
  readonly #tickMs: number
  readonly #deps: { readonly clock: Clock; readonly timers: Timers }
  readonly #host: StoreClockHost
  #cancel = (): void => {}
  // The next tick is further away than `tickMs`.
  #isResting = false
  #isStopped = false

  constructor(tickMs: number, deps: { readonly clock: Clock; readonly timers: Timers }, host: StoreClockHost) {
    this.#tickMs = tickMs
    this.#deps = deps
    this.#host = host
    this.#tickAfter(tickMs)
  }

  /** Something happened here: the next tick comes soon. */
  stir(): void {
    if (!this.#isResting || this.#isStopped) return
    this.#cancel()
    this.#tickAfter(this.#tickMs)
  }

  stop(): void {
    this.#isStopped = true
    this.#cancel()
  }

  #tickAfter(delayMs: number): void {
    this.#isResting = delayMs > this.#tickMs
    this.#cancel = this.#deps.timers.after(delayMs, () => {
      // What happens during a tick does not ask for another one: that comes anyway.
      this.#isResting = false
      const nowMs = this.#deps.clock.monotonicMs()
      this.#host.tick(nowMs)
      if (!this.#isStopped) this.#tickAfter(Math.max(this.#tickMs, this.#host.restMs(nowMs)))
    })
  }
}
