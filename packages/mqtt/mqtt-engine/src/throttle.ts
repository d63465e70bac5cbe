/**
 * Bounds the calls that a broker makes for many sessions at once, as in a large fan-out or a storm of reconnects. Without it,
 * they would time out or be refused while they wait for each other, and each retry would add to the load.
 */
import { SlidingList } from '@base-kv/base'

const STEPS_MAX = 512
/** After this long without progress, the running steps stop counting, so that an unavailable range does not block the others. */
const STALL_MS = 1_000

export class Throttle {
  readonly #waiting = new SlidingList<() => void>()
  /** Replaced when the steps have stalled. */
  #running = { count: 0 }
  #stallTimer: NodeJS.Timeout | undefined

  /** Steps start in the order of the calls. Resolves or rejects as the step does. */
  run<Result>(step: () => Promise<Result>): Promise<Result> {
    if (this.#running.count < STEPS_MAX) return this.#start(step)
    this.#stallTimer ??= setTimeout(() => this.#stalled(), STALL_MS)
    return new Promise((resolve) => this.#waiting.push(() => resolve(this.#start(step))))
  }

  async #start<Result>(step: () => Promise<Result>): Promise<Result> {
    const running = this.#running
    running.count++
    try {
      return await step()
    } finally {
      running.count--
      if (this.#stallTimer) this.#admit()
    }
  }

  #stalled(): void {
    this.#running = { count: 0 }
    this.#admit()
  }

  #admit(): void {
    while (this.#running.count < STEPS_MAX && this.#waiting.length > 0) this.#waiting.shift()?.()
    if (this.#waiting.length > 0) return void this.#stallTimer?.refresh()
    clearTimeout(this.#stallTimer)
    this.#stallTimer = undefined
  }
}
