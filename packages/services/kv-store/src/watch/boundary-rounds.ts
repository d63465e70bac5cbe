/**
 * Finds the transaction boundaries of one watch. A round sends a fence to each range, and ends when the watch has
 * delivered the events that the fences found: every transaction that committed before the round is then complete.
 */
import { type Clock, KvError, sleep, type Timers, toKvError } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import { keyBytes } from '@base-kv/storage'
import { clip, type Mark, markToWire, type Span, toBoundary, toKey, toMark, toSpan } from '../spans.ts'
import type { Cursor } from './cursor.ts'
import { type RangeCalls, RETRY_PAUSE_MS, retryable } from './range-calls.ts'
import { type KeyRevision, Undecided, type UndecidedBudget } from './undecided.ts'

export interface BoundaryRoundsDeps {
  readonly ranges: RangeCalls
  readonly budget: UndecidedBudget
  readonly clock: Clock
  readonly timers: Timers
  /** What the watch has delivered so far. */
  readonly progress: Cursor
  onBoundary(boundary: v1.WatchBoundary.$Properties): void
  /** `interruption` may have changed. */
  onInterruption(): void
  onError(error: KvError): void
}

const INTERVAL_MIN_MS = 25
const INTERVAL_PER_RANGE_MS = 2
/** Longer than a transaction waits for a lock, or the janitor takes to resolve an intent. */
const STALLED_AFTER_MS = 5_000
const STALLED = 'the watch cannot find a transaction boundary: a range or the outcome of a transaction is unavailable'
/** A larger boundary is skipped, because its page could exceed a client's message limit. */
const PENDING_BYTES_MAX = 3 * 1024 * 1024

export class BoundaryRounds {
  readonly #watched: Span
  readonly #deps: BoundaryRoundsDeps
  readonly #undecided: Undecided
  #isStalled = false
  #cancelStallTimer = (): void => {}
  #state: 'catching up' | 'idle' | 'running' | 'closed' = 'catching up'
  #nextRoundMs = 0
  #onDelivery: (() => void) | null = null

  constructor(watched: Span, deps: BoundaryRoundsDeps) {
    this.#watched = watched
    this.#deps = deps
    this.#undecided = new Undecided(deps.budget)
  }

  get interruption(): string | null {
    return this.#isStalled ? STALLED : null
  }

  /** The watch has caught up. */
  start(): void {
    if (this.#state === 'catching up') this.#run()
  }

  /** Call it whenever the watch's marks have advanced. */
  delivered(events: readonly v1.WatchEvent.$Properties[]): void {
    this.#undecided.add(events.map(({ key, revision }) => ({ key: toKey(key), revision: revision ?? 0 })))
    this.#onDelivery?.()
    if (this.#state === 'idle' && this.#undecided.needsRound) this.#run()
  }

  close(): void {
    this.#state = 'closed'
    this.#cancelStallTimer()
    this.#undecided.close()
    this.#onDelivery?.()
  }

  get #isClosed(): boolean {
    return this.#state === 'closed'
  }

  #run(): void {
    this.#state = 'running'
    this.#rounds().catch((thrown: unknown) => this.#deps.onError(toKvError(thrown)))
  }

  async #rounds(): Promise<void> {
    const { clock, timers } = this.#deps
    while (this.#undecided.needsRound) {
      await sleep(timers, Math.max(0, this.#nextRoundMs - clock.monotonicMs()))
      if (!this.#isClosed) await this.#round()
      if (this.#isClosed) return
    }
    this.#state = 'idle'
  }

  async #round(): Promise<void> {
    const { ranges, clock, timers } = this.#deps
    const parts = ranges.divide(this.#watched)
    const intervalMs = Math.max(INTERVAL_MIN_MS, parts.length * INTERVAL_PER_RANGE_MS)
    // On a grid, so that the watches of one span share their fences.
    this.#nextRoundMs = (Math.floor(clock.monotonicMs() / intervalMs) + 1) * intervalMs
    this.#undecided.beginRound()
    this.#cancelStallTimer = timers.after(STALLED_AFTER_MS, () => this.#setStalled(true))
    const targets = await Promise.all(parts.map((part) => this.#fence(part)))
    this.#cancelStallTimer()
    this.#setStalled(false)
    for (const target of targets.flat())
      while (!this.#isClosed && !this.#hasDelivered(target))
        await new Promise<void>((resolve) => (this.#onDelivery = resolve))
    const pending = this.#undecided.endRound()
    if (pending && wireBytes(pending) <= PENDING_BYTES_MAX)
      this.#deps.onBoundary({ pending: pending.map(({ key, revision }) => ({ key: keyBytes(key), revision })) })
  }

  #hasDelivered(target: Mark): boolean {
    return clip(this.#deps.progress.marks, target).every(({ counter }) => counter >= target.counter)
  }

  /**
   * Retries until the watch closes. `part` is one range, unless that has split.
   * @returns the marks to reach
   */
  async #fence(part: Span): Promise<Mark[]> {
    const { ranges, progress, timers } = this.#deps
    const targets: Mark[] = []
    for (let { start } = part; start < part.end && !this.#isClosed;) {
      const marks = clip(progress.marks, { start, end: part.end }).map(markToWire)
      const request = { watched: toBoundary(this.#watched), marks, epoch: progress.epoch }
      const reply = await ranges.fence(start, request).catch(retryableFence)
      if (reply instanceof Error || !reply.complete) await sleep(timers, RETRY_PAUSE_MS)
      else {
        targets.push(...reply.undelivered.map(toMark))
        start = toSpan(reply.boundary).end
      }
    }
    return targets
  }

  #setStalled(isStalled: boolean): void {
    if (isStalled === this.#isStalled || this.#isClosed) return
    this.#isStalled = isStalled
    this.#deps.onInterruption()
  }
}

/** The watch may have advanced while its fence waited. Only its polls can tell that it has lost history. */
const retryableFence = (thrown: unknown): KvError =>
  thrown instanceof KvError && thrown.code === 'HistoryLost' ? thrown : retryable(thrown)

const wireBytes = (pending: readonly KeyRevision[]): number =>
  pending.reduce((sum, { key }) => sum + 20 + key.length, 0)
