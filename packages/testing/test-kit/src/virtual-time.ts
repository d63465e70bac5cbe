/** A clock and timers that advance only when the test says so. */
import type { Clock, Timers } from '@base-kv/base'
import { EventHeap } from './event-heap.ts'

export class VirtualTime implements Clock, Timers {
  readonly #heap = new EventHeap()
  /** Kept apart from the heap's time, which an overdue timer sets back. */
  #nowMs: number

  constructor(nowMs = 1_000) {
    this.#heap.now = this.#nowMs = nowMs
  }

  monotonicMs(): number {
    return this.#nowMs
  }

  wallMs(): number {
    return this.#nowMs
  }

  /** Simultaneous timers fire in the order in which they were set. */
  after(delayMs: number, run: () => void): () => void {
    const event = this.#heap.after(delayMs, () => {
      this.#heap.now = this.#nowMs = Math.max(this.#nowMs, event.at)
      run()
    })
    return () => this.#heap.cancel(event)
  }

  advance(ms: number): void {
    const untilMs = this.#nowMs + ms
    while (this.#heap.runNext(untilMs));
    this.#heap.now = this.#nowMs = untilMs
  }
}
