/** The size and load that a range would report: if the load continues, after a split, and after a merge. */
import { type Boundary, compareKeys, type RangeId } from '@base-kv/base'
import {
  type Landscape,
  type LoadHistory,
  loadHistoryOf,
  loadStatistics,
  type RangeDescriptor,
  type RangeStatistics,
  scaledHistory,
  type SplitHint,
  type SplitLoad,
  summedHistory,
} from '@base-kv/landscape'
import { type RangeUsage, type RangeWork, rateOf } from '@base-kv/runtime/internal'
import type { InventedKeys } from './invented-keys.ts'

/** The time scales that catch up with the load while the balancers work. */
const SHORT_SCALES = 3
/** A hint that counts this many distinct keys has more than its sample holds. */
const SAMPLE_KEYS = 128
/** With a lower `splitShare`, the load is on one key or at one end of the range. */
const DIVISIBLE_SHARE_MIN = 0.2
/** The members of a hint's load that are proportional to the traffic. */
const AMOUNTS = ['reads', 'writes', 'bytes', 'rate', 'sustainedRate', 'cost'] as const

/** The hints of each range. Just after a leader transfer, only the former leader has measured the reads. */
export function busiestHints({ stores }: Landscape, usage: ReadonlyMap<RangeId, RangeUsage>) {
  const hints = new Map([...usage].map(([id, { range }]) => [id, new Map(range.hints.map((one) => [one.type, one]))]))
  for (const replica of stores.flatMap(({ ranges }) => ranges)) {
    const byType = usage.get(replica.id)?.range.ver.high === replica.ver.high ? hints.get(replica.id) : undefined
    const reads = replica.hints.find(({ type }) => type === 'kv_io_query')
    const known = byType?.get('kv_io_query')
    if (reads && (!known || rateOf(reads.load) > rateOf(known.load))) byType?.set(reads.type, reads)
  }
  return new Map([...hints].map(([id, byType]) => [id, [...byType.values()]]))
}

/** The statistics after the load has stayed as it is for a while. */
export const continuedStatistics = ({ range: { statistics }, work }: RangeUsage): RangeStatistics =>
  work?.isRecorded ? { ...statistics, ...loadStatistics(continued(work)) } : statistics

/** Load that comes in bursts continues at its mean. */
function continued({ reads, writes, sustainedReads, sustainedWrites, history }: RangeWork): LoadHistory {
  const isSteady = 2 * (sustainedReads + sustainedWrites) > reads + writes
  const at = (current: number, means: readonly number[]): number[] =>
    means.map((mean, scale) => {
      const lasting = isSteady ? current : (means[1] as number)
      // The longer means only rise. Otherwise a split with a large copy would never become due.
      return scale < SHORT_SCALES ? lasting : Math.max(mean, lasting)
    })
  return { reads: at(reads, history.reads), writes: at(writes, history.writes) }
}

/**
 * The left and right part of a split, both with the ID of the whole. A key divides either the size or the load in a known
 * proportion, and is assumed to divide the other alike. Load that no key divides stays on one side.
 */
export function splitRange(range: RangeDescriptor, key: Uint8Array, keys: InventedKeys) {
  const share = range.hints.some(({ thirdKey }) => thirdKey && compareKeys(thirdKey, key) === 0) ? 1 / 3 : 1 / 2
  const focus = focusOf(range)
  const loadShare = focus ? Number(focus.splitKey === null || compareKeys(focus.splitKey, key) < 0) : share
  const part = (boundary: Boundary, size: number, load: number): RangeDescriptor => {
    const history = load > 0 && loadHistoryOf(range.statistics)
    const statistics = {
      ...sizeOf([range], size),
      ...(history && loadStatistics(scaledHistory(history, load))),
    }
    const hints = range.hints.flatMap((hint) => {
      if (hint.type === 'fanout_split_hinter') return { ...hint, splitKey: null }
      return load > 0 ? { ...hint, load: scaledLoad(hint.load, load) } : []
    })
    const ver = { high: range.ver.high + 1, low: 0 }
    return withKeys({ ...range, ver, boundary, statistics, hints }, keys)
  }
  return [
    part({ ...range.boundary, end: key }, share, loadShare),
    part({ ...range.boundary, start: key }, 1 - share, 1 - loadShare),
  ] as const
}

