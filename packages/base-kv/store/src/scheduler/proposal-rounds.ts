/**
 * When ranges may propose. An entry costs every member the same, however few commands ride in it, and so do the frames and
 * syncs that carry it. One busy range fills its entries by itself: what comes while one is under way rides in the next.
 * Where many are busy each of them has little. When that makes the loop busy they propose together, in rounds with pauses
 * in which commands collect. While the loop has time to spare nobody waits, and a range alone never does.
 *
 * A pause ends when most of the writers who waited at once for an answer have had it and are back with their next command:
 * then entries are as full as they get. Where writers do not come back, or not all at once, the clock ends it.
 */
import type { Clock, Timers } from '@base-kv/base'
import type { Range } from '@base-kv/range'

/** Of ranges that propose in one go: fewer have full entries, or little to do. */
const RANGES_MIN = 3
/** Commands that an entry carries at the average: with more there is little to save, and to wait for the others costs more. */
const ENTRY_FULL = 32
/** Of the commands that waited at once. All of them would be waited for in vain: some writers always stop. */
const BACK_SHARE = 0.8
/** From the last answer on: who is not back by then does not hold up the others. */
const BACK_WITHIN_MS = 16
/** However long the answers take: a range may have lost its quorum. */
const PAUSE_MAX_MS = 100
/** Share of the loop's time, between two looks. */
const BUSY_SHARE = 0.35
const LOOK_EVERY_MS = 50

export interface ProposalRoundsDeps {
  readonly clock: Clock
  readonly timers: Timers
  /** See StoreDeps. */
  loopBusyMs(): number
}

/** A range, as far as rounds look at it. */
export type Writing = Pick<Range, 'driver'>

export class ProposalRounds {
  readonly #deps: ProposalRoundsDeps
  /** All in which commands wait; kept up to date by the owner. */
  readonly #writing: Iterable<Writing>
  /** Has the clock forget the pause; null when there is none. */
  #cancelPause: (() => void) | null = null
  /** So many there were: pauses that have begun. */
  count = 0
  /** Commands that waited at once in this pause. */
  #mostWaiting = 0
  #isBusy = false
  #look: { readonly atMs: number; readonly busyMs: number }

  constructor(writing: Iterable<Writing>, deps: ProposalRoundsDeps) {
    this.#writing = writing
    this.#deps = deps
    this.#look = this.#now()
  }

  /** Whether ranges may propose now. */
  isOpen(): boolean {
    if (this.#cancelPause === null) return true
    const { waiting, ready } = this.#sum()
    this.#mostWaiting = Math.max(this.#mostWaiting, waiting)
    if (ready < BACK_SHARE * this.#mostWaiting) return false
    this.#cancelPause()
    this.#cancelPause = null
    return true
  }

  /**
   * So many ranges have proposed so many commands in one go. `goOn` is called when they may again, if a pause begins and the clock
   * ends it.
   */
  had({ ranges, commands }: { readonly ranges: number; readonly commands: number }, goOn: () => void): void {
    if (ranges < RANGES_MIN || commands >= ENTRY_FULL * ranges || this.#cancelPause !== null || !this.#loopIsBusy())
      return
    this.#mostWaiting = 0
    this.count++
    this.#pause(this.#deps.clock.monotonicMs() + PAUSE_MAX_MS, goOn)
  }

  #pause(untilMs: number, goOn: () => void): void {
    this.#cancelPause = this.#deps.timers.after(BACK_WITHIN_MS, () => {
      const { waiting, ready } = this.#sum()
      if (waiting > ready && this.#deps.clock.monotonicMs() < untilMs) {
        this.#pause(untilMs, goOn)
        return
      }
      this.#cancelPause = null
      goOn()
    })
  }

  #sum(): { readonly waiting: number; readonly ready: number } {
    let [waiting, ready] = [0, 0]
    for (const { driver } of this.#writing) {
      waiting += driver.writes.waiting
      ready += driver.writes.ready
    }
    return { waiting, ready }
  }

  #loopIsBusy(): boolean {
    const now = this.#now()
    const passedMs = now.atMs - this.#look.atMs
    if (passedMs >= LOOK_EVERY_MS) {
      this.#isBusy = now.busyMs - this.#look.busyMs >= BUSY_SHARE * passedMs
      this.#look = now
    }
    return this.#isBusy
  }

  #now() {
    return { atMs: this.#deps.clock.monotonicMs(), busyMs: this.#deps.loopBusyMs() }
  }
}
