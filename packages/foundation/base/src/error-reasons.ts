/**
 * Reasons tell apart errors that share a code. They are not sent between processes, so a node's error is recognised by its
 * text. Nodes of every release send these texts: extend a pattern, but never narrow it.
 */

/** The first match counts. Unanchored patterns also match a message that lists the errors of several nodes. */
const patterns = {
  /** The service has no such command or query, because the node runs an earlier release. */
  unknownKind: /^\S+ has no (?:command|query) /,
  /** Release 0.1.0 decodes a pipeline operation that it does not know as an empty one. */
  unknownOperation: /^an operation of the pipeline is empty$/,
  /** A batch spans ranges before `cluster upgrade`. */
  spansRanges: /^keys .* are in different ranges$/s,
  transactionTooLarge: /^the (?:reply to the )?transaction has \d+ [a-z ]+, the limit is/,
  decommissioned: /^this node is decommissioned$/,
  replicasMissing: /^waiting for \d+ replicas/,
  tooManyFeeds: /the range has too many open watches/,
  serviceNotHosted: /hosts no store/,
  /** Older nodes do not know this field of a what-if request. */
  timeLimitRejected: /timeLimitMs/,
  // The texts of grpc-js and Node.js for a failed dial.
  connectionClosed: /Failed to connect/,
  notGrpc: /Protocol error/,
  connectionRefused: /ECONNREFUSED/,
}

type TextReason = keyof typeof patterns

/** `batchTooLarge` arises only in the client, so it needs no pattern. */
export type ErrorReason = TextReason | 'batchTooLarge'

const textReasons = Object.keys(patterns) as TextReason[]

export const reasonOfText = (message: string): ErrorReason | undefined =>
  textReasons.find((reason) => patterns[reason].test(message))
