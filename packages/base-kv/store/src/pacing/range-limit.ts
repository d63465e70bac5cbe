/** Which voter's compaction debt limits the writes to a range. Pure. */
import type { StoreId } from '@base-kv/base'
import { impairmentLimits } from '@base-kv/landscape'
import type { Config } from '@base-kv/raft'
import { NO_WRITE_LIMIT, type WriteLimit } from '../health/peer-status.ts'

/** A voter is an outlier if the limit of the range's quorum is this many times higher than its own. */
const OUTLIER_FACTOR = 4

/** Null for a store that does not reply to heartbeats. */
type LimitOf = (store: StoreId) => WriteLimit | null

export interface RangeLimit {
  /** The rate at which the leader may write. Infinity if no voter limits it. */
  readonly bytesPerSecond: number
  /** The voter that sets the rate. */
  readonly store: StoreId | null
  /** Whether the rate only spares that voter from lagging, so that no write may fail because of it. */
  readonly isOptional: boolean
}

/** Learners do not count, and neither does a follower in deep debt that the quorum can do without. Both may lag. */
export function rangeLimit(config: Config, leader: StoreId, limitOf: LimitOf): RangeLimit {
  let lowest: RangeLimit = { bytesPerSecond: Infinity, store: null, isOptional: false }
  const presumedLimitOf = (store: StoreId): WriteLimit => limitOf(store) ?? NO_WRITE_LIMIT
  for (const { store } of [...config.voters, ...config.nextVoters]) {
    const { bytesPerSecond, writers } = presumedLimitOf(store)
    if (bytesPerSecond / writers >= lowest.bytesPerSecond) continue
    const isDeep = bytesPerSecond < impairmentLimits.writeLimitBytesPerSecond
    // A follower acknowledges entries without applying them, so it is left out even while another voter is down. A leader
    // must apply what it commits.
    if (isDeep && store !== leader && isOutlier(config, store, presumedLimitOf)) continue
    lowest = {
      bytesPerSecond: bytesPerSecond / writers,
      store,
      isOptional: !isDeep && isOutlier(config, store, limitOf),
    }
  }
  return lowest
}

/** Whether a quorum of voters that reply could take writes much faster than this voter. */
export function isOutlier({ voters, nextVoters }: Config, store: StoreId, limitOf: LimitOf): boolean {
  const fasterLimit = OUTLIER_FACTOR * (limitOf(store)?.bytesPerSecond ?? Infinity)
  const hasFasterMajority = (members: Config['voters']): boolean =>
    2 * members.filter((member) => (limitOf(member.store)?.bytesPerSecond ?? 0) > fasterLimit).length > members.length
  return hasFasterMajority(voters) && (nextVoters.length === 0 || hasFasterMajority(nextVoters))
}
