/** The time limit of a long computation on the main thread, which must leave the node time to serve requests. */
import { type Clock, sleep, type Timers, withTimeout } from '@base-kv/base'

/** The pause after a step, as a share of its duration. */
const PAUSE_SHARE = 0.5

interface BudgetDeps {
  readonly clock: Clock
  readonly timers: Timers
}

export class TimeBudget {
  readonly #deps: BudgetDeps
  readonly #deadlineMs: number
  #resumedMs: number
  #hasTimedOut = false

  constructor(limitMs: number, deps: BudgetDeps) {
    this.#deps = deps
    this.#resumedMs = deps.clock.monotonicMs()
    this.#deadlineMs = this.#resumedMs + limitMs
  }

  get isSpent(): boolean {
    return this.#hasTimedOut || this.#leftMs() <= 0
  }

  /** Yields to the event loop. Call it between steps. */
  async pause(): Promise<void> {
    const { clock, timers } = this.#deps
    const pauseMs = Math.min(PAUSE_SHARE * (clock.monotonicMs() - this.#resumedMs), this.#leftMs())
    await sleep(timers, Math.max(0, Math.floor(pauseMs)))
    this.#resumedMs = clock.monotonicMs()
  }

  /** Waits for work on another thread, but only until the budget is spent. */
  async waitFor(work: Promise<void>): Promise<void> {
    const { clock, timers } = this.#deps
    const done = work.then(() => true)
    if (!(await withTimeout(timers, Math.max(0, this.#leftMs()), done))) this.#hasTimedOut = true
    this.#resumedMs = clock.monotonicMs()
  }

  #leftMs(): number {
    return this.#deadlineMs - this.#deps.clock.monotonicMs()
  }
}
