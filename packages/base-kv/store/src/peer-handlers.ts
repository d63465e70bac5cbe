/** Which part of a store handles each message of transport/peer-messages.ts. */
import type { StoreParts } from './store-parts.ts'
import type { PeerHandlers } from './transport/peer-messages.ts'

export function createPeerHandlers(parts: StoreParts): PeerHandlers {
  const { gc, fence, merges, checks, levels, leaderChecks, followerReads, space, heartbeats, sources } = parts
  return {
    removalQuery: (from, message) => gc.onQuery(from, message),
    removalNotice: (_from, message) => gc.onRemoved(message),
    fencingNotice: (from, message) => fence.onNotice(from, message),
    absorbedNotice: (_from, message) => gc.onAbsorbed(message),
    merge: (from, message) => merges.onMessage(from, message),
    checkReport: (from, message) => checks.onReport(from, message),
    levelRequest: (from, message) => levels.onRequest(from, message),
    levelReply: (from, message) => levels.onReply(from, message),
    leaderCheck: (from, message) => leaderChecks.onRequest(from, message),
    leaderCheckReply: (from, message) => leaderChecks.onReply(from, message),
    readIndexRequest: (from, message) => followerReads.onRequest(from, message),
    readIndexReply: (_from, message) => followerReads.onReply(message),
    spaceNotice: (from, message) => space.onNotice(from, message),
    heartbeats: (from, message) => heartbeats.onRequest(from, message),
    heartbeatsReply: (from, message) => heartbeats.onReply(from, message),
    sendReport: (from, message) => sources.onReport(from, message),
    sendAdvice: (from, message) => sources.onAdvice(from, message),
  }
}
