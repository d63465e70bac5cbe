/**
 * Batches proposals when writes are spread over many ranges. An entry has a fixed cost in messages and syncs. One busy
 * range fills its entries while the previous one is in flight, but many ranges each get only a few commands. If the
 * event loop is busy, they therefore propose in rounds, with pauses in which commands accumulate.
 *
 * A pause ends when most of the concurrent writers have sent their next command, or on a timeout.
 */
import type { Clock, Timers } from '@base-kv/base'
import type { Range } from '@base-kv/range'

/** Minimum number of ranges proposing together for a pause to pay off. */
const RANGES_MIN = 3
/** Average commands per entry above which a pause costs more than it saves. */
const ENTRY_FULL = 32
/** Share of the concurrent writers whose return ends a pause. Below 1, because some never write again. */
const RETURNED_SHARE = 0.8
/** How long a pause waits for answered writers to send their next command. */
const RETURN_TIMEOUT_MS = 16
/** Upper bound on a pause, since a range without a quorum never answers. */
const PAUSE_MAX_MS = 100
/** Event-loop utilisation above which pauses are used. */
const BUSY_SHARE = 0.35
const SAMPLE_INTERVAL_MS = 50

export interface ProposalRoundsDeps {
  readonly clock: Clock
  readonly timers: Timers
  /** Cumulative time that the event loop has been busy. */
  loopBusyMs(): number
}

/** The part of a replica that exposes its pending writes. */
export type Writing = Pick<Range, 'driver'>

export class ProposalRounds {
  readonly #deps: ProposalRoundsDeps
  /** The replicas with unanswered commands; maintained by the scheduler. */
  readonly #writing: Iterable<Writing>
  /** Cancels the timer of the current pause; null outside a pause. */
  #cancelPause: (() => void) | null = null
  /** Number of pauses so far. */
  count = 0
  /** Peak number of unanswered commands during this pause. */
  #mostWaiting = 0
  #isBusy = false
  #lastSample: { readonly atMs: number; readonly busyMs: number }

  constructor(writing: Iterable<Writing>, deps: ProposalRoundsDeps) {
    this.#writing = writing
    this.#deps = deps
    this.#lastSample = this.#now()
  }

  /** Whether ranges may propose now. */
  isOpen(): boolean {
    if (this.#cancelPause === null) return true
    const { waiting, ready } = this.#sum()
    this.#mostWaiting = Math.max(this.#mostWaiting, waiting)
    if (ready < RETURNED_SHARE * this.#mostWaiting) return false
    this.#cancelPause()
    this.#cancelPause = null
    return true
  }

  /** Reports the size of a round and may start a pause. `resume` is called if that pause ends by timeout. */
  had({ ranges, commands }: { readonly ranges: number; readonly commands: number }, resume: () => void): void {
    if (ranges < RANGES_MIN || commands >= ENTRY_FULL * ranges || this.#cancelPause !== null || !this.#loopIsBusy())
      return
    this.#mostWaiting = 0
    this.count++
    this.#pause(this.#deps.clock.monotonicMs() + PAUSE_MAX_MS, resume)
  }

  #pause(untilMs: number, resume: () => void): void {
    this.#cancelPause = this.#deps.timers.after(RETURN_TIMEOUT_MS, () => {
      const { waiting, ready } = this.#sum()
      if (waiting > ready && this.#deps.clock.monotonicMs() < untilMs) {
        this.#pause(untilMs, resume)
        return
      }
      this.#cancelPause = null
      resume()
    })
  }

  #sum(): { readonly waiting: number; readonly ready: number } {
    let waiting = 0
    let ready = 0
    for (const { driver } of this.#writing) {
      waiting += driver.writes.waiting
      ready += driver.writes.ready
    }
    return { waiting, ready }
  }

  #loopIsBusy(): boolean {
    const now = this.#now()
    const passedMs = now.atMs - this.#lastSample.atMs
    if (passedMs >= SAMPLE_INTERVAL_MS) {
      this.#isBusy = now.busyMs - this.#lastSample.busyMs >= BUSY_SHARE * passedMs
      this.#lastSample = now
    }
    return this.#isBusy
  }

  #now() {
    return { atMs: this.#deps.clock.monotonicMs(), busyMs: this.#deps.loopBusyMs() }
  }
}
