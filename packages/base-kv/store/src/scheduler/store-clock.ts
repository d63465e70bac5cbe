/**
 * Ticks a store every `tickMs` while any replica is awake, and otherwise only when other work is due. An idle store
 * therefore rarely wakes its process, however many ranges it has.
 */
import type { Clock, Timers } from '@base-kv/base'

export interface StoreClockHost {
  tick(nowMs: number): void
  /** Time until the next tick is needed, unless `resume` is called. 0 while a replica is awake. */
  idleMs(nowMs: number): number
}

export class StoreClock {
  readonly #tickMs: number
  readonly #deps: { readonly clock: Clock; readonly timers: Timers }
  readonly #host: StoreClockHost
  #cancel = (): void => {}
  // The next tick is further away than `tickMs`.
  #isIdle = false
  #isStopped = false

  constructor(tickMs: number, deps: { readonly clock: Clock; readonly timers: Timers }, host: StoreClockHost) {
    this.#tickMs = tickMs
    this.#deps = deps
    this.#host = host
    this.#tickAfter(tickMs)
  }

  /** Returns to regular ticks after activity. */
  resume(): void {
    if (!this.#isIdle || this.#isStopped) return
    this.#cancel()
    this.#tickAfter(this.#tickMs)
  }

  stop(): void {
    this.#isStopped = true
    this.#cancel()
  }

  #tickAfter(delayMs: number): void {
    this.#isIdle = delayMs > this.#tickMs
    this.#cancel = this.#deps.timers.after(delayMs, () => {
      // Makes `resume` a no-op during the tick, which schedules the next one itself.
      this.#isIdle = false
      const nowMs = this.#deps.clock.monotonicMs()
      this.#host.tick(nowMs)
      if (!this.#isStopped) this.#tickAfter(Math.max(this.#tickMs, this.#host.idleMs(nowMs)))
    })
  }
}
