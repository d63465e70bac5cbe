/**
 * A leader that has work and makes no progress lets the others take over, if that can help. A successor that cannot commit
 * either would not even serve reads, so voters that would hold up any leader do not count.
 *
 * The leader cannot tell whether the remaining voters are able to commit: one that does not answer may be dead, or cut off
 * from the leader alone. So it does not step down. It sends them nothing for long enough that they start an election. If they
 * are a quorum, they depose it. Otherwise their pre-vote fails, and it resumes in the same term.
 */
import type { Core, LeaderState } from './core.ts'
import type { PeerProgress } from './progress.ts'
import { isActive, isHung, isQuorum, timeForSyncsMs } from './slow-disk.ts'

/** In election timeouts: how long an entry may take beyond its syncs. Under overload it waits in queues for seconds. */
const STUCK_AFTER = 10
/** In election timeouts: replaces `STUCK_AFTER` while the leader's own sync hangs. */
const STUCK_ON_DISK_AFTER = 2
/** In election timeouts: how long a stuck leader stays silent. A follower campaigns after at most two. */
const SILENT_FOR = 3
/**
 * In election timeouts: the extra wait before the next silence if no voter took over. A follower may need that time to
 * catch up.
 */
const RETRY_AFTER = 12
/** In election timeouts: a follower that is catching up acknowledges more entries this often, beyond its syncs. */
const CATCH_UP_WITHIN = 2
/** In election timeouts: the longest wait for a part of a snapshot, or for its installation, that still counts as progress. */
const SNAPSHOT_PART_WITHIN = 30

/**
 * Call it on each tick.
 * @param hasWork whether commands are waiting to be proposed
 */
export function giveWayIfStuck(core: Core, leading: LeaderState, hasWork: boolean): void {
  const { nowMs, log, options } = core
  // Entries wait to be applied for many reasons that another leader would share. A hung disk is not one of them.
  const done = isOnDisk(core) ? core.applied : Math.min(core.commit, core.disk.stable)
  if ((done === log.last && !hasWork) || done !== leading.doneIndex) {
    leading.doneIndex = done
    leading.progressMs = nowMs
    return
  }
  const stuckMs = nowMs - Math.max(leading.progressMs, leading.checkQuorumFromMs)
  if (stuckMs < allowedMs(core, leading)) return
  const couldTakeOver = (peer: PeerProgress): boolean => !peer.self && !isHeldUp(core, peer)
  if (!isQuorum(leading, couldTakeOver)) return
  // The voters that are held up keep hearing from the leader, and so refuse their votes.
  for (const peer of leading.peers.values()) peer.isSilenced = peer.voter && couldTakeOver(peer)
  leading.silentUntilMs = nowMs + core.stretched(SILENT_FOR * options.electionTimeoutMs)
  leading.checkQuorumFromMs = leading.silentUntilMs
  leading.progressMs = leading.silentUntilMs + RETRY_AFTER * options.electionTimeoutMs
}

/** Whether a follower answers, but lacks entries for a reason that another leader would not remove. */
function isHeldUp(core: Core, peer: PeerProgress): boolean {
  if (!isActive(core, peer) || peer.match === core.log.last) return false
  // The sync time includes a stalled flush or read. A voter that has stored more than this leader still had a working log.
  if (isHung(core, peer.syncMs ?? 0)) return peer.match <= core.disk.stable
  const withinMs = CATCH_UP_WITHIN * core.options.electionTimeoutMs + timeForSyncsMs(core, 2, peer.syncMs ?? 0)
  const isCatchingUp = core.nowMs - peer.catchingUpMs < withinMs
  return isCatchingUp || (peer.match < core.commit && core.options.isLowOnSpace?.(peer.member) === true)
}

/** Whether this follower's snapshot has made progress lately. One that has stopped arriving may be the leader's fault. */
export const isSnapshotArriving = ({ nowMs, pullProgressMs, options }: Core): boolean =>
  pullProgressMs !== null && nowMs - pullProgressMs < SNAPSHOT_PART_WITHIN * options.electionTimeoutMs

const isOnDisk = ({ stalledMs, options }: Core): boolean => stalledMs >= options.electionTimeoutMs

/** An entry may wait for a sync in flight before its own, on the slowest disk that it needs. */
function allowedMs(core: Core, { peers }: LeaderState): number {
  let syncMs = core.lastSyncMs
  for (const peer of peers.values()) {
    // Waiting for a voter whose disk hangs cannot help while the leader's own does too.
    const isInVain = isHung(core, peer.syncMs ?? 0) && isHung(core, core.stalledMs)
    if (peer.voter && isActive(core, peer) && !isInVain) syncMs = Math.max(syncMs, peer.syncMs ?? 0)
  }
  const timeouts = isOnDisk(core) ? STUCK_ON_DISK_AFTER : STUCK_AFTER
  return core.stretched(timeouts * core.options.electionTimeoutMs) + timeForSyncsMs(core, 3, syncMs)
}

export const isSilentTo = ({ nowMs, leading }: Core, peer: PeerProgress): boolean =>
  peer.isSilenced && leading !== null && nowMs < leading.silentUntilMs
