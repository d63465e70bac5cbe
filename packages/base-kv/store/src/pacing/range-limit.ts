/** Which voter's compaction debt limits the writes to a range. Pure. */
import type { StoreId } from '@base-kv/base/internal'
import { impairmentLimits } from '@base-kv/landscape/internal'
import type { Config } from '@base-kv/raft/internal'
import type { WriteLimit } from '../health/peer-status.ts'

/** A voter is an outlier if the limit of the range's quorum is this many times higher than its own. */
const OUTLIER_FACTOR = 4

type LimitOf = (store: StoreId) => WriteLimit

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
  for (const { store } of [...config.voters, ...config.nextVoters]) {
    const { bytesPerSecond, writers } = limitOf(store)
    if (bytesPerSecond / writers >= lowest.bytesPerSecond) continue
    const isDeep = bytesPerSecond < impairmentLimits.writeLimitBytesPerSecond
    const isSpare = isOutlier(config, store, limitOf)
    // A leader must apply what it commits, so it keeps to its own limit until another voter has taken over.
    if (isDeep && isSpare && store !== leader) continue
    lowest = { bytesPerSecond: bytesPerSecond / writers, store, isOptional: isSpare && !isDeep }
  }
  return lowest
}

/** Whether a quorum could take writes much faster than this voter. */
export function isOutlier({ voters, nextVoters }: Config, store: StoreId, limitOf: LimitOf): boolean {
  const fasterLimit = OUTLIER_FACTOR * limitOf(store).bytesPerSecond
  const hasFasterMajority = (members: Config['voters']): boolean =>
    2 * members.filter((member) => limitOf(member.store).bytesPerSecond > fasterLimit).length > members.length
  return hasFasterMajority(voters) && (nextVoters.length === 0 || hasFasterMajority(nextVoters))
}
