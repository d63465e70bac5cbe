/**
 * Log replication on the leader.
 *
 * Messages may be lost, duplicated or reordered. A match index therefore decreases only when the follower restarts, and
 * a rejection applies only to the index it names. If two heartbeat responses show no progress, the leader sends an
 * empty append to detect loss, even when the in-flight window is full.
 */
import type { Core, LeaderState } from './core.ts'
import { entryBytes } from './log-view.ts'
import { addedAt } from './generation.ts'
import { type PeerProgress, toProbe, toReplicate, toSnapshot } from './progress.ts'
import { isSilentTo } from './stuck-leader.ts'
import { type Entry, type Message, MessageType } from './types.ts'

/** Sends pending entries to every follower. */
export function sendAppends(core: Core, leading: LeaderState): void {
  for (const peer of leading.peers.values()) {
    if (!peer.self && mayContact(core, peer) && !isSilentTo(core, peer)) sendTo(core, leading, peer)
  }
}

/**
 * Invariant: a member is contacted only after the entry that added it has committed. The first message creates the
 * replica, so a truncated entry would otherwise leave an orphan replica whose ID blocks a later, lower one.
 *
 * For a learner, the commit index is the proof. A voter cannot wait for that proof: a restart can lower the commit
 * index, and only voters can advance it again. Nor does it need to, because `changeMembers` promotes only members of a
 * committed configuration. That holds even if the promotion itself is later truncated.
 */
function mayContact(core: Core, peer: PeerProgress): boolean {
  return peer.voter || addedAt(peer.member.replica) <= core.commit
}

function sendTo(core: Core, leading: LeaderState, peer: PeerProgress): void {
  const { log, options } = core
  if (peer.state === 'snapshot') return
  if (peer.next - 1 < log.snapshotIndex) {
    offerSnapshot(core, peer)
    return
  }
  if (peer.state === 'probe') {
    if (peer.paused) return
    const entries = peer.next <= log.last ? log.slice(peer.next, log.last, options.appendBytesMax) : noEntries
    sendAppend(core, peer, entries)
    peer.paused = true
    return
  }
  while (peer.next <= log.last && !peer.inflight.full && peer.next - 1 >= log.snapshotIndex) {
    // A learner is not paced: a membership change is waiting for it. Nor is a follower during a leadership transfer.
    const isPaced = peer.next <= core.commit && peer.voter && !leading.transfer && leading.pace.isBusy(core.nowMs)
    if (isPaced && peer.catchUpCredit <= 0) break
    const entries = log.slice(peer.next, log.last, options.appendBytesMax)
    sendAppend(core, peer, entries)
    let bytes = 0
    for (const entry of entries) bytes += entryBytes(entry)
    if (isPaced) for (const { data } of entries) peer.catchUpCredit -= data.length
    peer.next += entries.length
    peer.inflight.add(peer.next - 1, bytes)
  }
  if (peer.next > log.last) sendCommit(core, peer)
}

/** Sends an AppendEntries message starting at the follower's next index. */
function sendAppend(core: Core, peer: PeerProgress, entries: readonly Entry[]): void {
  const prev = peer.next - 1
  // Callers ensure that `prev` is not compacted, so its term is known.
  const fields = { index: prev, logTerm: core.log.term(prev) as number, commit: core.commit, entries }
  core.send(core.message(MessageType.append, peer.member, fields))
  peer.commitSent = core.commit
}

/** Announces a new commit index in a heartbeat that needs no response. The next regular heartbeat covers a loss. */
export function sendCommit(core: Core, peer: PeerProgress): void {
  if (!isNoticeDue(core, peer)) return
  core.send(core.message(MessageType.heartbeat, peer.member, { commit: announceCommit(core, peer) }))
}

const isNoticeDue = (core: Core, peer: PeerProgress): boolean =>
  peer.commitSent < Math.min(core.commit, peer.match, core.noticeUpTo)

/** The commit index for a heartbeat that is about to be sent. */
export function announceCommit(core: Core, peer: PeerProgress): number {
  // Cap the commit index at the match index: the follower's later entries may conflict with the leader's.
  const commit = Math.min(core.commit, peer.match)
  peer.commitSent = Math.max(peer.commitSent, commit)
  return commit
}

function offerSnapshot(core: Core, peer: PeerProgress): void {
  toSnapshot(peer, core.log.snapshotIndex, core.nowMs)
  core.send(core.message(MessageType.snapshotOffer, peer.member, { snapshot: core.log.snapshot() }))
}

/** Starts a new heartbeat round. */
export function sendHeartbeats(core: Core, leading: LeaderState): void {
  startRound(core, leading)
  leading.sentRounds.push({ round: leading.round, sentMs: core.nowMs })
  for (const peer of leading.peers.values()) sendHeartbeat(core, leading, peer)
}

