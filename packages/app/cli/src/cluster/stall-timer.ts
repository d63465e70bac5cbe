/**
 * The timeout of the commands that wait for local processes. Long waits print their progress. Time during which this process
 * was suspended (Ctrl-Z, system sleep) does not count, since it saw no progress then.
 */
import { ProgressTimer } from '@base-kv/base'

export const STALL_TIMEOUT_MS = 30_000
/** Delay before the first progress message, and between messages. */
const REPORT_EVERY_MS = 3_000
/** A longer interval between polls means that this process was suspended. */
const POLL_GAP_MS_MAX = 15_000

export class StallTimer {
  readonly #say: (text: string) => void
  readonly #nowMs: () => number
  readonly #timer: ProgressTimer
  #reportedMs: number
  #reported = ''

  constructor(say: (text: string) => void, nowMs = () => performance.now()) {
    this.#say = say
    this.#nowMs = nowMs
    this.#timer = new ProgressTimer({ timeoutMs: STALL_TIMEOUT_MS, gapMsMax: POLL_GAP_MS_MAX }, nowMs)
    this.#timer.reached(0)
    this.#reportedMs = nowMs()
  }

  /** Call it before each poll. */
  isOver(): boolean {
    return this.#timer.isOver()
  }

  /** Records progress: `done` units of work, described by `text`. */
  reached(done: number, text: string): void {
    this.#timer.reached(done)
    this.#report(text)
  }

  /** Records that the work goes on, although it has nothing to count. */
  continues(text: string): void {
    this.#timer.advanced()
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
