/**
 * An idle group hibernates (quiesces): it sends no heartbeats and runs no timers. The leader sends `sleep` to each
 * active follower, which agrees if it has applied the whole log. The leader hibernates once all of them have agreed.
 * The driver must call `wake` when a member's node fails or an inactive one returns.
 *
 * Waking restarts the CheckQuorum window and the election timer, and invalidates the lease.
 */
import { configMembers, isJoint, sameMember } from './config.ts'
import type { Core, LeaderState } from './core.ts'
import type { PeerProgress } from './progress.ts'
import { sendHeartbeats } from './replication.ts'
import { joinRound, termCommitted } from './reads.ts'
import { type Message, MessageType } from './types.ts'

/** Election timeouts of inactivity before the leader proposes hibernation. */
const IDLE_ELECTION_TIMEOUTS = 2

export const isAskingToHibernate = ({ nowMs, options }: Core, { sleepSentMs }: LeaderState): boolean =>
  nowMs - sleepSentMs < options.electionTimeoutMs

/** Asks the followers of an idle group to hibernate. Called after each heartbeat. */
export function proposeHibernation(core: Core, leading: LeaderState): void {
  // Ask at most once per election timeout: while one follower keeps declining, each heartbeat wakes the others again.
  if (isAskingToHibernate(core, leading) || !canHibernate(core, leading)) return
  leading.sleepSentMs = core.nowMs
  // Postpone the next heartbeat, which would wake the followers. With many groups, responses can take over an interval.
  leading.heartbeatDueMs = core.nowMs + core.options.electionTimeoutMs / 2
  for (const peer of leading.peers.values()) {
    if (peer.self) continue
    peer.sleepAckIndex = -1
    if (!isActive(core, leading, peer.respondedMs)) continue
    core.send(
      core.message(MessageType.sleep, peer.member, { index: core.log.last, commit: core.commit, round: leading.round }),
    )
  }
  maybeHibernate(core, leading)
}

export function onSleep(core: Core, message: Message): void {
  const { index, commit, round } = message
  const done = core.log.last === index && core.commit === commit && core.applied === commit
  if (!done || core.disk.stable !== index || core.pull !== null || !core.options.hibernate) return
  hibernate(core)
  core.sendInTerm(core.message(MessageType.sleepResponse, message.from, { index, round }))
}

export function onSleepResponse(core: Core, leading: LeaderState, peer: PeerProgress, message: Message): void {
  if (message.round !== leading.round) return
  peer.sleepAckIndex = message.index
  maybeHibernate(core, leading)
}

function maybeHibernate(core: Core, leading: LeaderState): void {
  if (core.hibernating || !canHibernate(core, leading)) return
  for (const peer of leading.peers.values()) {
    if (!peer.self && isActive(core, leading, peer.respondedMs) && peer.sleepAckIndex !== core.log.last) return
  }
  hibernate(core)
}

/** Enters hibernation and drops the entry cache, since a store may hold thousands of hibernating groups. */
function hibernate(core: Core): void {
  core.hibernating = true
  core.out.status = true
  core.log.trim(core.applying, 0)
}

function canHibernate(core: Core, leading: LeaderState): boolean {
  const { options, log } = core
  if (!options.hibernate || leading.transfer !== null || isJoint(core.config) || !termCommitted(core, leading))
    return false
  if (core.nowMs - leading.lastActivityMs < IDLE_ELECTION_TIMEOUTS * options.electionTimeoutMs) return false
  if (core.commit !== log.last || core.applied !== core.commit || core.disk.stable !== log.last) return false
  if (leading.readsWaiting.length > 0 || leading.readsInRound.length > 0) return false
  for (const peer of leading.peers.values()) {
    if (peer.self || !isActive(core, leading, peer.respondedMs)) continue
    if (peer.state !== 'replicate' || peer.match !== log.last || peer.commitSent < core.commit) return false
  }
  return true
}

/** With a shorter window than that of CheckQuorum, a leader that has lost its quorum would hibernate instead of stepping down. */
function isActive(core: Core, leading: LeaderState, respondedMs: number): boolean {
  return core.nowMs - Math.max(respondedMs, leading.checkQuorumFromMs) < core.checkQuorumMs
}

/**
 * Records activity and ends hibernation. If the cause is a local request (`isLocal`), a follower wakes its peers too.
 */
export function wakeUp(core: Core, isLocal: boolean): void {
  const { leading } = core
  if (leading) leading.lastActivityMs = core.nowMs
  if (!core.hibernating) return
  core.hibernating = false
  core.out.status = true
  core.pauses.restart(core.nowMs)
  // The driver last reported the disk before hibernation, so the value is stale.
  core.diskBusySinceMs = core.dataStalledSinceMs = null
  core.restartTimer()
  if (leading) {
    leading.checkQuorumFromMs = core.nowMs
    leading.leaseFromMs = core.nowMs
    sendHeartbeats(core, leading)
    joinRound(core, leading)
  } else {
    // The leader's silence was agreed and is no sign of failure. Give it an election timeout before granting votes.
    core.leaderContactMs = core.nowMs
    if (!isLocal) return
    // Wake every member, not only the leader: if it has failed, the others must take part in the election.
    for (const member of configMembers(core.config)) {
      if (!sameMember(member, core.self)) core.send(core.message(MessageType.wake, member))
    }
  }
}
