/**
 * Leadership on slow disks. Each follower reports its sync time in heartbeat responses, and a leader compares it with its
 * own. A slow disk is therefore avoided only if there are faster ones, and a group of slow disks is slow but has a leader.
 */
import type { Core, LeaderState } from './core.ts'
import type { PeerProgress } from './progress.ts'
import { jointVoteResult } from './quorum.ts'

/** One disk counts as faster than another by this factor. A smaller one would move leadership at random. */
const FASTER_BY = 4
/** Waits for a slow disk assume syncs of at most this many election timeouts, so that a hung disk cannot prolong them. */
const SYNC_TIMEOUTS_MAX = 10

/** Whether the leader's sync has taken an election timeout, and a quorum without it is up to date and much faster. */
export function shouldGiveWay(core: Core, leading: LeaderState): boolean {
  const { stalledMs, log, disk, options } = core
  if (stalledMs < options.electionTimeoutMs) return false
  const isFaster = ({ syncMs }: PeerProgress): boolean => syncMs !== null && FASTER_BY * syncMs <= stalledMs
  const isUpToDate = ({ match }: PeerProgress): boolean => match === log.last || match > disk.stable
  return isQuorum(leading, (peer) => isActive(core, peer) && isFaster(peer) && isUpToDate(peer))
}

/** Whether the voter's disk is so slow that, as the leader, it would give way again. */
export function wouldGiveWay(core: Core, leading: LeaderState, { syncMs }: PeerProgress): boolean {
  if (syncMs === null || syncMs < core.options.electionTimeoutMs) return false
  const isFaster = (peer: PeerProgress): boolean => FASTER_BY * (peer.self ? core.syncMs : (peer.syncMs ?? 0)) <= syncMs
  return isQuorum(leading, (peer) => isActive(core, peer) && isFaster(peer))
}

export const isActive = ({ nowMs, options }: Core, { self, respondedMs }: PeerProgress): boolean =>
  self || nowMs - respondedMs < options.electionTimeoutMs

export const isQuorum = ({ voters, nextVoters }: LeaderState, counts: (peer: PeerProgress) => boolean): boolean =>
  jointVoteResult(voters.map(counts), nextVoters.map(counts)) === 'won'

/** Whether a vote would wait for a sync that may never end. Such a replica must not help to depose a leader. */
export const isDiskHung = ({ stalledMs, options }: Core): boolean =>
  stalledMs >= SYNC_TIMEOUTS_MAX * options.electionTimeoutMs

/** The time to allow for `count` consecutive syncs. */
export const timeForSyncsMs = (core: Core, count: number, syncMs: number): number =>
  count * Math.min(syncMs, SYNC_TIMEOUTS_MAX * core.options.electionTimeoutMs)
