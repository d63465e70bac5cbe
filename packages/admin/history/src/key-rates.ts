/**
 * The keys per second that clients read and write in each range.
 *
 * Every replica counts the writes that it applies. One that replays its log or catches up after an outage applies old
 * writes at full speed, and its smoothed rate stays too high for several windows. The highest report, which the balancers
 * use, would show that as traffic.
 */
import type { RangeId } from '@base-kv/base'
import { HINT_WINDOW_MS, type Landscape, type SplitLoad } from '@base-kv/landscape'
import { rangeUsage, rateOf } from '@base-kv/runtime/internal'

export interface KeyRates {
  readonly reads: number
  readonly writes: number
}

/** Ranges without load are omitted. */
export function keyRates(landscape: Landscape): Map<RangeId, KeyRates> {
  const usage = rangeUsage(landscape)
  const reports = new Map<RangeId, Record<keyof KeyRates, SplitLoad[]>>()
  for (const { id: store, ranges } of landscape.stores) {
    for (const { id, ver, hints } of ranges) {
      const newest = usage.get(id)?.range
      if (hints.length === 0 || newest?.ver.high !== ver.high) continue
      // A removed replica has stopped applying writes, but reports its last window until it is deleted.
      const appliesWrites = Object.values(newest.config).some((members: readonly string[]) => members.includes(store))
      const loads = reports.get(id) ?? { reads: [], writes: [] }
      reports.set(id, loads)
      for (const { type, load } of hints) {
        if (type === 'kv_io_query') loads.reads.push(load)
        else if (type === 'kv_io_mutation' && appliesWrites) loads.writes.push(load)
      }
    }
  }
  return new Map(
    [...reports].map(([id, { reads, writes }]) => [
      id,
      // Just after a transfer, only the former leader has measured the reads.
      { reads: Math.max(0, ...reads.map(currentRate)), writes: writeRate(writes) },
    ]),
  )
}

/** The median ignores both a replica that catches up and one that falls behind. After an outage, no report is steady. */
function writeRate(reports: readonly SplitLoad[]): number {
  const steady = reports.filter(isSteady)
  const rates = (steady.length > 0 ? steady : reports).map(currentRate).sort((a, b) => a - b)
  return rates[steady.length > 0 ? (rates.length - 1) >> 1 : 0] ?? 0
}

const isSteady = ({ sustainedRate = 0 }: SplitLoad): boolean => sustainedRate > 0

/** A steady report covers a whole window, so a smoothed rate above that window's is left over from an earlier burst. */
const currentRate = (load: SplitLoad): number =>
  Math.min(rateOf(load), isSteady(load) ? ((load.reads + load.writes) * 1_000) / HINT_WINDOW_MS : Infinity)
