/**
 * Notices that this process was paused: stopped by a signal, suspended with its machine, or starved of CPU. It has then
 * received nothing either, so a timeout that blames a peer must not count that time. The owner calls the detector
 * regularly, and a long gap between two calls is a pause.
 */
export class PauseDetector {
  readonly #pauseMs: number
  #calledMs: number | null = null

  /** @param pauseMs the shortest gap that counts as a pause. It must be well above the interval between calls. */
  constructor(pauseMs: number) {
    this.#pauseMs = pauseMs
  }

  /** The time since the previous call, or null if the process was paused meanwhile. The first call returns 0. */
  elapsedMs(nowMs: number): number | null {
    const elapsedMs = this.sinceCallMs(nowMs)
    this.#calledMs = nowMs
    return elapsedMs < this.#pauseMs ? elapsedMs : null
  }

  /** Whether the process was paused since the previous call. */
  wasPaused(nowMs: number): boolean {
    return this.elapsedMs(nowMs) === null
  }

  /** The time since the previous call, with any pause. This does not count as a call. */
  sinceCallMs(nowMs: number): number {
    return Math.max(0, nowMs - (this.#calledMs ?? nowMs))
  }

  /** Call it when regular calls begin again after an intended break. */
  restart(nowMs: number): void {
    this.#calledMs = nowMs
  }
}
