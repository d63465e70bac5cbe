/** Validates a transaction before it is logged. */
import { KvError, limits, needsFeatureLevel } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { checkKey, checkRevision, checkTtl, checkValue, type KvLimits, overLimit } from '../kv-commands.ts'
import { holds } from '../spans.ts'
import { checkIncrement } from '../state/counter.ts'
import {
  bothBranches,
  type Check,
  isEmpty,
  keepsAnyTtl,
  readKeys,
  type RoutedTxn,
  type SpanCheck,
  type Txn,
  type Write,
} from './txn.ts'

function checkTxnSize(txn: Txn, bytes: number): KvError | null {
  const writes = txn.writes.length + txn.otherwise.length
  const reads = txn.checks.length + txn.spans.length + txn.gets.length
  const spanKeys = txn.spans.reduce((sum, { keys }) => sum + keys.length, 0)
  if (isEmpty(txn)) return new KvError('BadRequest', 'the transaction is empty')
  return (
    overLimit('the transaction', bytes, 'bytes', limits.txnBytesMax, 'transactionTooLarge') ??
    overLimit('the transaction', writes, 'writes', limits.batchOpsMax, 'transactionTooLarge') ??
    overLimit('the transaction', reads, 'checks and gets', limits.txnReadsMax, 'transactionTooLarge') ??
    overLimit('the transaction', spanKeys, 'keys in span checks', limits.txnSpanKeysMax, 'transactionTooLarge')
  )
}

export function checkTxn({ txn, request }: RoutedTxn, bytes: number, kvLimits: KvLimits): KvError | null {
  let error = checkTxnSize(txn, bytes) ?? checkAlternatives(request ?? {})
  for (const span of txn.spans) error ??= checkSpanCheck(span)
  for (const key of readKeys(txn)) error ??= checkKey(key)
  for (const check of txn.checks) error ??= checkCheck(check)
  for (const write of bothBranches(txn)) error ??= checkKey(write.key) ?? checkWrite(write, kvLimits)
  return error
}

/** A span check, an increment or a put that keeps a TTL replaces the other fields of its message. */
function checkAlternatives({ checks, writes, otherwise }: v1.TxnRequest.$Properties): KvError | null {
  const isMixedCheck = ({ span, key, relation, revision, value }: v1.TxnCheck.$Properties): boolean =>
    Boolean(span && (key?.length || relation || revision != null || value))
  const isMixedWrite = ({ increment, putKeepTtl, key, value, ttlMs, lease }: v1.TxnWrite.$Properties): boolean =>
    Boolean((increment || putKeepTtl) && ((increment && putKeepTtl) || key?.length || value || ttlMs != null || lease))
  if (checks?.some(isMixedCheck)) return new KvError('BadRequest', 'a check with a span can have no other field')
  return writes?.some(isMixedWrite) || otherwise?.some(isMixedWrite)
    ? new KvError('BadRequest', 'a write with an increment or put_keep_ttl can have no other field')
    : null
}

function checkSpanCheck(span: SpanCheck): KvError | null {
  const { start, end, keys } = span
  const bad = (problem: string): KvError => new KvError('BadRequest', `a span check ${problem}`)
  if (start >= end) return bad('has an empty span')
  // A span that ends with the longest key has a bound of one byte more.
  if (Math.max(start.length, end.length) > limits.keyBytesMax + 1) return bad('has a bound that is longer than a key')
  if (keys.some(({ key }) => !holds(span, key))) return bad('lists a key outside its span')
  if (keys.some(({ revision }) => revision < 1 || checkRevision(revision)))
    return bad('lists a key without a valid revision')
  return new Set(keys.map(({ key }) => key)).size < keys.length ? bad('lists a key twice') : null
}

function checkCheck({ relation, revision, value }: Check): KvError | null {
  if (!(relation in v1.TxnCheck.Relation)) return new KvError('BadRequest', `unknown relation ${relation}`)
  if (revision !== null) return checkRevision(revision)
  return value ? null : new KvError('BadRequest', 'a check needs a revision or a value')
}

function checkWrite({ value, ttlMs, lease, delta }: Write, kvLimits: KvLimits): KvError | null {
  if (delta !== undefined) return checkIncrement({ delta, ttlMs })
  if (!value) return ttlMs !== null || lease ? new KvError('BadRequest', 'a delete cannot have a TTL or lease') : null
  const badLease =
    lease &&
    (checkKey(lease.key) ??
      checkRevision(lease.revision) ??
      overLimit('the lease key', lease.key.length, 'bytes', limits.leaseKeyBytesMax))
  return checkTtl(ttlMs) ?? badLease ?? checkValue(value, kvLimits)
}

const KEEP_TTL_LEVEL = 6

export const keepTtlUnavailable = (): KvError => needsFeatureLevel('keeping a TTL', KEEP_TTL_LEVEL)

/** Why a range at this feature level cannot log the transaction. */
export const refuseLevel = (txn: Txn, level: number): KvError | null =>
  level < KEEP_TTL_LEVEL && keepsAnyTtl(txn) ? keepTtlUnavailable() : null

/** @param bytes the size of the values that it gets */
export const checkReplySize = (bytes: number): KvError | null =>
  overLimit('the reply to the transaction', bytes, 'bytes', limits.txnBytesMax, 'transactionTooLarge')
