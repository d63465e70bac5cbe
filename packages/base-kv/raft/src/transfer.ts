/**
 * Leadership transfer. The leader rejects proposals until the target has the whole log, then sends it timeoutNow.
 * Voters ignore the lease in that election, so lease reads stop when the transfer starts. Once timeoutNow is sent they
 * stay off for the rest of the term, because it can be delayed arbitrarily.
 */
import type { StoreId } from '@base-kv/base'
import { isJoint, sameMember } from './config.ts'
import type { Core, LeaderState } from './core.ts'
import type { PeerProgress } from './progress.ts'
import { becomeFollower } from './roles.ts'
import { MessageType, type TransferResult } from './types.ts'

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
  const contactMs = Math.max(peer.respondedMs, leading.checkQuorumFromMs)
  if (nowMs - contactMs >= core.options.electionTimeoutMs) return { ok: false, reason: 'notAlive' }
  if (peer.state !== 'replicate' || core.log.last - peer.match > LAG_ENTRIES_MAX) {
    return { ok: false, reason: 'notCaughtUp' }
  }
  leading.transfer = { target, deadlineMs: nowMs + core.options.electionTimeoutMs, sent: false }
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

/** Stops leading and asks the voter with the longest log to take over, which saves the others an election timeout. */
export function handOver(core: Core, leading: LeaderState): void {
  let best: PeerProgress | undefined
  for (const peer of leading.peers.values()) {
    if (!peer.self && peer.voter && peer.match >= core.commit && peer.match > (best?.match ?? 0)) best = peer
  }
  if (best && !sameMember(best.member, core.self)) sendTimeoutNow(core, leading, best)
  becomeFollower(core, core.term, null)
}

function sendTimeoutNow(core: Core, leading: LeaderState, peer: PeerProgress): void {
  leading.leaseRevoked = true
  core.send(core.message(MessageType.timeoutNow, peer.member))
}
