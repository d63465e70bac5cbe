/**
 * Leadership on slow disks. Each follower reports its sync time in heartbeat responses, and a leader compares it with its
 * own. A slow disk is therefore avoided only if there are faster ones, and a group of slow disks is slow but has a leader.
 */
import { type Core, type LeaderState, syncTimeMs } from './core.ts'
import type { PeerProgress } from './progress.ts'
import { jointVoteResult } from './quorum.ts'

/** One disk counts as faster than another by this factor. A smaller one would move leadership at random. */
const FASTER_BY = 4
/** Waits for a slow disk assume syncs of at most this many election timeouts, so that a hung disk cannot prolong them. */
const SYNC_TIMEOUTS_MAX = 10

/**
 * Whether the leader's sync has taken an election timeout, and a much faster voter would have a quorum. A leader whose log
 * still syncs counts toward that quorum, because it can acknowledge entries as a follower.
 */
export function shouldGiveWay(core: Core, leading: LeaderState): boolean {
  const { stalledMs, logStalledMs, lastSyncMs, options } = core
  if (stalledMs < options.electionTimeoutMs) return false
  const isLogFaster = FASTER_BY * syncTimeMs(logStalledMs, lastSyncMs) <= stalledMs
  return (
    leading.voters.some((peer) => isFasterVoter(core, peer)) &&
    isQuorum(leading, (peer) => (peer.self ? isLogFaster : isFasterVoter(core, peer)))
  )
}

/** Whether another voter is up to date, and syncs much faster than this leader's stalled disk. */
export function isFasterVoter(core: Core, peer: PeerProgress): boolean {
  const { self, syncMs, match } = peer
  if (self || syncMs === null || FASTER_BY * syncMs > core.stalledMs) return false
  return isActive(core, peer) && (match === core.log.last || match > core.disk.stable)
}

/**
 * Whether the voter's disk is so slow that, as the leader, it would give way again. A voter whose flush hangs counts toward
 * the quorum, as in `shouldGiveWay`. Its report does not say whether its log hangs instead, but then it cannot lead at all.
 */
export function wouldGiveWay(core: Core, leading: LeaderState, voter: PeerProgress): boolean {
  const { syncMs } = voter
  if (syncMs === null || syncMs < core.options.electionTimeoutMs) return false
  const isFaster = (peer: PeerProgress): boolean => FASTER_BY * (peer.self ? core.syncMs : (peer.syncMs ?? 0)) <= syncMs
  return isQuorum(leading, (peer) => (peer === voter ? isHung(core, syncMs) : isActive(core, peer) && isFaster(peer)))
}

export const isActive = ({ nowMs, options }: Core, { self, respondedMs }: PeerProgress): boolean =>
  self || nowMs - respondedMs < options.electionTimeoutMs

export const isQuorum = ({ voters, nextVoters }: LeaderState, counts: (peer: PeerProgress) => boolean): boolean =>
  jointVoteResult(voters.map(counts), nextVoters.map(counts)) === 'won'

/** Whether a sync that has taken this long may never end. */
export const isHung = ({ options }: Core, syncMs: number): boolean =>
  syncMs >= SYNC_TIMEOUTS_MAX * options.electionTimeoutMs

/** Whether a vote might never reach the disk. Such a replica must not help to depose a leader. */
export const isLogHung = (core: Core): boolean => isHung(core, core.logStalledMs)

/** The time to allow for `count` consecutive syncs. */
export const timeForSyncsMs = (core: Core, count: number, syncMs: number): number =>
  count * Math.min(syncMs, SYNC_TIMEOUTS_MAX * core.options.electionTimeoutMs)
