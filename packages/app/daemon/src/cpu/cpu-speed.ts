/**
 * Measures how fast this machine's processor is, so that the balancers can give faster nodes more load. The probe parses JSON:
 * that is native code, whose speed does not depend on how far the JIT compiler has got. The best recent time counts, because
 * load can only make the probe slower.
 */
import type { Clock, Timers } from '@base-kv/base'

const SAMPLE_MS = 5_000
/** Ten minutes. */
const SAMPLES_MAX = 120
const SAMPLES_MIN = 6
const RUNS = 3
/** About 0.1 ms of work. */
const DOCUMENT = JSON.stringify(
  Array.from({ length: 400 }, (_, id) => ({ id, name: `the name of item ${id}`, in: [id] })),
)

export class CpuSpeed {
  readonly #deps: { readonly clock: Clock; readonly timers: Timers }
  #samplesMs: readonly number[] = []
  #cancel: () => void

  constructor(deps: { readonly clock: Clock; readonly timers: Timers }) {
    this.#deps = deps
    this.#cancel = deps.timers.after(SAMPLE_MS, () => this.#sample())
  }

  /** Probes per second; undefined during the first half minute. */
  get speed(): number | undefined {
    if (this.#samplesMs.length < SAMPLES_MIN) return undefined
    return Math.round(1_000 / Math.min(...this.#samplesMs))
  }

  close(): void {
    this.#cancel()
  }

  #sample(): void {
    const { clock, timers } = this.#deps
    let bestMs = Number.POSITIVE_INFINITY
    for (let run = 0; run < RUNS; run++) {
      const startMs = clock.monotonicMs()
      JSON.parse(DOCUMENT)
      bestMs = Math.min(bestMs, clock.monotonicMs() - startMs)
    }
    // The clock is too coarse for the probe.
    if (bestMs === 0) return
    this.#samplesMs = [...this.#samplesMs, bestMs].slice(-SAMPLES_MAX)
    this.#cancel = timers.after(SAMPLE_MS, () => this.#sample())
  }
}
