/**
 * Ticks the awake replicas. A hibernating replica gets no ticks until its next Ready cycle.
 *
 * A slow periodic scan covers two cases that no event reports: a reachable member that lagged when the group began to
 * hibernate, and a leader whose hibernation message arrived after its node was reported lost.
 */
import type { StoreId } from '@base-kv/base'
import type { Range } from '@base-kv/range'
import { ElectionThrottle } from './election-throttle.ts'

/** Interval between scans of the hibernating replicas, in election timeouts. */
const SCAN_ELECTION_TIMEOUTS = 20
/**
 * With more awake replicas than this, as after a restart, they are ticked in rotation: each on every fourth tick, and
 * at least twice per election timeout.
 */
const TICKED_MAX = 1_000
const PARTS_MAX = 4

export interface HibernationOptions {
  readonly store: StoreId
  readonly electionTimeoutMs: number
  /** The store's tick interval. */
  readonly tickMs: number
  /** The other stores of the service that this one is connected with. */
  reachable(): Iterable<StoreId>
  /** Runs after the event loop has read the messages that have arrived, unless the store has closed. */
  soon(run: () => void): void
}

export class Hibernation {
  readonly #scanIntervalMs: number
  readonly #parts: number
  readonly #reachable: () => Iterable<StoreId>
  readonly #soon: (run: () => void) => void
  readonly #ticking = new Set<Range>()
  readonly #elections: ElectionThrottle
  /** When the hibernating replicas are scanned next. */
  nextScanMs = Number.NEGATIVE_INFINITY

  constructor({ store, electionTimeoutMs, tickMs, reachable, soon }: HibernationOptions) {
    this.#soon = soon
    this.#reachable = reachable
    this.#parts = Math.min(PARTS_MAX, Math.max(1, Math.floor(electionTimeoutMs / 2 / tickMs)))
    this.#scanIntervalMs = SCAN_ELECTION_TIMEOUTS * electionTimeoutMs
    this.#elections = new ElectionThrottle(store)
  }

  /** The replicas that receive ticks. */
  get awake(): Iterable<Range> {
    return this.#ticking
  }

  get awakeCount(): number {
    return this.#ticking.size
  }

  /** Resumes ticks for a replica that has run a Ready cycle. */
  markActive(range: Range): void {
    this.#ticking.add(range)
  }

  remove(range: Range): void {
    this.#ticking.delete(range)
    this.#elections.remove(range)
  }

  /** Starts the due elections of these replicas without waiting for the next tick, as far as the throttle allows. */
  startElections(nowMs: number, ranges: readonly Range[]): void {
    for (const range of ranges) this.#elections.addIfDue(range)
    this.#elections.endRound(nowMs)
  }

  tick(nowMs: number, all: Iterable<Range>): void {
    const { size } = this.#ticking
    let left = Math.min(size, Math.max(TICKED_MAX, Math.ceil(size / this.#parts)))
    for (const range of this.#ticking) {
      if (left-- === 0) break
      const { isHibernating } = range.driver
      if (isHibernating || size > TICKED_MAX) this.#ticking.delete(range)
      if (isHibernating) continue
      // Re-adding moves the replica to the end of the rotation.
      this.#ticking.add(range)
      this.#elections.tick(range)
    }
    // After a stall of the event loop, timers run first, and the leaders' heartbeats are still unread.
    if (this.#elections.hasWaiting) this.#soon(() => this.#elections.endRound(nowMs))
    if (nowMs < this.nextScanMs) return
    this.nextScanMs = nowMs + this.#scanIntervalMs
    const reachable = new Set(this.#reachable())
    for (const range of all) if (!this.#ticking.has(range)) range.driver.wakeIfNeeded(reachable)
  }
}
