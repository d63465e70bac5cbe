/** Named timers without a limit on their delay. They do not keep the process alive. */

/** The longest delay that a timer of Node.js takes. */
const TIMER_MAX_MS = 2 ** 31 - 1

export class LongTimers {
  readonly #timers = new Map<string, NodeJS.Timeout>()

  has(name: string): boolean {
    return this.#timers.has(name)
  }

  /** Replaces the timer of that name. */
  start(name: string, delayMs: number, run: () => void): void {
    const due = (): void => {
      this.#timers.delete(name)
      if (delayMs > TIMER_MAX_MS) this.start(name, delayMs - TIMER_MAX_MS, run)
      else run()
    }
    this.cancel(name)
    this.#timers.set(name, setTimeout(due, Math.min(delayMs, TIMER_MAX_MS)).unref())
  }

  cancel(name: string): void {
    clearTimeout(this.#timers.get(name))
    this.#timers.delete(name)
  }

  cancelAll(): void {
    for (const name of this.#timers.keys()) this.cancel(name)
  }
}