/** Starts a round that leaves out the followers that get shared heartbeats. It confirms no read and renews no lease. */
export function sendUnsharedHeartbeats(core: Core, leading: LeaderState): void {
  startRound(core, leading)
  for (const peer of leading.peers.values()) if (!isShared(core, peer)) sendHeartbeat(core, leading, peer)
}

export const isShared = ({ nowMs, options }: Core, { sharedMs }: PeerProgress): boolean =>
  nowMs - sharedMs < 2 * options.heartbeatIntervalMs

function startRound(core: Core, leading: LeaderState): void {
  leading.round = ++core.roundCount
  leading.heartbeatDueMs = core.nowMs + core.options.heartbeatIntervalMs
}

function sendHeartbeat(core: Core, { round }: LeaderState, peer: PeerProgress): void {
  if (peer.self || !mayContact(core, peer) || isSilentTo(core, peer)) return
  const fields = { commit: announceCommit(core, peer), round, index: core.log.snapshotIndex + 1 }
  core.send(core.message(MessageType.heartbeat, peer.member, fields))
}

export function onAppendResponse(core: Core, leading: LeaderState, peer: PeerProgress, message: Message): void {
  const { index, reject } = message
  const wasReplicating = peer.state === 'replicate'
  peer.respondedMs = core.nowMs
  peer.isFollowing = true
  if (!reject && peer.match < Math.min(index, core.commit)) peer.catchingUpMs = core.nowMs
  if (reject) onRejection(core, peer, message)
  else if (index <= core.log.last) onMatch(peer, index)
  // The last follower's response to an entry usually leaves nothing to commit or to send.
  const isSettled = wasReplicating && index <= core.commit && leading.transfer === null && !hasUnsent(core, peer)
  if (!isSettled) leading.dirty = true
}

const hasUnsent = (core: Core, peer: PeerProgress): boolean =>
  peer.state !== 'replicate' || peer.next <= core.log.last || isNoticeDue(core, peer)

function onMatch(peer: PeerProgress, index: number): void {
  peer.match = Math.max(peer.match, index)
  peer.inflight.free(index)
  if (peer.state === 'replicate') peer.next = Math.max(peer.next, peer.match + 1)
  // A stale response below the match index must not end probing.
  else if (peer.state === 'probe') {
    if (index >= peer.match) toReplicate(peer)
  } else if (peer.match >= peer.offered) toReplicate(peer)
}

function onRejection(core: Core, peer: PeerProgress, message: Message): void {
  const { index, hintIndex, hintTerm } = message
  if (peer.state === 'snapshot') return
  // Ignore stale rejections.
  if (peer.state === 'probe' ? index !== peer.next - 1 : index <= peer.match || index >= peer.next) return
  const likelyMatch = core.log.lastWithTermAtMost(Math.min(hintIndex, index - 1), hintTerm)
  toProbe(peer, Math.min(likelyMatch + 1, index))
}

export function onHeartbeatResponse(core: Core, leading: LeaderState, peer: PeerProgress, message: Message): void {
  if (message.round > leading.round) return
  peer.round = Math.max(peer.round, message.round)
  peer.isFollowing = true
  const { force: isSnapshotArriving } = message
  if (isSnapshotArriving) peer.catchingUpMs = core.nowMs
  leading.dirty = true
  onFollowerAlive(core, leading, peer, message.hintIndex)
}

/** The follower has answered a heartbeat. Resends what it seems to have lost. */
export function onFollowerAlive(core: Core, leading: LeaderState, peer: PeerProgress, syncMs: number): void {
  peer.respondedMs = core.nowMs
  peer.syncMs = syncMs
  const isBehind = peer.match < core.log.last
  if (peer.state === 'snapshot') {
    // The offer may be lost, or the pull failed.
    if (core.nowMs - peer.offeredMs >= core.options.electionTimeoutMs) offerSnapshot(core, peer)
  } else if (peer.state === 'probe' ? peer.paused : isBehind && peer.match === peer.matchAtHeartbeat) {
    // Without entries, because heartbeats overtake appends: those that were sent may still be on their way.
    if (peer.next - 1 < core.log.snapshotIndex) offerSnapshot(core, peer)
    else sendAppend(core, peer, noEntries)
  }
  peer.matchAtHeartbeat = isBehind ? peer.match : -1
  if (hasUnsent(core, peer)) leading.dirty = true
}

/** Falls back to probing after messages to the follower were lost. */
export function onUnreachable(leading: LeaderState, peer: PeerProgress): void {
  if (peer.state !== 'replicate') return
  toProbe(peer, peer.match + 1)
  leading.dirty = true
}

/**
 * Resets the match index of a restarted follower, whose disk may have been rolled back. Trusting the old index could
 * make it commit conflicting entries or never catch up.
 */
export function onRestarted(leading: LeaderState, peer: PeerProgress): void {
  const next = peer.match + 1
  peer.match = 0
  peer.syncMs = null
  toProbe(peer, next)
  leading.dirty = true
}

const noEntries: readonly Entry[] = []
