/**
 * Recognizes ranges whose load comes and goes. Moving one to even out a small difference in counts looks harmless while
 * it is quiet, and unbalances its next busy phase.
 */
import { LOAD_SCALES_MS } from '@base-kv/landscape'
import { leaderWorkOf, type RangeUsage } from '@base-kv/runtime/internal'

/** Two loads differ clearly if one exceeds this multiple of the other by this much. */
const FACTOR = 1.5
const FLOOR = 50
/** Counts that differ by more than this share of the higher one are evened out regardless, as for a new node. */
const COUNT_SHARE_MAX = 0.25
const [, MINUTES_MS = 1, QUARTER_MS = 1] = LOAD_SCALES_MS

export function isFluctuating(usage: RangeUsage | undefined): boolean {
  if (!usage?.work?.isRecorded) return false
  const [seconds = 0, minutes = 0, quarter = 0] = [0, 1, 2].map((scale) => leaderWorkOf(usage, scale))
  // There is no latest load just after a split or transfer.
  const latest = leaderWorkOf(usage, 'latest') || seconds
  if (Math.max(minutes, quarter) > FACTOR * Math.min(seconds, latest) + FLOOR) return true
  // The range is busy now. If for the first time, the mean over minutes would predict how far the longer mean has
  // risen.
  const level = Math.max(seconds, latest)
  if (level <= FLOOR || minutes > 0.8 * level) return false
  const firstTime = level * (1 - (1 - minutes / level) ** (MINUTES_MS / QUARTER_MS))
  return quarter > FACTOR * firstTime + FLOOR / 5
}

/** Whether two counts are close enough to leave fluctuating ranges where they are. */
export const isNearlyEven = (more: number, fewer: number): boolean =>
  fewer > 0 && more - fewer <= Math.max(2, COUNT_SHARE_MAX * more)

export const FLUCTUATING = "the range's load comes and goes, so it is not moved for so small a difference"
