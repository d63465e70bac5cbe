/** The ranges that this store has only just begun to lead. Their previous leader's move records may not be here yet. */
import type { RangeId, StoreId } from '@base-kv/base'
import { type Landscape, storeOf } from '@base-kv/landscape'
import { RECORD_DELAY_MS } from './move-log.ts'

export class NewLeaderships {
  /** For each range led here, when the records will have arrived. */
  #informedMs: ReadonlyMap<RangeId, number> = new Map()

  observe(landscape: Landscape, local: StoreId, nowMs: number): void {
    const before = this.#informedMs
    const led = storeOf(landscape, local)?.ranges.filter(({ role }) => role === 'Leader') ?? []
    this.#informedMs = new Map(led.map(({ id }) => [id, before.get(id) ?? nowMs + RECORD_DELAY_MS]))
  }

  /** Time until the records will have arrived, for the ranges that are still waiting. */
  at(nowMs: number): Map<RangeId, number> {
    const leftMs = new Map<RangeId, number>()
    for (const [range, ms] of this.#informedMs) if (ms > nowMs) leftMs.set(range, ms - nowMs)
    return leftMs
  }
}
