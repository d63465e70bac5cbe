/** A clock and timers that advance only when the test says so. */
import type { Clock, Timers } from '@base-kv/base/internal'

interface Timer {
  readonly atMs: number
  run: (() => void) | null
}

export class VirtualTime implements Clock, Timers {
  #nowMs: number
  /** Sorted with the next timer last. Simultaneous timers fire in the order in which they were set. */
  readonly #pending: Timer[] = []

  constructor(nowMs = 1_000) {
    this.#nowMs = nowMs
  }

  monotonicMs(): number {
    return this.#nowMs
  }

  wallMs(): number {
    return this.#nowMs
  }

  after(delayMs: number, run: () => void): () => void {
    const timer: Timer = { atMs: this.#nowMs + delayMs, run }
    let low = 0
    let high = this.#pending.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((this.#pending[middle] as Timer).atMs > timer.atMs) low = middle + 1
      else high = middle
    }
    this.#pending.splice(low, 0, timer)
    return () => {
      timer.run = null
    }
  }

  advance(ms: number): void {
    const untilMs = this.#nowMs + ms
    for (let next = this.#pending.at(-1); next !== undefined && next.atMs <= untilMs; next = this.#pending.at(-1)) {
      this.#pending.pop()
      this.#nowMs = Math.max(this.#nowMs, next.atMs)
      next.run?.()
    }
    this.#nowMs = untilMs
  }
}
