import { KvError, type KvErrorCode, needsFeatureLevel, receivedReason } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'

const codes: Readonly<Record<number, KvErrorCode>> = {
  [v1.ReplyCode.BAD_VERSION]: 'BadVersion',
  [v1.ReplyCode.TRY_LATER]: 'TryLater',
  [v1.ReplyCode.BAD_REQUEST]: 'BadRequest',
  [v1.ReplyCode.INTERNAL_ERROR]: 'InternalError',
  [v1.ReplyCode.OUTCOME_UNKNOWN]: 'OutcomeUnknown',
  [v1.ReplyCode.NO_SPACE]: 'NoSpace',
  [v1.ReplyCode.CORRUPT]: 'Corrupt',
  [v1.ReplyCode.PERMISSION_DENIED]: 'PermissionDenied',
  [v1.ReplyCode.UNIMPLEMENTED]: 'Unimplemented',
  [v1.ReplyCode.LEASE_ENDED]: 'LeaseEnded',
  [v1.ReplyCode.HISTORY_LOST]: 'HistoryLost',
}

/** The error in a reply. An unknown code from a newer node proves nothing, so the outcome is unknown. */
export function errorOf({ code, message, hint, reason }: v1.PipelineResult.$Properties): KvError {
  // Only the node checks these limits, and its hint for them is the generic one.
  if (reason === 'transactionTooLarge') hint = 'split the transaction'
  // The library sends no empty key, but a node of release 0.8.0 takes a put that keeps a TTL for a write without a key.
  if (message === 'the key is empty') return needsFeatureLevel('keeping a TTL', 6)
  return new KvError(codes[code ?? 0] ?? 'OutcomeUnknown', message || `the node returned code ${code}`, {
    ...(hint && { hint }),
    reason: receivedReason(reason),
  })
}
