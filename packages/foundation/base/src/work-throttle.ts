/** The longest pause that a single slow run can cause. */
const FIRST_PAUSE_MAX_MS = 5_000

/**
 * Bounds the share of time that a recurring task takes, by pausing for a multiple of each run's duration.
 *
 * A duration includes any time for which the process was suspended, and a multiple of that would stop the task long
 * after the process has resumed. So a pause exceeds five seconds only by doubling the previous one: a task that stays
 * slow still reaches its full pause.
 */
export class WorkThrottle {
  readonly #factor: number
  readonly #minMs: number
  #pauseMs = 0

  constructor({ factor, minMs = 0 }: { readonly factor: number; readonly minMs?: number }) {
    this.#factor = factor
    this.#minMs = minMs
  }

  /**
   * Records a run.
   * @returns the pause before the next one
   */
  pauseAfter(workMs: number): number {
    const maxMs = Math.max(FIRST_PAUSE_MAX_MS, 2 * this.#pauseMs)
    this.#pauseMs = Math.max(this.#minMs, Math.min(this.#factor * workMs, maxMs))
    return this.#pauseMs
  }
}
