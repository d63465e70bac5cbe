/** The ranges of a landscape with their size and load, combined from the reports of all replicas. */
import type { RangeId, StoreId } from '@base-kv/base'
import {
  effectiveRoute,
  HINT_WINDOW_MS,
  isNewerVersion,
  isWhole,
  type Landscape,
  layClaims,
  type RangeDescriptor,
  type SplitLoad,
} from '@base-kv/landscape'

export interface RangeUsage {
  /** The leader's descriptor or, without a leader, the newest one. */
  readonly range: RangeDescriptor
  readonly leader: StoreId | null
  /** Null until the range has been scanned. */
  readonly bytes: number | null
  /** Keys per second. */
  reads: number
  writes: number
  sustainedReads: number
  sustainedWrites: number
}

const cache = new WeakMap<Landscape, ReadonlyMap<RangeId, RangeUsage>>()

/** In key order, including ranges without a leader. */
export function rangeUsage(landscape: Landscape): ReadonlyMap<RangeId, Readonly<RangeUsage>> {
  const usage = cache.get(landscape) ?? collect(landscape)
  cache.set(landscape, usage)
  return usage
}

/** Keys per second. */
export const rateOf = ({ rate, reads, writes }: SplitLoad): number =>
  rate ?? ((reads + writes) * 1_000) / HINT_WINDOW_MS

function collect(landscape: Landscape): Map<RangeId, RangeUsage> {
  const usage = new Map<RangeId, RangeUsage>()
  for (const { range, leader } of currentRanges(landscape)) {
    const bytes = range.statistics.sizeEstimated ? null : (range.statistics.dataSize ?? null)
    usage.set(range.id, { range, leader, bytes, reads: 0, writes: 0, sustainedReads: 0, sustainedWrites: 0 })
  }
  // Take the highest report: just after a leader transfer, only the former leader has measured the reads.
  for (const { ranges } of landscape.stores) {
    for (const { id, ver, hints } of ranges) {
      const one = hints.length > 0 ? usage.get(id) : undefined
      if (one?.range.ver.high !== ver.high) continue
      for (const { type, load } of hints) {
        if (type === 'kv_io_query') {
          one.reads = Math.max(one.reads, rateOf(load))
          one.sustainedReads = Math.max(one.sustainedReads, load.sustainedRate ?? 0)
        } else if (type === 'kv_io_mutation') {
          one.writes = Math.max(one.writes, rateOf(load))
          one.sustainedWrites = Math.max(one.sustainedWrites, load.sustainedRate ?? 0)
        }
      }
    }
  }
  return usage
}

function currentRanges(landscape: Landscape): Pick<RangeUsage, 'range' | 'leader'>[] {
  const route = effectiveRoute(landscape)
  const led = route.map(({ range, store }) => ({ range, leader: store.id }))
  if (isWhole(route)) return led
  const newest = new Map<RangeId, Pick<RangeUsage, 'range' | 'leader'>>(led.map((one) => [one.range.id, one]))
  for (const { ranges } of landscape.stores) {
    for (const range of ranges) {
      if (range.state === 'Removed' || range.state === 'ToBePurged' || range.config.voters.length === 0) continue
      const known = newest.get(range.id)
      if (known === undefined || (known.leader === null && isNewerVersion(range.ver, known.range.ver))) {
        newest.set(range.id, { range, leader: null })
      }
    }
  }
  const claims = [...newest.values()]
    .sort((a, b) => b.range.ver.high - a.range.ver.high || (a.range.id < b.range.id ? -1 : 1))
    .map((one) => ({ ...one, boundary: one.range.boundary }))
  return layClaims(claims).map(({ claim }) => claim)
}

/** The work that a range causes on each voter: all its writes, and an equal share of its reads. */
export const replicaLoadOf = ({ sustainedReads, sustainedWrites, range }: RangeUsage): number =>
  sustainedWrites + sustainedReads / Math.max(1, range.config.voters.length)