export function mergedRange(left: RangeDescriptor, right: RangeDescriptor, keys: InventedKeys): RangeDescriptor {
  const histories = [left, right].flatMap(({ statistics }) => loadHistoryOf(statistics) ?? [])
  const hints = new Map(left.hints.map((hint) => [hint.type, hint]))
  for (const hint of right.hints) {
    const other = hints.get(hint.type)
    hints.set(hint.type, other ? summedHint(hint, other) : hint)
  }
  return withKeys(
    {
      ...left,
      ver: { high: Math.max(left.ver.high, right.ver.high) + 1, low: 0 },
      boundary: { ...left.boundary, end: right.boundary.end },
      statistics: {
        ...sizeOf([left, right], 1),
        ...(histories.length > 0 && loadStatistics(summedHistory(histories))),
      },
      hints: [...hints.values()],
    },
    keys,
  )
}

const isDivisible = ({ load }: SplitHint): boolean => (load.splitShare ?? 1) >= DIVISIBLE_SHARE_MIN

/** The hint that locates the range's load, if the load is sustained and no key divides it. */
function focusOf({ hints }: RangeDescriptor): SplitHint | undefined {
  const measured = hints.filter(({ type, load }) => load.keys > 0 && (load.sustainedRate || type === 'cost_split'))
  return measured.some(isDivisible) ? undefined : measured.sort((a, b) => rateOf(b.load) - rateOf(a.load))[0]
}

/** Replaces the keys that divided the former boundary. */
function withKeys({ middleKey: _middleKey, ...range }: RangeDescriptor, keys: InventedKeys): RangeDescriptor {
  const middleKey = (range.statistics.keys ?? 2) < 2 ? null : keys.inside(range.boundary, 3)
  const hints = range.hints.map(({ thirdKey: hadThird, ...hint }): SplitHint => {
    if (hint.type === 'fanout_split_hinter' || hint.splitKey === null || !isDivisible(hint)) return hint
    const splitKey = hint.load.keys === 1 ? null : middleKey
    const thirdKey = splitKey && hadThird && keys.inside(range.boundary, 2)
    return { ...hint, splitKey, ...(thirdKey && { thirdKey }) }
  })
  return { ...range, hints, ...(middleKey && { middleKey }) }
}

/** A share of the ranges' combined size. What one of them has not measured stays unmeasured. */
function sizeOf(ranges: readonly RangeDescriptor[], share: number): RangeStatistics {
  const sum = (name: 'dataSize' | 'keys') =>
    ranges.every(({ statistics }) => statistics[name] !== undefined) && {
      [name]: Math.round(share * ranges.reduce((total, { statistics }) => total + (statistics[name] ?? 0), 0)),
    }
  const isEstimated = ranges.some(({ statistics }) => statistics.sizeEstimated)
  return { ...sum('dataSize'), ...sum('keys'), ...(isEstimated && { sizeEstimated: 1 }) }
}

const scaledLoad = (load: SplitLoad, share: number): SplitLoad => ({
  ...load,
  ...amountsOf(load, (name) => share * (load[name] ?? 0)),
  ioDensity: Math.ceil(share * load.ioDensity),
  keys: load.keys < SAMPLE_KEYS ? Math.ceil(share * load.keys) : load.keys,
})

/** The busier hint determines what cannot be added, such as the cost per key. */
function summedHint(a: SplitHint, b: SplitHint): SplitHint {
  const busier = rateOf(a.load) >= rateOf(b.load) ? a : b
  const amounts = amountsOf(busier.load, (name) => (a.load[name] ?? 0) + (b.load[name] ?? 0))
  const ioDensity = a.load.ioDensity + b.load.ioDensity
  const keys = Math.min(SAMPLE_KEYS, a.load.keys + b.load.keys)
  return { ...busier, load: { ...busier.load, ...amounts, ioDensity, keys } }
}

/** Only those that the load has, because some are optional. */
const amountsOf = (load: SplitLoad, valueOf: (name: (typeof AMOUNTS)[number]) => number): Partial<SplitLoad> =>
  Object.fromEntries(AMOUNTS.filter((name) => load[name] !== undefined).map((name) => [name, valueOf(name)]))
