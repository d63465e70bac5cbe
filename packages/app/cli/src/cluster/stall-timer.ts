/**
 * A timeout for work of unknown length: it expires only after a period without progress. Long waits print their
 * progress. Time during which this process was suspended (Ctrl-Z, system sleep) does not count, since it saw no
 * progress then.
 */
import { PauseDetector } from '@base-kv/base/internal'

export const STALL_TIMEOUT_MS = 30_000
/** Delay before the first progress message, and between messages. */
const REPORT_EVERY_MS = 3_000
/** A longer interval between polls means that this process was suspended. */
const POLL_GAP_MS_MAX = 15_000

export class StallTimer {
  readonly #say: (text: string) => void
  readonly #nowMs: () => number
  readonly #pauses = new PauseDetector(POLL_GAP_MS_MAX)
  #furthest = 0
  /** Time since the last progress. */
  #waitedMs = 0
  #reportedMs: number
  #reported = ''

  constructor(say: (text: string) => void, nowMs = () => performance.now()) {
    this.#say = say
    this.#nowMs = nowMs
    this.#pauses.restart(nowMs())
    this.#reportedMs = nowMs()
  }

  /** Call it before each poll. */
  isOver(): boolean {
    // A pause still counts in part, so that polls which are always this slow end too.
    this.#waitedMs += this.#pauses.elapsedMs(this.#nowMs()) ?? POLL_GAP_MS_MAX
    return this.#waitedMs > STALL_TIMEOUT_MS
  }

  /** Records progress: `done` units of work, described by `text`. */
  reached(done: number, text: string): void {
    if (done > this.#furthest) {
      this.#furthest = done
      this.#waitedMs = 0
    }
    this.#report(text)
  }

  /** Records that the work goes on, although it has nothing to count. */
  continues(text: string): void {
    this.#waitedMs = 0
    this.#report(text)
  }

  #report(text: string): void {
    const nowMs = this.#nowMs()
    if (text === this.#reported || nowMs - this.#reportedMs < REPORT_EVERY_MS) return
    this.#reported = text
    this.#reportedMs = nowMs
    this.#say(`${text} …\n`)
  }
}
