/**
 * Measures how long work on this node waits for the CPU or the disk. Balancers compare the nodes' delays to find a slow
 * one. Time that the main thread spends working does not count: that is load, and would follow the leaders elsewhere. The same
 * holds for time in which the node has used up its CPU limit, unless the other nodes have clearly more.
 */
import type { Clock, Timers } from '@base-kv/base'

/** The delay is the upper quartile of this many samples, so one long pause does not raise it. */
const SAMPLES = 24
/** The peak is reported for this many samples (about 30 s), so a node must stay fast to get leaders back. */
const PEAK_SAMPLES = 120
const INTERVAL_MIN_MS = 100
const INTERVAL_SPREAD_MS = 300
/** Steps the interval irregularly, so that samples cannot fall into step with periodic pauses. */
const GOLDEN_RATIO = 0.618_033_988_75
/** Rounding keeps an idle node's delay constant, so that it is not gossiped again. */
const RESOLUTION_MS = 5
/** A limit is clearly lower below this share of the other nodes' median, or of the cores that a node can use. */
const SMALLER_SHARE = 0.7
const CORES_USED_MAX = 2

export interface NodeDelayDeps {
  readonly clock: Clock
  readonly timers: Timers
  /** CPU time of the main thread. */
  cpuMs(): number
  /** CPU time of all threads. */
  processCpuMs(): number
  /** The CPU limits of this node and of the others, in cores; Infinity for a node without one. */
  limits(): { readonly own: number; readonly others: readonly number[] }
  /** When the oldest disk sync in flight began; Infinity if there is none. */
  syncSinceMs(): number
}

export class NodeDelay {
  readonly #deps: NodeDelayDeps
  readonly #samples = new Float64Array(SAMPLES)
  readonly #quartiles = new Float64Array(PEAK_SAMPLES)
  #count = 0
  #cancel: () => void

  constructor(deps: NodeDelayDeps) {
    this.#deps = deps
    this.#cancel = this.#schedule()
  }

  get delayMs(): number {
    return RESOLUTION_MS * Math.round(Math.max(...this.#quartiles) / RESOLUTION_MS)
  }

  close(): void {
    this.#cancel()
  }

  /** The node's CPU limit; Infinity if it is so low that leaders would be better off elsewhere. */
  #usualLimit(): number {
    const { own, others } = this.#deps.limits()
    const median = others.toSorted((a, b) => a - b)[(others.length - 1) >> 1] ?? own
    return own >= SMALLER_SHARE * Math.min(CORES_USED_MAX, median) ? own : Number.POSITIVE_INFINITY
  }

  #schedule(): () => void {
    const deps = this.#deps
    const intervalMs = INTERVAL_MIN_MS + Math.round(INTERVAL_SPREAD_MS * ((this.#count * GOLDEN_RATIO) % 1))
    const startMs = deps.clock.monotonicMs()
    const startCpuMs = deps.cpuMs()
    const startProcessMs = deps.processCpuMs()
    return deps.timers.after(intervalMs, () => {
      const nowMs = deps.clock.monotonicMs()
      const waitedMs = nowMs - Math.min(startMs + intervalMs, deps.syncSinceMs())
      const workedMs = Math.max(deps.cpuMs() - startCpuMs, (deps.processCpuMs() - startProcessMs) / this.#usualLimit())
      const idleShare = Math.max(0, 1 - workedMs / Math.max(1, nowMs - startMs))
      // Squared, because a busy thread also spends longer in the run queue than an idle one on the same machine.
      this.#samples[this.#count % SAMPLES] = Math.max(0, waitedMs * idleShare ** 2)
      this.#quartiles[this.#count++ % PEAK_SAMPLES] = this.#samples.toSorted()[0.75 * SAMPLES - 1] ?? 0
      this.#cancel = this.#schedule()
    })
  }
}
