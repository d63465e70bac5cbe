/** The reason codes of MQTT 5. They are kept beside the errors, which applications of a host see as they are. */
import { KvError } from '@base-kv/base'

export const Reason = {
  noSubscriptionExisted: 0x11,
  unspecified: 0x80,
  malformedPacket: 0x81,
  protocolError: 0x82,
  clientIdInvalid: 0x85,
  badCredentials: 0x86,
  notAuthorized: 0x87,
  serverUnavailable: 0x88,
  serverBusy: 0x89,
  shuttingDown: 0x8b,
  badAuthenticationMethod: 0x8c,
  keepAliveTimeout: 0x8d,
  sessionTakenOver: 0x8e,
  filterInvalid: 0x8f,
  topicInvalid: 0x90,
  receiveMaximumExceeded: 0x93,
  topicAliasInvalid: 0x94,
  packetTooLarge: 0x95,
  quotaExceeded: 0x97,
  administrativeAction: 0x98,
  sharedSubscriptionsUnsupported: 0x9e,
} as const

export type Reason = (typeof Reason)[keyof typeof Reason]

const reasons = new WeakMap<Error, Reason>()
const refusals = new WeakSet<Error>()

export function withReason<Thrown extends Error>(reason: Reason, error: Thrown): Thrown {
  reasons.set(error, reason)
  return error
}

export const reasonError = (reason: Reason, message: string): Error => withReason(reason, new Error(message))

export const violation = (problem: string, reason: Reason = Reason.protocolError): Error =>
  reasonError(reason, `protocol error: ${problem}`)

/** Marks an error that concerns one request alone, and that a retransmission would meet again. */
export function refusal<Thrown extends Error>(reason: Reason, error: Thrown): Thrown {
  refusals.add(error)
  return withReason(reason, error)
}

export const isRefusal = (thrown: unknown): thrown is Error => refusals.has(thrown as Error)

export function reasonOf(thrown: unknown): Reason {
  if (!(thrown instanceof Error)) return Reason.unspecified
  const known = reasons.get(thrown)
  if (known) return known
  if (thrown instanceof KvError) return thrown.code === 'NoSpace' ? Reason.quotaExceeded : Reason.serverBusy
  return reasonOf(thrown.cause)
}
