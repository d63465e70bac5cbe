/**
 * A leader that has work and makes no progress lets the others take over, whatever the cause. It cannot tell whether they
 * are able to: a healthy voter may be cut off from the leader alone.
 *
 * So it does not step down. It sends nothing for long enough that its followers start an election. If they have a quorum
 * without it, they depose it. Otherwise their pre-vote fails, and it resumes in the same term and still serves reads.
 */
import type { Core, LeaderState } from './core.ts'
import { isActive, isQuorum, timeForSyncsMs } from './slow-disk.ts'

/** In election timeouts: how long an entry may take beyond its syncs. Under overload it waits in queues for seconds. */
const STUCK_AFTER = 10
/** The same, while the leader's own sync hangs. */
const STUCK_ON_DISK_AFTER = 2
/** In election timeouts: a follower campaigns after at most two. */
const SILENT_FOR = 3
/** In election timeouts: the pause after a silence that no other voter used. A follower may need it to catch up. */
const RETRY_AFTER = 12

/** Call it on each tick. @param hasWork whether commands are waiting to be proposed */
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
  if (stuckMs < allowedMs(core, leading) || !isQuorum(leading, ({ self }) => !self)) return
  leading.silentUntilMs = nowMs + core.stretched(SILENT_FOR * options.electionTimeoutMs)
  leading.checkQuorumFromMs = leading.silentUntilMs
  leading.progressMs = leading.silentUntilMs + RETRY_AFTER * options.electionTimeoutMs
}

const isOnDisk = ({ stalledMs, options }: Core): boolean => stalledMs >= options.electionTimeoutMs

/** An entry may wait for a sync in flight before its own, on the slowest disk that it needs. */
function allowedMs(core: Core, { peers }: LeaderState): number {
  let syncMs = core.lastSyncMs
  for (const peer of peers.values()) if (peer.voter && isActive(core, peer)) syncMs = Math.max(syncMs, peer.syncMs ?? 0)
  const timeouts = isOnDisk(core) ? STUCK_ON_DISK_AFTER : STUCK_AFTER
  return core.stretched(timeouts * core.options.electionTimeoutMs) + timeForSyncsMs(core, 3, syncMs)
}

export const isSilent = ({ nowMs, leading }: Core): boolean => leading !== null && nowMs < leading.silentUntilMs
