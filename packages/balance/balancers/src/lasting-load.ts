/** What a range's load history says against a split or a merge. Neither applies if an operator has set the rules. */
import { LOAD_SCALES_MS } from '@base-kv/landscape'
import { type Finding, leaderWorkOf, type RangeUsage } from '@base-kv/runtime'

/** How long load must have lasted for a split: longer than for a transfer, and shorter than for a copy. */
const SPLIT_AFTER_MS = 15_000
const SHORTEST_MS = LOAD_SCALES_MS[0] as number

/** Why a range's load is too recent for a split; null if it is not. */
export function tooRecentToSplit(usage: RangeUsage | undefined): Finding | null {
  if (!usage?.work?.isRecorded) return null
  // The mean approaches a new load exponentially, which tells its age.
  const reached = leaderWorkOf(usage, 0) / leaderWorkOf(usage, 'sustained')
  const measured = reached < 1 ? Math.round(-SHORTEST_MS * Math.log(1 - reached)) : SPLIT_AFTER_MS
  if (measured >= SPLIT_AFTER_MS) return null
  const reason = 'load is high, but has not lasted long enough for a split'
  return { status: 'waiting', rule: 'loadAgeMs', measured, limit: SPLIT_AFTER_MS, reason }
}

/** Why an idle range is likely to be busy again, so that a merge would be undone; null if it is not. */
export function busyEarlier(usage: RangeUsage | undefined, limit: number): Finding | null {
  if (!usage?.work?.isRecorded) return null
  const measured = Math.max(...[1, 2].map((back) => leaderWorkOf(usage, LOAD_SCALES_MS.length - back)))
  if (measured <= limit) return null
  return { status: 'ok', rule: 'longTermLoad', measured, limit, reason: 'one of the two ranges had load in the last day' }
}
