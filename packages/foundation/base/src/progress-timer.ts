import { PauseDetector } from './pause-detector.ts'

/** A copy starts again when its sender changes or fails. One that keeps starting again makes no progress. */
const RESTARTS_MAX = 3

export interface ProgressTimerOptions {
  readonly timeoutMs: number
  /** Whether the timeout counts from the start regardless of progress, as one that the user has given does. */
  readonly isFixed?: boolean | undefined
  /**
   * A longer gap between two uses of the timer means that this process was suspended. It counts as this long, so that
   * polls which are always that slow end too. Default: all time counts.
   */
  readonly gapMsMax?: number
}

/** A timeout for work of unknown length, which expires after a period without progress. Its owner polls the work. */
export class ProgressTimer {
  readonly #options: ProgressTimerOptions
  readonly #nowMs: () => number
  readonly #pauses: PauseDetector
  #sinceMs: number
  #furthest = -Infinity
  /** For each copy, the bytes at its last progress, and how often it has started again. */
  readonly #copies = new Map<string, { readonly bytes: number; readonly restarts: number }>()

  constructor(options: ProgressTimerOptions, nowMs: () => number) {
    this.#options = options
    this.#nowMs = nowMs
    this.#sinceMs = nowMs()
    this.#pauses = new PauseDetector(options.gapMsMax ?? Infinity)
    this.#pauses.restart(this.#sinceMs)
  }

  /** The time from which the timeout counts. */
  get sinceMs(): number {
    return this.#sinceMs
  }

  /** Negative once the timer has expired. */
  leftMs(): number {
    const { timeoutMs, gapMsMax = Infinity } = this.#options
    const nowMs = this.#nowMs()
    const gapMs = this.#pauses.sinceCallMs(nowMs)
    if (this.#pauses.wasPaused(nowMs)) this.#sinceMs += gapMs - gapMsMax
    return this.#sinceMs + timeoutMs - nowMs
  }

  isOver(): boolean {
    return this.leftMs() < 0
  }

  /** Restarts the timeout. */
  advanced(): void {
    if (this.#options.isFixed) return
    this.#sinceMs = this.#nowMs()
    this.#pauses.restart(this.#sinceMs)
  }

  /** Restarts the timeout if `done` is higher than ever before. For work that counts down, pass the negated rest. */
  reached(done: number): void {
    if (done > this.#furthest) this.advanced()
    this.#furthest = Math.max(done, this.#furthest)
  }

  /** Restarts the timeout if one of these copies, verifications or compactions has advanced. */
  observe(work: readonly { readonly id: string; readonly bytes: number }[]): void {
    for (const { id, bytes } of work) if (this.#hasAdvanced(id, bytes)) this.advanced()
  }

  /** After its last permitted restart, a copy advances only when it gets further than that attempt did. */
  #hasAdvanced(id: string, bytes: number): boolean {
    const last = this.#copies.get(id) ?? { bytes: 0, restarts: 0 }
    const restarts = last.restarts + Number(bytes < last.bytes)
    if (bytes === last.bytes || restarts > RESTARTS_MAX) return false
    this.#copies.set(id, { bytes, restarts })
    return true
  }
}
