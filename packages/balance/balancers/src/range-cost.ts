/** The load of ranges weighted by CPU cost, in gets of a small value per second. Default rules compare this. */
import type { RangeId } from '@base-kv/base'
import type { Landscape, SplitLoad } from '@base-kv/landscape'
import { rangeUsage, rateOf } from '@base-kv/runtime'

export const costOf = (load: SplitLoad): number => rateOf(load) * (load.costPerKey ?? 1)

export const sustainedCostOf = ({ sustainedRate = 0, costPerKey = 1, sustainedCostPerKey }: SplitLoad): number =>
  sustainedRate * (sustainedCostPerKey ?? costPerKey)

const cache = new WeakMap<Landscape, ReadonlyMap<RangeId, number>>()

/** Ranges without load are absent. As in `rangeUsage`, the highest report of reads and of writes counts. */
export function rangeCosts(landscape: Landscape): ReadonlyMap<RangeId, number> {
  const costs = cache.get(landscape) ?? collect(landscape)
  cache.set(landscape, costs)
  return costs
}

function collect(landscape: Landscape): Map<RangeId, number> {
  const usage = rangeUsage(landscape)
  const reads = new Map<RangeId, number>()
  const writes = new Map<RangeId, number>()
  for (const { ranges } of landscape.stores) {
    for (const { id, ver, hints } of ranges) {
      if (hints.length === 0 || usage.get(id)?.range.ver.high !== ver.high) continue
      for (const { type, load } of hints) {
        const costs = type === 'kv_io_query' ? reads : type === 'kv_io_mutation' ? writes : null
        costs?.set(id, Math.max(costs.get(id) ?? 0, costOf(load)))
      }
    }
  }
  for (const [id, cost] of reads) writes.set(id, cost + (writes.get(id) ?? 0))
  return writes
}
