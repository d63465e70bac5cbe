/** Checks an incoming message's recipient, sender and term, then dispatches it. Malformed messages are dropped. */
import { configMembers, hasMember, memberOf, sameMember } from './config.ts'
import type { Core } from './core.ts'
import { campaign, onPreVote, onPreVoteResponse, onVote, onVoteResponse } from './election.ts'
import { onAppend, onHeartbeat, onSnapshotOffer } from './follower.ts'
import { onSleep, onSleepResponse, wakeUp } from './hibernation.ts'
import { toProbe } from './progress.ts'
import { onAppendResponse, onHeartbeatResponse } from './replication.ts'
import { becomeFollower } from './roles.ts'
import { type Message, MessageType } from './types.ts'

export function step(core: Core, message: Message): void {
  const { from, to, type } = message
  if (to.store !== core.self.store || from.store === core.self.store) return
  if (to.replica !== core.self.replica) {
    // A lower replica ID on this store was removed permanently; a higher one has not been created yet.
    if (to.replica < core.self.replica && type !== MessageType.gone) {
      core.send({ ...core.message(MessageType.gone, from), from: to })
    }
    return
  }
  // Drop delayed messages from a replica that a newer one on the same store has replaced.
  const known = memberOf(core.config, from.store)
  if (known && known.replica > from.replica) return
  if (!nonWaking.has(type) && !isLateProbe(core, message)) wakeUp(core, false)
  switch (type) {
    case MessageType.preVote:
      return onPreVote(core, message)
    case MessageType.vote:
      return onVote(core, message)
    case MessageType.preVoteResponse:
      return onPreVoteResponse(core, message)
    case MessageType.voteResponse:
    case MessageType.appendResponse:
    case MessageType.heartbeatResponse:
    case MessageType.sleepResponse:
      return onResponse(core, message)
    case MessageType.append:
    case MessageType.heartbeat:
    case MessageType.snapshotOffer:
    case MessageType.timeoutNow:
    case MessageType.sleep:
      return onLeaderMessage(core, message)
    case MessageType.gone:
      return onGone(core, message)
    case MessageType.wake:
  }
}

/** Messages that do not end hibernation: late responses, and the hibernation handshake itself. */
const nonWaking: ReadonlySet<MessageType> = new Set([
  MessageType.preVoteResponse,
  MessageType.voteResponse,
  MessageType.appendResponse,
  MessageType.heartbeatResponse,
  MessageType.sleep,
  MessageType.sleepResponse,
])

/** An empty append that brings no news. The request to hibernate can overtake it, and its response would not wake the leader. */
const isLateProbe = (core: Core, { type, term, entries, index, commit }: Message): boolean =>
  core.hibernating &&
  type === MessageType.append &&
  term === core.term &&
  entries.length === 0 &&
  Math.max(index, commit) <= core.commit

function onResponse(core: Core, message: Message): void {
  const { from, term, type } = message
  if (term > core.term) {
    // Ignore the term of a removed member, which could otherwise depose leaders indefinitely.
    if (hasMember(configMembers(core.config), from)) becomeFollower(core, term, null)
    return
  }
  if (term < core.term) return
  if (type === MessageType.voteResponse) return onVoteResponse(core, message)
  const peer = core.leading?.peers.get(from.store)
  if (!core.leading || !peer || !sameMember(peer.member, from)) return
  if (type === MessageType.appendResponse) onAppendResponse(core, core.leading, peer, message)
  else if (type === MessageType.heartbeatResponse) onHeartbeatResponse(core, core.leading, peer, message)
  else onSleepResponse(core, core.leading, peer, message)
}

function onLeaderMessage(core: Core, message: Message): void {
  const { from, term, type } = message
  if (term < core.term) {
    // Send the newer term to the stale leader. Otherwise this replica would ignore that leader indefinitely.
    const needsResponse = type !== MessageType.timeoutNow && type !== MessageType.sleep
    if (needsResponse) {
      core.sendInTerm(core.message(MessageType.appendResponse, from, { reject: true, index: message.index }))
    }
    return
  }
  if (term > core.term || core.role === 'candidate' || core.role === 'preCandidate') becomeFollower(core, term, from)
  else if (core.leading) return
  else if (core.leader === null) {
    core.leader = from
    core.lostLeader = null
    core.out.status = true
  } else if (!sameMember(core.leader, from)) return
  // Any message shows that the leader is alive, even an append that will be rejected.
  core.leaderContactMs = core.nowMs
  core.timerStartMs = core.nowMs
  switch (type) {
    case MessageType.append:
      return onAppend(core, message)
    case MessageType.heartbeat:
      return onHeartbeat(core, message)
    case MessageType.snapshotOffer:
      return onSnapshotOffer(core, message)
    case MessageType.sleep:
      return onSleep(core, message)
    case MessageType.timeoutNow:
      campaign(core, true)
  }
}

/** The peer's replica no longer exists. This only pauses appends to it; membership is unaffected. */
function onGone(core: Core, message: Message): void {
  const peer = core.leading?.peers.get(message.from.store)
  if (!peer || !sameMember(peer.member, message.from)) return
  toProbe(peer, peer.match + 1)
  peer.paused = true
}
