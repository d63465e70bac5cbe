/** mqtt/mqtt-engine: the message flow of an MQTT broker on a base-kv cluster. Start with engine.ts and host.ts. */
export type { Connection } from './sessions/connection.ts'
export { Engine } from './engine.ts'
export { isQueuedRoute, matchRoutes, queuedMessage, type Route } from './publishing/enqueue.ts'
export { DRAIN_MS, GroupMembers, memberOf, privateFilter } from './groups/group-members.ts'
export { handOverJobs } from './groups/operator-handover.ts'
export type * from './host.ts'
export {
  IN_FLIGHT_DEFAULT,
  MESSAGE_BYTES_MAX,
  PUBLISH_HEADER_BYTES,
  SHARED_PAYLOAD_BYTES,
  sizeOf,
  tooLarge,
} from './packets/message-limits.ts'
export { BURST_BYTES_MAX, UNSENT_BYTES_MAX } from './delivery/message-memory.ts'
export { type OwnedSession, SessionLost } from './sessions/owned-session.ts'
export { fromBytes, keptPacket, toBytes } from './packets/packet-bytes.ts'
export { checkConnect, CONNECT_BYTES_MAX, ConnectRefused } from './packets/packet-checks.ts'
export type * from './packets/packet.ts'
export type { ReadProperties } from './packets/properties.ts'
export * from './packets/reasons.ts'
export { retainedMessage, RetainedMessages } from './retained/retained-messages.ts'
export { isPermanent } from './retry.ts'
export type { AttachedSession } from './sessions/session-life.ts'
export {
  type SessionOptions,
  Sessions,
  storedSubscription,
  subscriptionOf,
  withPrincipal,
} from './sessions/sessions.ts'
export { makeStrict, PARSER_MEMBERS, type PrivateParser } from './packets/strict-parser.ts'
export { Wills } from './sessions/wills.ts'
export { within } from './within.ts'
