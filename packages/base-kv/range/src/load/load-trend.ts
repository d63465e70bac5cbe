/** Turns the access counts of consecutive load windows into rates that balancers can act on. */
import { HINT_WINDOW_MS } from '@base-kv/landscape'

const WINDOW_SECONDS = HINT_WINDOW_MS / 1_000
/** Load still counts as sustained with this many quiet seconds in two windows. */
const QUIET_SECONDS_MAX = 2
/** Weight of the newest window in the smoothed rate. */
const SMOOTHING = 0.5

export class LoadTrend {
  /** Accesses in each second of the current and the previous window. Quiet seconds are holes. */
  #current: number[] = []
  #previous: number[] = []
  #accesses = 0
  #windows = 0
  #rate = 0
  #sinceMs = Number.NEGATIVE_INFINITY

  /** @param sinceMs when measuring starts, if that is in the middle of a window */
  reset(sinceMs = Number.NEGATIVE_INFINITY): void {
    this.#current.length = 0
    this.#previous.length = 0
    this.#accesses = 0
    this.#windows = 0
    this.#sinceMs = sinceMs
  }

  /** Continues the sum of these shares of other trends, which may include this one. All must be at the same second. */
  continueFrom(parts: readonly (readonly [trend: LoadTrend, share: number])[]): void {
    const sum = (of: (trend: LoadTrend) => number | undefined): number =>
      parts.reduce((total, [trend, share]) => total + share * (of(trend) ?? 0), 0)
    const seconds = (of: (trend: LoadTrend) => number[]): number[] =>
      Array.from({ length: WINDOW_SECONDS }, (_, second) => sum((trend) => of(trend)[second]))
    this.#current = seconds((trend) => trend.#current)
    this.#previous = seconds((trend) => trend.#previous)
    this.#accesses = sum((trend) => trend.#accesses)
    this.#rate = sum((trend) => (trend.#windows > 0 ? trend.#rate : 0))
    this.#windows = Math.max(...parts.map(([trend]) => trend.#windows))
    this.#sinceMs = Math.min(...parts.map(([trend]) => trend.#sinceMs))
  }

  /** @param accesses the total of the current window so far */
  endSecond(second: number, accesses: number): void {
    this.#current[second % WINDOW_SECONDS] = accesses - this.#accesses
    this.#accesses = accesses
  }

  endWindow(window: number): { readonly rate: number; readonly sustainedRate: number } {
    const measuredMs = Math.max(1_000, Math.min(HINT_WINDOW_MS, (window + 1) * HINT_WINDOW_MS - this.#sinceMs))
    const rate = (1_000 * this.#accesses) / measuredMs
    // Load usually starts in the middle of its first window, so the second window replaces that rate.
    this.#rate = ++this.#windows <= 2 ? rate : SMOOTHING * rate + (1 - SMOOTHING) * this.#rate
    const seconds = [this.#previous, this.#current]
      .flatMap((counts) => Array.from({ length: WINDOW_SECONDS }, (_, second) => counts[second] ?? 0))
      .sort((a, b) => a - b)
    this.#previous = this.#current
    this.#current = []
    this.#accesses = 0
    return { rate: this.#rate, sustainedRate: seconds[QUIET_SECONDS_MAX] ?? 0 }
  }
}
