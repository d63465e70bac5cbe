/** A transaction request: decoding, validation, and the part of it that falls into a span. */
import { KvError, limits } from '@base-kv/base/internal'
import { v1 } from '@base-kv/protocol/internal'
import { keyBytes } from '@base-kv/storage/internal'
import { MONOTONIC_TTL_MAX_MS } from '../expiry/quorum-clock.ts'
import {
  batches,
  checkKey,
  checkRevision,
  checkTtl,
  checkValue,
  EMPTY,
  KvCommand,
  type KvLimits,
  overLimit,
  tryDecode,
} from '../kv-commands.ts'
import { LastDecoded } from '../last-decoded.ts'
import { END, holds, type Span, successor, toKey } from '../spans.ts'
import { type KeyAt, keyAtToWire, toKeyAt } from '../state/entry.ts'

/** The keys that a command needs. */
export interface Claim {
  /** They conflict with every lock. */
  readonly writes: readonly string[]
  /** They conflict with exclusive locks. */
  readonly reads: readonly string[]
}

export interface Check {
  readonly key: string
  readonly relation: v1.TxnCheck.Relation
  readonly revision: number | null
  readonly value: Uint8Array | null
}

export interface Write {
  readonly key: string
  /** null deletes. */
  readonly value: Uint8Array | null
  readonly ttlMs: number | null
  readonly lease: KeyAt | null
}

export interface Txn {
  readonly checks: readonly Check[]
  readonly writes: readonly Write[]
  readonly otherwise: readonly Write[]
  readonly gets: readonly string[]
}

export const NO_TXN: Txn = { checks: [], writes: [], otherwise: [], gets: [] }

const toWrite = ({ key, value = null, ttlMs = null, lease }: v1.TxnWrite.$Properties): Write => ({
  key: toKey(key),
  value,
  ttlMs,
  lease: lease ? toKeyAt(lease) : null,
})

const writeToWire = ({ key, value, ttlMs, lease }: Write): v1.TxnWrite.$Properties => ({
  key: keyBytes(key),
  value,
  ttlMs,
  lease: lease && keyAtToWire(lease),
})

export const toTxn = ({ checks, writes, otherwise, gets }: v1.TxnRequest.$Properties): Txn => ({
  checks: (checks ?? []).map(({ key, relation, revision = null, value = null }) => ({
    key: toKey(key),
    relation: relation ?? v1.TxnCheck.Relation.EQ,
    revision,
    value,
  })),
  writes: (writes ?? []).map(toWrite),
  otherwise: (otherwise ?? []).map(toWrite),
  gets: (gets ?? []).map(toKey),
})

export const txnToWire = ({ checks, writes, otherwise, gets }: Txn): v1.TxnRequest.$Properties => ({
  checks: checks.map((check) => ({ ...check, key: keyBytes(check.key) })),
  writes: writes.map(writeToWire),
  otherwise: otherwise.map(writeToWire),
  gets: gets.map(keyBytes),
})

/**
 * Decodes a Txn or Batch command. Its home is the key that routes it, and whose range deduplicates its retries.
 * @throws if the bytes are malformed
 */
export const decodeTxn = (kind: number, body: Uint8Array): RoutedTxn =>
  (kind === KvCommand.txn ? fromTxn : fromBatch).decode(body)

export interface RoutedTxn {
  readonly txn: Txn
  readonly home: string
  /** The lock whose waiters go first. Only the leader reads this, before it logs the command. */
  readonly yieldsAt?: string | undefined
}

const fromTxn = new LastDecoded((body): RoutedTxn => {
  const request = v1.TxnRequest.decode(body)
  const txn = toTxn(request)
  return {
    txn,
    home: extentOf(txn)?.start ?? '',
    yieldsAt: request.yieldToWaiters ? (txn.checks[0]?.key ?? '') : undefined,
  }
})

const fromBatch = new LastDecoded((body): RoutedTxn => {
  const writes = batches
    .decode(body)
    .ops.map((op) =>
      toWrite({ key: (op.put ?? op.delete)?.key ?? EMPTY, value: op.put ? (op.put.value ?? EMPTY) : null }),
    )
  return { txn: { ...NO_TXN, writes }, home: writes[0]?.key ?? '' }
})

