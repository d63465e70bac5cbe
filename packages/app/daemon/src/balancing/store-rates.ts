/** The rates of a store that the balancers' estimate of its load needs, and that no single range can measure. */
import type { StoreStatistics } from '@base-kv/landscape'

const NAMES = ['calls.load', 'reads.checks'] as const

export type Rates = Pick<StoreStatistics, (typeof NAMES)[number]>

export class StoreRates {
  /**
   * Per second; absent if the total did not grow in the last interval. A rate falls gradually but rises at once, because one that
   * lags behind the load of the ranges would make a split look better than it is.
   */
  rates: Rates = {}
  #last: { readonly totals: Required<Rates>; readonly atMs: number } | null = null

  /** Call it about once per load window. */
  sample(totals: Required<Rates>, nowMs: number): void {
    const last = this.#last
    this.#last = { totals, atMs: nowMs }
    if (last === null) return
    const rates = NAMES.flatMap((name) => {
      const rate = (1_000 * (totals[name] - last.totals[name])) / (nowMs - last.atMs)
      return rate > 0 ? [[name, Math.ceil(Math.max(rate, (rate + (this.rates[name] ?? 0)) / 2))]] : []
    })
    this.rates = Object.fromEntries(rates) as Rates
  }
}
