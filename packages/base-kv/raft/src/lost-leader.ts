/**
 * Elects a successor at once when the driver reports that the leader's connections have closed, as they do when its process ends.
 *
 * Each follower that gets the report forgets the leader, so that it grants pre-votes, and starts a pre-vote of its own. A
 * follower that still hears the leader rejects it as usual, so a majority must have lost the leader.
 *
 * The followers get the report at almost the same time, so random delays would have to be long to separate them. Instead each
 * pre-vote carries a rank, and a pre-candidate gives way to a higher one. If that elects no leader, the election timer does.
 */
import type { StoreId } from '@base-kv/base'
import { configVoters } from './config.ts'
import type { Core } from './core.ts'
import { wakeUp } from './hibernation.ts'
import type { Message } from './types.ts'

export function forgetLeader(core: Core, store: StoreId): void {
  if (core.leading || core.leader?.store !== store) return
  wakeUp(core, true)
  core.leader = null
  core.leaderContactMs = Number.NEGATIVE_INFINITY
  core.lostLeader = store
  core.out.status = true
}

/**
 * Whether this replica should lead rather than the sender of a pre-vote: the more recent log wins, then the shorter of the
 * two random election timeouts.
 */
export function outranks({ log, timeoutMs, self }: Core, { logTerm, index, hintIndex, from }: Message): boolean {
  const lead = log.lastTerm - logTerm || log.last - index || hintIndex - Math.ceil(timeoutMs)
  return lead === 0 ? self.store < from.store : lead > 0
}

/**
 * Whether a pre-candidate that has a majority should still wait. With five voters, two can both collect a majority before the
 * lower one hears of the higher. So it waits for every voter except the lost leader, but at most for a heartbeat interval.
 */
export function mayHaveRival({ config, preVotes, lostLeader, nowMs, timerStartMs, options }: Core): boolean {
  if (nowMs - timerStartMs >= options.heartbeatIntervalMs) return false
  return configVoters(config).some(({ store }) => store !== lostLeader && !preVotes.get(store))
}
