/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  allPages, type BrokerState, CLEAN_EXPIRY_SECONDS, type Codec, currentIncarnation, type Decoder, deliveryCalls,
  DistCommand, DistQuery, type Encoder, type InboxCall, inboxCalls, InboxCommand, Inboxes, InboxQuery,
  INCARNATIONS_PER_MS, inParts, insertedBytes, type InsertRequest, type InsertTarget, isCleanSession, isMembersTopic,
  isUnsupported, type Membership, membershipOf, membersTopic, type OfClient, openBrokerState, type Page,
  pageWithSome, type PartsOptions, publishedTopic, type PublishId, QUEUED_ID_MAX, recordToken, RetainCommand, Retained,
  RetainQuery, Routes, type SeenTokens, type StateCaller, SWEEP,
} from './internal.ts'
export { memberRoute, needsLevel2, routesOfSession, stampOfNow, STAMPS_A_MS } from './released.ts'
