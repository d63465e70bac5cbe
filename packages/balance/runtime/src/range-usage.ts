/** The ranges of a landscape with their size and load, combined from the reports of all replicas. */
import type { RangeId, StoreId } from '@base-kv/base'
import {
  constantHistory,
  effectiveRoute,
  HINT_WINDOW_MS,
  isNewerVersion,
  isWhole,
  type Landscape,
  layClaims,
  type LoadHistory,
  loadHistoryOf,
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
  /** Absent if the range has no load and no history. */
  work?: RangeWork
}

/** The load of a range in units per second: key accesses, weighed by their cost. */
export interface RangeWork {
  reads: number
  writes: number
  sustainedReads: number
  sustainedWrites: number
  /** In the last window, without smoothing. */
  latestReads: number
  latestWrites: number
  /** Until one is recorded, the current load stands in for every time scale. */
  history: LoadHistory
  isRecorded: boolean
}

/**
 * `latest` is the last load window, `current` covers about ten seconds, and `sustained` ignores bursts in them. A number is an
 * index into `LOAD_SCALES_MS`.
 */
export type LoadMeasure = 'latest' | 'current' | 'sustained' | number

const cache = new WeakMap<Landscape, ReadonlyMap<RangeId, RangeUsage>>()

/** In key order, including ranges without a leader. */
export function rangeUsage(landscape: Landscape): ReadonlyMap<RangeId, Readonly<RangeUsage>> {
  return cache.getOrInsertComputed(landscape, collect)
}

/** Keys per second. A hint that only asks for a split has no rate. */
export const rateOf = ({ rate = 0 }: SplitLoad): number => rate

/** The units of load per key access. */
const checkedCost = (costPerKey = 1): number => (Number.isFinite(costPerKey) && costPerKey > 0 ? costPerKey : 1)

/** The units of load per second, smoothed. */
export const currentWorkOf = (load: SplitLoad): number => rateOf(load) * checkedCost(load.costPerKey)

/** The units of load per second, without bursts. */
export const sustainedWorkOf = (load: SplitLoad): number =>
  (load.sustainedRate ?? 0) * checkedCost(load.sustainedCostPerKey ?? load.costPerKey)

/** The units of load per second in one window. */
export const windowWorkOf = (load: Partial<SplitLoad>): number =>
  ((load.cost ?? ((load.reads ?? 0) + (load.writes ?? 0)) * checkedCost(load.costPerKey)) * 1_000) / HINT_WINDOW_MS

function collect(landscape: Landscape): Map<RangeId, RangeUsage> {
  const usage = new Map<RangeId, RangeUsage>()
  for (const { range, leader } of currentRanges(landscape)) {
    const bytes = range.statistics.sizeEstimated ? null : (range.statistics.dataSize ?? null)
    usage.set(range.id, { range, leader, bytes, reads: 0, writes: 0, sustainedReads: 0, sustainedWrites: 0 })
  }
  // Take the highest report: just after a leader transfer, only the former leader has measured the reads.
  for (const { id: store, ranges } of landscape.stores) {
    for (const { id, ver, hints, statistics } of ranges) {
      const history = loadHistoryOf(statistics)
      const one = hints.length > 0 || history ? usage.get(id) : undefined
      if (one?.range.ver.high !== ver.high) continue
      const work = (one.work ??= { ...NO_WORK })
      if (history && (store === one.leader || !work.isRecorded)) Object.assign(work, { history, isRecorded: true })
      for (const { type, load } of hints) {
        if (type === 'kv_io_query') addReport(one, work, load, 'reads')
        else if (type === 'kv_io_mutation') addReport(one, work, load, 'writes')
      }
    }
  }
  for (const { work } of usage.values())
    if (work && !work.isRecorded) work.history = constantHistory(work.reads, work.writes)
  return usage
}

const NO_WORK: Readonly<RangeWork> = {
  reads: 0,
  writes: 0,
  sustainedReads: 0,
  sustainedWrites: 0,
  latestReads: 0,
  latestWrites: 0,
  history: constantHistory(0, 0),
  isRecorded: false,
}

function addReport(usage: RangeUsage, work: RangeWork, load: SplitLoad, current: 'reads' | 'writes'): void {
  const sustained = current === 'reads' ? 'sustainedReads' : 'sustainedWrites'
  const latest = current === 'reads' ? 'latestReads' : 'latestWrites'
  work[latest] = Math.max(work[latest], windowWorkOf(load))
  usage[current] = Math.max(usage[current], rateOf(load))
  usage[sustained] = Math.max(usage[sustained], load.sustainedRate ?? 0)
  work[current] = Math.max(work[current], currentWorkOf(load))
  work[sustained] = Math.max(work[sustained], sustainedWorkOf(load))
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

/** The units of load per second on the range's leader. */
export const leaderWorkOf = (usage: RangeUsage, measure: LoadMeasure): number => workOf(usage, measure, 1)

/** The units of load per second on each voter: all writes, and an equal share of the reads. */
export const replicaWorkOf = (usage: RangeUsage, measure: LoadMeasure): number =>
  workOf(usage, measure, 1 / Math.max(1, usage.range.config.voters.length))

/** All writes, and this share of the reads. */
export function workOf({ work }: RangeUsage, measure: LoadMeasure, readShare: number): number {
  if (work === undefined) return 0
  if (measure === 'latest') return work.latestWrites + readShare * work.latestReads
  if (measure === 'current') return work.writes + readShare * work.reads
  if (measure === 'sustained') return work.sustainedWrites + readShare * work.sustainedReads
  return (work.history.writes[measure] ?? 0) + readShare * (work.history.reads[measure] ?? 0)
}

/** Sustained keys per second on each voter: all writes, and an equal share of the reads. */
export const replicaLoadOf = ({ sustainedReads, sustainedWrites, range }: RangeUsage): number =>
  sustainedWrites + sustainedReads / Math.max(1, range.config.voters.length)
