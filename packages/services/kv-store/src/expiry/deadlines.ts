/** The one place that decides when a TTL has ended. */
import type { Clock } from '@base-kv/base'
import type { ExpiryEntry } from '@base-kv/storage'
import type { LedRange } from '../led-range.ts'
import { MONOTONIC_TTL_MAX_MS, type QuorumClock } from './quorum-clock.ts'
import type { WriteTimes } from './write-times.ts'

/** How soon a key is examined again if its end cannot be decided yet. */
export const RECHECK_MS = 1_000

export type TimedKey = Pick<ExpiryEntry, 'key' | 'version' | 'ttlMs' | 'deadlineMs'>

export interface Verdict {
  /** How much longer the leader keeps the key before it examines it again. 0 if the key is overdue, and must be deleted. */
  readonly keepMs: number
  /** How long ago its TTL ended; 0 if it has not. */
  readonly lagMs: number
}

export interface DeadlinesDeps {
  readonly clock: Clock
  /** Estimates the voters' time without asking them. It never decides that a key has expired. */
  readonly clusterClock: Clock
}

export class Deadlines {
  readonly #deps: DeadlinesDeps

  constructor(deps: DeadlinesDeps) {
    this.#deps = deps
  }

  /** Tells when to ask the voters for the time. Either clock may be wrong, so the later one counts. */
  get likelyWallMs(): number {
    return Math.max(this.#deps.clock.wallMs(), this.#deps.clusterClock.wallMs())
  }

  /** The time until `judge` should be asked. It sends no message. */
  likelyLeftMs(key: TimedKey, times: WriteTimes): number {
    return leftMs(key, times, this.#deps.clock.monotonicMs(), () => this.likelyWallMs)
  }

  /**
   * The time until a TTL ends, as reads report it.
   * @param voters the clock of the key's range
   */
  remainingMs(key: TimedKey, times: WriteTimes, voters: QuorumClock | undefined): number {
    const { clock, clusterClock } = this.#deps
    const passedMs = (): number => (voters?.now() ?? voters?.extrapolate())?.passedMs ?? clusterClock.wallMs()
    return leftMs(key, times, clock.monotonicMs(), passedMs)
  }

  judge(key: TimedKey, { replica, clock, grace }: LedRange): Verdict {
    const nowMs = this.#deps.clock.monotonicMs()
    const passedMs = (): number => clock.now()?.passedMs ?? key.deadlineMs - RECHECK_MS
    const left = leftMs(key, replica.ages.times, nowMs, passedMs)
    if (left > 0) return { keepMs: left, lagMs: 0 }
    return { keepMs: Math.max(0, Math.min(grace.leftMs(nowMs + left, key.ttlMs), RECHECK_MS)), lagMs: -left }
  }

  /** Tells later whether a key had been overdue at this moment for so long that no renewal was on its way. */
  overdueNow({ replica, clock, grace }: LedRange): (key: TimedKey) => boolean {
    const nowMs = this.#deps.clock.monotonicMs()
    if (grace.leftMs(nowMs, Infinity) > 0) return () => false
    const times = replica.ages.times.copy()
    const passedMs = clock.now()?.passedMs ?? 0
    return (key) => leftMs(key, times, nowMs, () => passedMs) <= -RECHECK_MS
  }
}

/** @param wallMs called only for a long TTL */
function leftMs(timed: TimedKey, times: WriteTimes, nowMs: number, wallMs: () => number): number {
  const { key, version, ttlMs, deadlineMs } = timed
  const byAgeMs = times.sinceMs(key, version, nowMs) + ttlMs - nowMs
  return ttlMs > MONOTONIC_TTL_MAX_MS ? Math.min(byAgeMs, deadlineMs - wallMs()) : byAgeMs
}
