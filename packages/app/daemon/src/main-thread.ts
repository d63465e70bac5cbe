/**
 * Samples event-loop utilization. Everything except disk I/O runs on the main thread, so a node is saturated when that
 * thread is, regardless of its number of cores.
 */
import { performance } from 'node:perf_hooks'
import type { Timers } from '@base-kv/base/internal'

const SAMPLE_MS = 5_000

export class MainThread {
  readonly #timers: Timers
  #before = performance.eventLoopUtilization()
  #cancel: (() => void) | null = null
  /** 0 to 1, over the last five seconds, rounded. */
  share = 0

  constructor(timers: Timers) {
    this.#timers = timers
    this.#scheduleSample()
  }

  close(): void {
    this.#cancel?.()
  }

  #scheduleSample(): void {
    this.#cancel = this.#timers.after(SAMPLE_MS, () => {
      const now = performance.eventLoopUtilization()
      const { utilization } = performance.eventLoopUtilization(now, this.#before)
      this.#before = now
      this.share = Math.round(utilization * 100) / 100
      this.#scheduleSample()
    })
  }
}