export const hasLongTtl = (txn: Txn): boolean =>
  bothBranches(txn).some(({ ttlMs }) => (ttlMs ?? 0) > MONOTONIC_TTL_MAX_MS)

/** False also if the request cannot be decoded. */
export function onlyDeletes(decode: () => { readonly txn: Txn }): boolean {
  const request = tryDecode(decode)
  return !(request instanceof KvError) && bothBranches(request.txn).every(({ value }) => value === null)
}

export const bothBranches = ({ writes, otherwise }: Txn): readonly Write[] =>
  otherwise.length === 0 ? writes : writes.concat(otherwise)

export const isEmpty = ({ checks, writes, otherwise, gets }: Txn): boolean =>
  checks.length + writes.length + otherwise.length + gets.length === 0

export const writtenKeys = (txn: Txn): string[] => bothBranches(txn).map(({ key }) => key)

export const readKeys = ({ checks, gets }: Txn): string[] => [...checks.map(({ key }) => key), ...gets]

export const keysOf = (txn: Txn): string[] => writtenKeys(txn).concat(readKeys(txn))

export const claimOf = (txn: Txn): Claim => ({ writes: writtenKeys(txn), reads: readKeys(txn) })

/** The smallest span that holds all keys; null if there are none. */
export function extentOf(txn: Txn): Span | null {
  if (isEmpty(txn)) return null
  let first = END
  let last = ''
  const include = (key: string): void => {
    if (key < first) first = key
    if (key > last) last = key
  }
  for (const { key } of bothBranches(txn)) include(key)
  for (const { key } of txn.checks) include(key)
  for (const key of txn.gets) include(key)
  return { start: first, end: successor(last) }
}

export function partOf({ checks, writes, otherwise, gets }: Txn, span: Span): Txn {
  const inside = ({ key }: { readonly key: string }) => holds(span, key)
  return {
    checks: checks.filter(inside),
    writes: writes.filter(inside),
    otherwise: otherwise.filter(inside),
    gets: gets.filter((key) => holds(span, key)),
  }
}

function checkTxnSize(txn: Txn, bytes: number): KvError | null {
  const writes = txn.writes.length + txn.otherwise.length
  const reads = txn.checks.length + txn.gets.length
  if (isEmpty(txn)) return new KvError('BadRequest', 'the transaction is empty')
  return (
    overLimit('the transaction', bytes, 'bytes', limits.txnBytesMax, 'transactionTooLarge') ??
    overLimit('the transaction', writes, 'writes', limits.batchOpsMax, 'transactionTooLarge') ??
    overLimit('the transaction', reads, 'checks and gets', limits.txnReadsMax, 'transactionTooLarge')
  )
}

export function checkTxn(txn: Txn, bytes: number, kvLimits: KvLimits): KvError | null {
  let error = checkTxnSize(txn, bytes)
  for (const key of readKeys(txn)) error ??= checkKey(key)
  for (const check of txn.checks) error ??= checkCheck(check)
  for (const write of bothBranches(txn)) error ??= checkKey(write.key) ?? checkWrite(write, kvLimits)
  return error
}

function checkCheck({ relation, revision, value }: Check): KvError | null {
  if (!(relation in v1.TxnCheck.Relation)) return new KvError('BadRequest', `unknown relation ${relation}`)
  if (revision !== null) return checkRevision(revision)
  return value ? null : new KvError('BadRequest', 'a check needs a revision or a value')
}

function checkWrite({ value, ttlMs, lease }: Write, kvLimits: KvLimits): KvError | null {
  if (!value) return ttlMs !== null || lease ? new KvError('BadRequest', 'a delete cannot have a TTL or lease') : null
  const badLease =
    lease &&
    (checkKey(lease.key) ??
      checkRevision(lease.revision) ??
      overLimit('the lease key', lease.key.length, 'bytes', limits.leaseKeyBytesMax))
  return checkTtl(ttlMs) ?? badLease ?? checkValue(value, kvLimits)
}

export const checkReplySize = (gets: readonly v1.GetReply.$Properties[]): KvError | null =>
  overLimit(
    'the reply to the transaction',
    gets.reduce((sum, { value }) => sum + (value?.length ?? 0), 0),
    'bytes',
    limits.txnBytesMax,
    'transactionTooLarge',
  )

export const branchOf = (txn: Txn, succeeded: boolean): readonly Write[] => (succeeded ? txn.writes : txn.otherwise)
