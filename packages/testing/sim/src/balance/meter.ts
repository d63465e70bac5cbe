/** Stands in for a replica's `LoadWindow` and `CostSplit`, with rates instead of single accesses. */
import { HINT_WINDOW_MS, noLoad, type SplitHint } from '@base-kv/landscape'
import { LoadTrend } from '@base-kv/range'
import type { Service } from './cpu-model.ts'
import type { Demand, Demands, Kind } from './demand.ts'
import { keyAt, quantile } from './positions.ts'

const WINDOW_S = HINT_WINDOW_MS / 1_000
/** A range with less load takes no samples by cost. */
const SAMPLED_LOAD_MIN = 200

const encoder = new TextEncoder()
const medians = new WeakMap<Demand, number>()
const costKeys = new WeakMap<Demands, Pick<SplitHint, 'splitKey' | 'thirdKey'>>()

export class Meter {
  /** Of the last complete window; null if it had no accesses. */
  hint: SplitHint | null = null
  readonly #type: Kind
  readonly #trend = new LoadTrend()
  #accesses = 0
  #work = 0
  #requests = 0
  #error: number | null = null
  #demand: Demand | null = null
  #median: number | null = null

  constructor(type: Kind, second: number) {
    this.#type = type
    this.#trend.reset(second * 1_000)
  }

  /** @param drawError the factor by which a window's measurement is off */
  count(
    second: number,
    demand: Demand | null,
    { share, roundsPerSecond }: Pick<Service, 'share' | 'roundsPerSecond'>,
    drawError: () => number,
  ): void {
    if (demand !== null && demand.keysPerSecond > 1e-6) {
      this.#error ??= drawError()
      const accesses = share * demand.keysPerSecond * this.#error
      this.#accesses += accesses
      this.#work += share * demand.work * this.#error
      // The writes of a round share a log entry.
      this.#requests += this.#type === 'kv_io_query' ? accesses : Math.min(accesses, roundsPerSecond)
      this.#demand = demand
    }
    if (this.#accesses > 0) this.#trend.endSecond(second, this.#accesses)
    if ((second + 1) % WINDOW_S === 0) this.#endWindow(Math.floor(second / WINDOW_S))
  }

  /** After a split or merge, continues as if the range had always had its new boundary. Only the keys are unknown. */
  inherit(second: number, demand: Demand, service: Pick<Service, 'share' | 'roundsPerSecond'>): this {
    this.#trend.reset()
    const since = Math.max(0, second - (second % WINDOW_S) - 2 * WINDOW_S)
    for (let past = since; past < second; past++) this.count(past, demand, service, () => 1)
    this.#median = null
    this.hint &&= { ...this.hint, splitKey: null, load: { ...this.hint.load, splitShare: 0 } }
    return this
  }

  #endWindow(window: number): void {
    const demand = this.#demand
    const previous = this.#median
    if (demand === null) {
      if (this.hint !== null) this.#trend.reset()
      this.hint = null
      this.#median = null
      return
    }
    this.#median = medians.get(demand) ?? quantile(demand.shareBefore, 1 / 2)
    medians.set(demand, this.#median)
    const left = previous === null ? 0 : demand.shareBefore(previous)
    const load = {
      ...noLoad,
      [this.#type === 'kv_io_query' ? 'reads' : 'writes']: this.#accesses,
      ioDensity: Math.ceil(this.#accesses / this.#requests),
      keys: 128,
      ...this.#trend.endWindow(window),
      splitShare: Math.min(left, 1 - left),
      costPerKey: this.#work / this.#accesses,
    }
    this.hint = { type: this.#type, load, splitKey: encoder.encode(keyAt(this.#median)) }
    this.#accesses = 0
    this.#work = 0
    this.#requests = 0
    this.#error = null
    this.#demand = null
  }
}

/**
 * The leader's `cost_split` hint, if it has one. Its key is confirmed when those of the other hints are.
 * @param error of the shares that its keys leave
 */
export function costSplit(demands: Demands, hints: readonly SplitHint[], error = 0): SplitHint[] {
  const { kv_io_query: reads, kv_io_mutation: writes, costBefore } = demands
  if (hints.every(({ splitKey }) => splitKey === null) || reads.work + writes.work < SAMPLED_LOAD_MIN) return []
  const keyFor = (share: number): Uint8Array => encoder.encode(keyAt(quantile(costBefore, share + error)))
  const keys = costKeys.get(demands) ?? { splitKey: keyFor(1 / 2), thirdKey: keyFor(1 / 3) }
  costKeys.set(demands, keys)
  const splitShare = Math.max(...hints.map(({ load }) => load.splitShare ?? 0))
  return [{ type: 'cost_split', ...keys, load: { ...noLoad, rate: 0, keys: 128, splitShare } }]
}
