/**
 * ReadIndex and lease reads.
 *
 * A read may be served at the commit index once a quorum has acknowledged a heartbeat round sent after the read
 * arrived. The leader numbers the rounds and never reuses a number, so a delayed response cannot confirm a later read.
 * Waiting reads share one round; reads that arrive while it is in flight share the next. A new leader holds reads until
 * it has committed an entry of its own term, because its commit index may be stale before that.
 */
import type { LogIndex } from '@base-kv/base'
import { hasMember } from './config.ts'
import type { Core, LeaderState } from './core.ts'
import type { PeerProgress } from './progress.ts'
import { majorityOf, quorumValue } from './quorum.ts'
import { sendHeartbeats } from './replication.ts'
import type { Member } from './types.ts'

/** The lease is renewed for this many election timeouts after a lease read. */
const LEASE_IDLE_TIMEOUTS = 2

export const termCommitted = (core: Core, leading: LeaderState): boolean => core.commit >= leading.termStart

/** Whether reads depend on periodic heartbeat rounds, to repeat a lost round or to renew the lease. */
export const needsRounds = ({ nowMs, options }: Core, leading: LeaderState): boolean =>
  leading.readsWaiting.length + leading.readsInRound.length > 0 ||
  (options.lease && nowMs - leading.leaseReadMs < LEASE_IDLE_TIMEOUTS * options.electionTimeoutMs)

/**
 * Starts a heartbeat round if reads are waiting and no read round is in flight.
 * @returns whether it did
 */
export function startReadRound(core: Core, leading: LeaderState): boolean {
  if (leading.readsWaiting.length === 0 || leading.readsInRound.length > 0) return false
  if (!termCommitted(core, leading)) return false
  sendHeartbeats(core, leading)
  joinRound(core, leading)
  return true
}

/** Assigns the waiting reads to the round that was just sent. */
export function joinRound(core: Core, leading: LeaderState): void {
  if (!termCommitted(core, leading)) return
  for (const request of leading.readsWaiting) {
    leading.readsInRound.push({ request, index: core.commit, round: leading.round })
  }
  leading.readsWaiting.length = 0
}

/** Releases the reads whose round a quorum has acknowledged. */
export function confirmReads(core: Core, leading: LeaderState): void {
  if (leading.sentRounds.length <= 1 && leading.readsInRound.length === 0) return
  const acked = quorumRound(leading)
  while (leading.sentRounds.length > 1 && (leading.sentRounds[1] as { round: number }).round <= acked) {
    leading.sentRounds.shift()
  }
  const { readsInRound } = leading
  let count = 0
  for (const read of readsInRound) {
    if (read.round > acked) break
    core.out.reads.push({ request: read.request, index: read.index as LogIndex })
    count++
  }
  if (count > 0) readsInRound.splice(0, count)
}

/**
 * The index for a read that `followers` have confirmed outside a heartbeat round. The commit index may have advanced since
 * the read began, which only makes it fresher.
 */
export function confirmedReadIndex(core: Core, leading: LeaderState, followers: readonly Member[]): LogIndex | null {
  const isMajority = (peers: readonly PeerProgress[]): boolean => {
    let count = 0
    for (const { self, member } of peers) if (self || hasMember(followers, member)) count++
    return peers.length === 0 || count >= majorityOf(peers.length)
  }
  const isQuorum = isMajority(leading.voters) && isMajority(leading.nextVoters)
  return isQuorum && termCommitted(core, leading) ? (core.commit as LogIndex) : null
}

/** The latest round that a quorum has acknowledged. The leader acknowledges its own rounds immediately. */
function quorumRound(leading: LeaderState): number {
  return quorumValue(leading, (peer) => (peer.self ? leading.round : peer.round))
}

/**
 * A follower rejects votes for the minimum election timeout after a heartbeat, so the lease starts when the latest
 * acknowledged round was sent. It lasts only `leaseShare` of that timeout, to allow for clock drift. Expiry is checked
 * against the clock on each read, because a timer could fire late.
 */
export function leaseReadIndex(core: Core, leading: LeaderState): LogIndex | null {
  const { options, nowMs } = core
  leading.leaseReadMs = nowMs
  if (!options.lease || core.hibernating || leading.transfer !== null || leading.leaseRevoked) return null
  if (!termCommitted(core, leading)) return null
  if (!onlySelf(leading)) {
    const acked = quorumRound(leading)
    let sentMs = Number.NEGATIVE_INFINITY
    for (const sent of leading.sentRounds) if (sent.round <= acked) sentMs = sent.sentMs
    if (sentMs < leading.leaseFromMs || nowMs >= sentMs + options.leaseShare * options.electionTimeoutMs) return null
  }
  return core.commit as LogIndex
}

const onlySelf = (leading: LeaderState): boolean =>
  leading.voters.every((peer) => peer.self) && leading.nextVoters.every((peer) => peer.self)
