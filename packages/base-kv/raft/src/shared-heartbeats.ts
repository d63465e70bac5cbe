/**
 * Heartbeats that the driver exchanges for all its groups at once. While a follower is replicating normally, the driver
 * lists the group in one message per peer, and the leader leaves that follower out of its periodic heartbeat round. No
 * `Message` or `Ready` batch is needed, unless the commit index or the follower's progress calls for one.
 *
 * A shared heartbeat only repeats what the follower already knows about term and leader. Anything else, such as a new term
 * or a hibernating follower, makes the follower refuse it, and the leader returns to ordinary heartbeats. Reads and leases
 * never depend on one.
 */
import type { LogIndex, StoreId, Term } from '@base-kv/base'
import { sameMember } from './config.ts'
import type { Core, LeaderState } from './core.ts'
import { learnFromHeartbeat } from './follower.ts'
import { announceCommit, onFollowerAlive } from './replication.ts'
import { isSilentTo } from './stuck-leader.ts'
import type { Member, SharedHeartbeat } from './types.ts'

export function takeSharedHeartbeats(
  core: Core,
  leading: LeaderState,
  canShare: (store: StoreId) => boolean,
): SharedHeartbeat[] {
  const heartbeats: SharedHeartbeat[] = []
  if (core.hibernating) return heartbeats
  for (const peer of leading.peers.values()) {
    if (peer.self || !canShare(peer.member.store) || !peer.isFollowing || peer.state !== 'replicate') continue
    if (isSilentTo(core, peer)) continue
    peer.sharedMs = core.nowMs
    heartbeats.push({
      leader: core.self,
      follower: peer.member,
      term: core.term as Term,
      commit: announceCommit(core, peer) as LogIndex,
      logStart: (core.log.snapshotIndex + 1) as LogIndex,
    })
  }
  return heartbeats
}

/** @returns whether this replica is an awake follower of that leader in that term */
export function onSharedHeartbeat(core: Core, { leader, follower, term, commit, logStart }: SharedHeartbeat): boolean {
  if (core.role !== 'follower' || core.hibernating || !sameMember(follower, core.self)) return false
  if (term !== core.term || core.leader === null || !sameMember(leader, core.leader)) return false
  core.leaderContactMs = core.nowMs
  core.timerStartMs = core.nowMs
  learnFromHeartbeat(core, commit, logStart)
  return true
}

/** @param syncMs null if the follower refused the heartbeat */
export function onSharedHeartbeatReply(core: Core, leading: LeaderState, from: Member, syncMs: number | null): void {
  const peer = leading.peers.get(from.store)
  if (!peer || peer.self || !sameMember(peer.member, from)) return
  if (syncMs !== null) return onFollowerAlive(core, leading, peer, syncMs)
  peer.isFollowing = false
  peer.sharedMs = Number.NEGATIVE_INFINITY
}
