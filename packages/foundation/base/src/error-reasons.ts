/**
 * Reasons tell apart errors that share a code. The code that creates an error names its reason, and every transport sends
 * it with the error. Releases up to 0.3.0 send none, so their errors are recognised by their text.
 */

/** The texts are those of released nodes, and so never change. The first match counts. */
const releasedTexts = {
  /** The service has no such command or query, because the node runs an earlier release. */
  unknownKind: /^\S+ has no (?:command|query) /,
  /** A pipeline operation is empty, which is how a node decodes one that it does not know. */
  unknownOperation: /^an operation of the pipeline is empty$/,
  /** A batch spans ranges before `cluster upgrade`. */
  spansRanges: /^keys .* are in different ranges$/s,
  transactionTooLarge: /^the (?:reply to the )?transaction has \d+ [a-z ]+, the limit is/,
  /** The write is too old for the range to know whether it was applied. */
  belowHorizon: /^the write is older than /,
  /** A decide command names no pending transaction. Release 0.4.0 sends no reason for this. */
  transactionAborted: /^the transaction was aborted before it could commit$/,
  /** A node before release 0.4.0 also says this about a span check or an increment in a transaction. */
  emptyKey: /^the key is empty$/,
  decommissioned: /^this node is decommissioned$/,
  replicasMissing: /^waiting for \d+ replicas/,
  tooManyFeeds: /the range has too many open watches/,
  serviceNotHosted: /hosts no store/,
  /** The target of a leader transfer leads the range already. */
  alreadyLeader: / is already the leader\b/,
  /** Older nodes do not know this field of a what-if request. */
  timeLimitRejected: /timeLimitMs/,
  /** A token has an unknown key while its issuer's keys cannot be loaded. Release 0.4.0 sends no reason for this. */
  issuerUnavailable: /^the token .*, whose keys cannot be loaded now$/,
}

type SentReason = keyof typeof releasedTexts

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

/** `tokenExpired` has no released text. The last four arise only on the caller's side. */
export type ErrorReason =
  SentReason | DialReason | 'tokenExpired' | 'noToken' | 'handshakeFailed' | 'batchTooLarge' | 'foreignCluster'

const sentReasons = Object.keys(releasedTexts) as SentReason[]

/**
 * The reason of an error from another process. A reason of a later release matches no comparison, so it is passed on as it is.
 * @param sent the reason that came with the error, if any
 */
export const receivedReason = (sent: string | null | undefined, message: string): ErrorReason | undefined =>
  (sent as ErrorReason | '') || sentReasons.find((reason) => releasedTexts[reason].test(message))
