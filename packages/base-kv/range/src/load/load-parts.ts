/** Divides and adds the reports of load windows, for ranges that split or merge. */
import { noLoad, type SplitLoad } from '@base-kv/landscape'

/** A report, and the share of it that counts. */
export type LoadPart = readonly [load: SplitLoad, share: number]

/** The sum of the parts. It says nothing about split keys, because those were chosen for other boundaries. */
export function summedLoad(parts: readonly LoadPart[]): SplitLoad {
  const sum = (of: (load: SplitLoad) => number | undefined): number =>
    parts.reduce((total, [load, share]) => total + share * (of(load) ?? 0), 0)
  const rate = sum((load) => load.rate)
  const sustainedRate = sum((load) => load.sustainedRate)
  const cost = sum((load) => load.cost)
  const mean = (of: (load: SplitLoad) => number): number => sum((load) => of(load) * (load.rate ?? 0)) / (rate || 1)
  const sustainedCost = sum((load) => (load.sustainedRate ?? 0) * (load.sustainedCostPerKey ?? 1))
  return {
    ...noLoad,
    ioDensity: Math.round(mean((load) => load.ioDensity)),
    ioLatencyNanos: Math.round(mean((load) => load.ioLatencyNanos)),
    avgLatencyNanos: Math.round(mean((load) => load.avgLatencyNanos)),
    reads: Math.round(sum((load) => load.reads)),
    writes: Math.round(sum((load) => load.writes)),
    bytes: Math.round(sum((load) => load.bytes)),
    rate,
    sustainedRate,
    ...(cost > 0 && { cost, costPerKey: mean((load) => load.costPerKey ?? 1) }),
    ...(cost > 0 && sustainedRate > 0 && { sustainedCostPerKey: sustainedCost / sustainedRate }),
  }
}
