/** Registers the feed of one watch in its ranges and keeps it refreshed. No range waits for another. */
import { type Clock, sleep, type Timers } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import { retryLater } from '../caller.ts'
import { clip, type Mark, type Span, toBoundary } from '../spans.ts'
import { interrupted, type RangeCalls, RETRY_PAUSE_MS, RETRY_TIMEOUT_MS, retryable } from './range-calls.ts'

export interface RegistrationOptions {
  readonly watched: Span
  readonly keepMs: number
  readonly holder: string
}

export interface RegistrationDeps {
  readonly ranges: RangeCalls
  readonly clock: Clock
  readonly timers: Timers
}

const REFRESH_INTERVAL_MAX_MS = 300_000
const REFRESH_RETRY_MS = 1_000

export class Registration {
  readonly #watched: Span
  readonly #feed: v1.WatchFeed.$Properties
  readonly #intervalMs: number
  readonly #deps: RegistrationDeps
  /** The first keys of the parts whose refresh is in progress. */
  readonly #refreshing = new Set<string>()
  #cancelRefresh: (() => void) | null = null
  #isClosed = false

  constructor({ watched, keepMs, holder }: RegistrationOptions, deps: RegistrationDeps) {
    this.#watched = watched
    this.#feed = { watched: toBoundary(watched), keepMs, holder }
    this.#intervalMs = Math.min(keepMs / 3, REFRESH_INTERVAL_MAX_MS)
    this.#deps = deps
  }

  /**
   * For a new watch.
   * @returns the ranges' counters
   * @throws KvError
   */
  async register(): Promise<Mark[]> {
    const parts = this.#deps.ranges.divide(this.#watched)
    const marks = await Promise.all(parts.map((part) => this.#registerPart(part, true)))
    this.#refreshIn(this.#intervalMs)
    return marks.flat()
  }

  /** For a resumed watch. Does nothing if the feed is already being refreshed. */
  resume(): void {
    if (!this.#cancelRefresh) this.#refreshIn(0)
  }

  close(): void {
    this.#isClosed = true
    this.#cancelRefresh?.()
  }

  #refreshIn(delayMs: number): void {
    if (this.#isClosed) return
    this.#cancelRefresh = this.#deps.timers.after(delayMs, () => {
      for (const part of this.#deps.ranges.divide(this.#watched)) this.#refresh(part)
      this.#refreshIn(this.#intervalMs)
    })
  }

  #refresh(part: Span): void {
    if (this.#refreshing.has(part.start)) return
    this.#refreshing.add(part.start)
    void this.#registerPart(part, false)
      .catch(retryLater)
      .finally(() => this.#refreshing.delete(part.start))
  }

  /** `part` is one range, unless that has split. */
  async #registerPart(part: Span, opens: boolean): Promise<Mark[]> {
    const [timeoutMs, pauseMs] = opens ? [RETRY_TIMEOUT_MS, RETRY_PAUSE_MS] : [this.#intervalMs, REFRESH_RETRY_MS]
    const { ranges, clock, timers } = this.#deps
    const marks: Mark[] = []
    let giveUpMs: number | undefined
    for (let { start } = part; start < part.end && !this.#isClosed;) {
      try {
        const mark = await ranges.register(start, { ...this.#feed, opens })
        marks.push(...clip([mark], { start, end: part.end }))
        start = mark.end
      } catch (thrown) {
        const error = retryable(thrown)
        if (error.reason === 'tooManyFeeds') throw error
        giveUpMs ??= clock.monotonicMs() + timeoutMs
        if (clock.monotonicMs() >= giveUpMs) throw interrupted(error.message)
        await sleep(timers, pauseMs)
      }
    }
    return marks
  }
}
