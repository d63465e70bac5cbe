/**
 * Chooses the messages that travel on a link's control stream, where they can overtake appends: those of heartbeats, elections
 * and hibernation. The messages that each request causes stay together on the Raft stream, because a second frame would cost both
 * nodes another system call.
 */
import { MessageType } from '@base-kv/raft'
import { peerMessageType } from './peer-messages.ts'
import { isOutgoingRaft, type Outgoing } from './raft-wire.ts'

const CONTROL_TYPES: ReadonlySet<unknown> = new Set([
  peerMessageType('heartbeats'),
  peerMessageType('heartbeatsReply'),
  MessageType.heartbeat,
  MessageType.heartbeatResponse,
  MessageType.preVote,
  MessageType.preVoteResponse,
  MessageType.vote,
  MessageType.voteResponse,
  // These must keep their order with heartbeats, which announce commits and wake a follower.
  MessageType.timeoutNow,
  MessageType.sleep,
  MessageType.sleepResponse,
  MessageType.wake,
])

interface StreamBatch {
  readonly isControl: boolean
  readonly batch: readonly Outgoing[]
}

const isControl = (one: Outgoing): boolean => CONTROL_TYPES.has(isOutgoingRaft(one) ? one.message.type : one.type)

/** The batch with the first message comes first, so that the order rarely changes on a link without a backlog. */
export function splitByStream(messages: readonly Outgoing[]): StreamBatch[] {
  const first = messages[0] !== undefined && isControl(messages[0])
  if (messages.every((one) => isControl(one) === first)) return [{ isControl: first, batch: messages }]
  return [first, !first].map((kind) => ({ isControl: kind, batch: messages.filter((one) => isControl(one) === kind) }))
}
