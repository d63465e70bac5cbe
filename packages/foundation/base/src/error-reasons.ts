/**
 * Reasons tell apart errors that share a code. The code that creates an error names its reason, and every transport sends
 * it with the error.
 */

type SentReason =
  /** The service has no such command or query. */
  | 'unknownKind'
  /** A pipeline operation is empty, which is how a node decodes one that it does not know. */
  | 'unknownOperation'
  /** A batch that was logged at feature level 1 spans ranges. */
  | 'spansRanges'
  | 'transactionTooLarge'
  /** The write is too old for the range to know whether it was applied. */
  | 'belowHorizon'
  /** A decide command names no pending transaction. */
  | 'transactionAborted'
  | 'decommissioned'
  | 'replicasMissing'
  | 'tooManyFeeds'
  | 'serviceNotHosted'
  | 'tokenExpired'
  /** A token has an unknown key while its issuer's keys cannot be loaded. */
  | 'issuerUnavailable'

/** Why a connection could not be made, the most telling first. grpc-js and Node.js report these only as text. */
const dialTexts = {
  connectionClosed: 'Failed to connect',
  notGrpc: 'Protocol error',
  connectionRefused: 'ECONNREFUSED',
}

type DialReason = keyof typeof dialTexts

export const dialReasons = Object.keys(dialTexts) as DialReason[]

export const dialReason = (text: string): DialReason | undefined =>
  dialReasons.find((reason) => text.includes(dialTexts[reason]))

/** These arise only on the caller's side. `alreadyLeader` means that the target of a leader transfer leads the range. */
type CallerReason = 'noToken' | 'handshakeFailed' | 'batchTooLarge' | 'foreignCluster' | 'alreadyLeader'

export type ErrorReason = SentReason | DialReason | CallerReason

/** The reason of an error from another process. A reason of a later release matches no comparison, so it is passed on as it is. */
export const receivedReason = (sent: string | null | undefined): ErrorReason | undefined =>
  (sent as ErrorReason | '') || undefined
