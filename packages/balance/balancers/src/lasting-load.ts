/** What a range's load history says against a split or a merge. Neither applies if an operator has set the rules. */
import type { StoreId } from '@base-kv/base/internal'
import { type Landscape, LOAD_SCALES_MS, type RangeDescriptor } from '@base-kv/landscape/internal'
import { type Finding, leaderWorkOf, rangeUsage, type View } from '@base-kv/runtime/internal'

/** How long load must have lasted for a split: longer than for a transfer, and shorter than for a copy. */
const SPLIT_AFTER_MS = 15_000
/** The same for a range that was busy shortly before, because its load may come and go. */
const SPLIT_AGAIN_AFTER_MS = 30_000
/** A load that began 15 s ago has reached only an eighth of its level on the second time scale. */
const RECURRING_SHARE = 0.2
/** A leader's mean load must be this multiple of all leaders' mean. */
const SHARE_FACTOR = 1.15
/** The other voters can relieve a leader that has this multiple of the voters' mean load. One late report causes less. */
const RELIEVABLE_FACTOR = 1.25
/** A range up to this share of the gap to the lightest voter can be transferred as it is. */
const MOVABLE_SHARE = 0.8
/** The wait if transfers do not need the split. It is then only the first step of a copy, so it waits like the copy of a 64 MiB range. */
const SPLIT_TO_COPY_AFTER_MS = 180_000

/** Why a range's load is too recent for a split; null if it is not. */
export function tooRecentToSplit({ id, config }: RangeDescriptor, { landscape }: View): Finding | null {
  const usage = rangeUsage(landscape).get(id)
  if (!usage?.work?.isRecorded) return null
  const level = leaderWorkOf(usage, 'sustained')
  const loads = leaderLoads(landscape)
  const loadOf = (store: StoreId | null): number => loads.get(store)?.[store === usage.leader ? 'mean' : 'highest'] ?? 0
  // Unlike the current rates, the means include ranges that were just split.
  const share = (SHARE_FACTOR * [...loads.values()].reduce((sum, { mean }) => sum + mean, 0)) / landscape.stores.length
  if (loadOf(usage.leader) <= share) {
    const reason = 'load is high, but on average its leader has no more than its share'
    return { status: 'ok', rule: 'leaderLoad', measured: loadOf(usage.leader), limit: share, reason }
  }
  const votersMean = config.voters.reduce((sum, voter) => sum + loadOf(voter), 0) / config.voters.length
  const gap = loadOf(usage.leader) - Math.min(...config.voters.map(loadOf))
  const helpsTransfers =
    loadOf(usage.leader) > RELIEVABLE_FACTOR * votersMean && leaderWorkOf(usage, 0) > MOVABLE_SHARE * gap
  // Where some node lacks the range, a further range leads to copies, if only to even out the counts.
  const needsCopy = landscape.stores.length > config.voters.length && !helpsTransfers
  const isRecurring = leaderWorkOf(usage, 1) > RECURRING_SHARE * level
  const limit = needsCopy ? SPLIT_TO_COPY_AFTER_MS : isRecurring ? SPLIT_AGAIN_AFTER_MS : SPLIT_AFTER_MS
  // The mean approaches a new load exponentially, which gives the load's age.
  const scale = needsCopy ? 1 : 0
  const reached = leaderWorkOf(usage, scale) / level
  const measured = reached < 1 ? Math.round(-(LOAD_SCALES_MS[scale] as number) * Math.log(1 - reached)) : limit
  if (measured >= limit) return null
  const reason = `load is high, but has not lasted long enough for a split${needsCopy ? ' that transfers do not need' : ''}`
  return { status: 'waiting', rule: 'loadAgeMs', measured, limit, reason }
}

/**
 * Why an idle range is likely to be busy again, so that a merge would be undone; null if it is not. That matters only
 * where some store lacks the range, because merging and splitting then copy replicas.
 */
export function busyEarlier(
  { id, config }: RangeDescriptor,
  { landscape, rules, defaultedRules }: View,
): Finding | null {
  if (!defaultedRules?.has('coldForMs') || !defaultedRules.has('maxLoadToMerge')) return null
  const usage = rangeUsage(landscape).get(id)
  if (!usage?.work?.isRecorded || landscape.stores.length <= config.voters.length + config.learners.length) return null
  const limit = rules.maxLoadToMerge as number
  const measured = Math.max(...[1, 2].map((back) => leaderWorkOf(usage, LOAD_SCALES_MS.length - back)))
  if (measured <= limit) return null
  return {
    status: 'ok',
    rule: 'longTermLoad',
    measured,
    limit,
    reason: 'one of the two ranges had load in the last day',
  }
}

/** Nodes report at different moments, so the mean of a voter whose load is rising may lag; `highest` does not. */
type LeaderLoads = Map<StoreId | null, { readonly mean: number; readonly highest: number }>

const cache = new WeakMap<Landscape, LeaderLoads>()

function leaderLoads(landscape: Landscape): LeaderLoads {
  const known = cache.get(landscape)
  if (known) return known
  const loads: LeaderLoads = new Map()
  for (const usage of rangeUsage(landscape).values()) {
    const { mean, highest } = loads.get(usage.leader) ?? { mean: 0, highest: 0 }
    const [own, current] = [leaderWorkOf(usage, 0), leaderWorkOf(usage, 'current')]
    loads.set(usage.leader, { mean: mean + own, highest: highest + Math.max(own, current) })
  }
  cache.set(landscape, loads)
  return loads
}
