/** Rules out load splits after which requests would need both halves: each would then cost more, and load both leaders. */
import type { RangeDescriptor, SplitHint, StoreDescriptor } from '@base-kv/landscape'
import { type Finding, percentText, sustainedWorkOf } from '@base-kv/runtime/internal'

const SPAN_SHARE_MAX = 0.5
/** Two-phase commit costs several times as much as a local command. Commands of two random keys reach 0.5. */
const COMMAND_SPAN_SHARE_MAX = 0.3
/** The same limit for `straddleShare`, which counts only the keys that are separated from the first of their command. */
const STRADDLE_SHARE_MAX = COMMAND_SPAN_SHARE_MAX / 2

/** Only the key-value service needs a distributed transaction for a command that spans ranges. */
const hasTransactions = (store: StoreDescriptor): boolean => store.name === 'kv.store'

/** @param hint the range's `cost_split` hint */
export function spanningRequests(store: StoreDescriptor, { load }: SplitHint): Finding | null {
  const { spanShare = 0, commandSpanShare = 0 } = load
  return (
    blockedAbove('spanShare', spanShare, SPAN_SHARE_MAX, 'of the requests would need both halves of a split') ??
    blockedAbove(
      'commandSpanShare',
      hasTransactions(store) ? commandSpanShare : 0,
      COMMAND_SPAN_SHARE_MAX,
      'of the load is batches or transactions that would need both halves of a split',
    )
  )
}

/** For a range without a `cost_split` hint, whose leader reports only how its writes would be divided. */
export function spanningBatches(store: StoreDescriptor, { hints }: RangeDescriptor): Finding | null {
  const writes = hints.find(({ type }) => type === 'kv_io_mutation')?.load
  if (!writes || !hasTransactions(store)) return null
  const total = hints.reduce((sum, { load }) => sum + sustainedWorkOf(load), 0)
  const measured = ((writes.straddleShare ?? 0) * sustainedWorkOf(writes)) / total
  return blockedAbove(
    'straddleShare',
    measured,
    STRADDLE_SHARE_MAX,
    'of the load is writes that a split would separate from their batch',
  )
}

const blockedAbove = (rule: string, measured: number, limit: number, cause: string): Finding | null =>
  measured > limit
    ? {
        status: 'blocked',
        rule,
        measured,
        limit,
        reason: `${percentText(measured)} ${cause}; at most ${percentText(limit)} is allowed`,
      }
    : null
