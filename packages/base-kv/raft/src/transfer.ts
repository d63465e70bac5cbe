/**
 * Leadership transfer. The leader rejects proposals until the target has the whole log, then sends it timeoutNow.
 * Voters ignore the lease in that election, so lease reads stop when the transfer starts. Once timeoutNow is sent they
 * stay off for the rest of the term, because it can be delayed arbitrarily.
 */
import type { StoreId } from '@base-kv/base'
import { isJoint } from './config.ts'
import type { Core, LeaderState } from './core.ts'
import type { PeerProgress } from './progress.ts'
import { sendCommit } from './replication.ts'
import { becomeFollower } from './roles.ts'
import { isHung, isQuorum, timeForSyncsMs, wouldGiveWay } from './slow-disk.ts'
import { MessageType, type StepDownReason, type TransferResult } from './types.ts'

/** Maximum lag of a target. With proposals rejected, it catches up within a round trip or two. */
const LAG_ENTRIES_MAX = 4096

export function transferLeader(core: Core, target: StoreId): TransferResult {
  const { leading, nowMs } = core
  if (!leading) return { ok: false, reason: 'notLeader' }
  if (leading.transfer) return { ok: false, reason: 'transferring' }
  if (target === core.self.store) return { ok: false, reason: 'self' }
  if (isJoint(core.config)) return { ok: false, reason: 'joint' }
  const peer = leading.peers.get(target)
  if (!peer?.voter) return { ok: false, reason: 'notVoter' }
  const isAlive = ({ respondedMs }: PeerProgress): boolean =>
    nowMs - Math.max(respondedMs, leading.checkQuorumFromMs) < core.options.electionTimeoutMs
  if (!isAlive(peer)) return { ok: false, reason: 'notAlive' }
  const isCaughtUp = ({ state, match }: PeerProgress): boolean =>
    state === 'replicate' && core.log.last - match <= LAG_ENTRIES_MAX
  // Unlike this leader, a successor serves no reads until it has committed an entry.
  const helpsCommit = (voter: PeerProgress): boolean =>
    voter.self || voter === peer || (isAlive(voter) && isCaughtUp(voter) && !isHung(core, voter.syncMs ?? 0))
  if (!isCaughtUp(peer) || wouldGiveWay(core, leading, peer) || !isQuorum(leading, helpsCommit)) {
    return { ok: false, reason: 'notCaughtUp' }
  }
  // The target syncs the last entry and then its vote, and each may have to wait for a sync in flight.
  const deadlineMs = nowMs + core.options.electionTimeoutMs + timeForSyncsMs(core, 4, peer.syncMs ?? core.syncMs)
  leading.transfer = { target, deadlineMs, sent: false }
  leading.dirty = true
  core.out.status = true
  return { ok: true }
}

/** Sends timeoutNow once the target has the whole log. */
export function continueTransfer(core: Core, leading: LeaderState): void {
  const { transfer } = leading
  if (!transfer || transfer.sent) return
  const peer = leading.peers.get(transfer.target)
  if (peer?.match !== core.log.last) return
  transfer.sent = true
  sendTimeoutNow(core, leading, peer)
}

export function abortLateTransfer(core: Core, leading: LeaderState): void {
  if (!leading.transfer || core.nowMs < leading.transfer.deadlineMs) return
  leading.transfer = null
  core.out.status = true
}

/**
 * Stops leading and asks the voter with the longest log, and among those the fastest disk, to take over. That saves the
 * others an election timeout.
 */
export function handOver(
  core: Core,
  leading: LeaderState,
  reason: StepDownReason,
  isEligible: (peer: PeerProgress) => boolean = () => true,
): void {
  const [best] = [...leading.peers.values()]
    .filter((peer) => !peer.self && peer.voter && peer.match >= core.commit && isEligible(peer))
    .sort((a, b) => b.match - a.match || (a.syncMs ?? 0) - (b.syncMs ?? 0))
  if (best) sendTimeoutNow(core, leading, best)
  becomeFollower(core, core.term, null, reason)
}

function sendTimeoutNow(core: Core, leading: LeaderState, peer: PeerProgress): void {
  leading.leaseRevoked = true
  // The successor then applies what this leader committed while it is still a follower.
  core.noticeUpTo = Math.max(core.noticeUpTo, core.commit)
  sendCommit(core, peer)
  core.send(core.message(MessageType.timeoutNow, peer.member))
}
