/** Validates and encodes transactions and renewals. A misspelled field is an error: it could drop a condition. */
import { compareKeys, KvError, limits, ownBytes } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { checkFields, checkFlag, checkObject, wrongType } from '../arguments/check-arguments.ts'
import { type Entry, entryOf, type KeyAt } from '../keys/entry.ts'
import type { Bytes, CallOptions, Lifetime } from '../options.ts'
import {
  badRequest,
  checkedKey,
  checkedValue,
  type IncrementOp,
  type Request,
  type ValueLimit,
  write,
} from '../keys/request.ts'
import { intervalOf, type KeySpan } from '../keys/scan.ts'

export interface PutOptions extends CallOptions, Lifetime {}

/** An absent key has revision 0, and its value satisfies only `!=`. The default relation is `=`. */
export type TxnCheck = { readonly key: Bytes; readonly relation?: '=' | '!=' | '<' | '>' } & (
  { readonly revision: number } | { readonly value: Bytes }
)

export type TxnWrite =
  | { readonly put: { readonly key: Bytes; readonly value: Bytes } & Lifetime }
  | { readonly delete: { readonly key: Bytes } }

/** Holds if the span has exactly these keys, at these revisions. */
export interface SpanCheck extends KeySpan {
  /** The items of a scan with `metadata`, or objects like them. */
  readonly keys: readonly { readonly key: Bytes; readonly revision?: number }[]
}

/** The argument of `txn`. */
export interface AnyTransaction {
  readonly checks?: readonly (TxnCheck | SpanCheck)[]
  /** Applied in order if all checks hold. */
  readonly writes?: readonly (TxnWrite | IncrementOp)[]
  /** Applied if a check fails. */
  readonly otherwise?: readonly (TxnWrite | IncrementOp)[]
  /** Keys to read before the writes. */
  readonly gets?: readonly Bytes[]
}

export interface RenewOptions extends CallOptions {
  /** Replaces the key's TTL. At least 1,000. */
  readonly ttlMs?: number | undefined
}

export interface TxnResult {
  /** Whether all checks held. */
  readonly succeeded: boolean
  /** The revision of every key written; 0 if nothing was. */
  readonly revision: number
  /** One per key of `gets`. */
  readonly entries: (Entry | undefined)[]
}

const { EQ, NE, LT, GT } = v1.TxnCheck.Relation
const RELATIONS = new Map([
  ['=', EQ],
  ['!=', NE],
  ['<', LT],
  ['>', GT],
])

export interface TxnEncoding {
  /** For the puts and increments that have no TTL or lease of their own. */
  readonly lifetime?: Lifetime | undefined
  /** See `yield_to_waiters` in kv.proto. */
  readonly yieldToWaiters?: boolean
  /** See `TxnTurn` in kv.proto. */
  readonly turn?: v1.TxnTurn.$Properties | undefined
}

/** The TTL, lease or `keepTtl` in an object, which may be anything that a JavaScript caller passes. */
export function lifetimeIn(source: Lifetime | undefined): Lifetime | undefined {
  const ttlMs = source?.ttlMs ?? undefined
  const lease = source?.lease ?? undefined
  // Any other value than a boolean is refused when the write is encoded.
  const keepTtl = source?.keepTtl === false ? undefined : (source?.keepTtl ?? undefined)
  return ttlMs === undefined && lease === undefined && keepTtl === undefined ? undefined : { ttlMs, lease, keepTtl }
}

/** @throws KvError BadRequest */
export function keepsTtl({ ttlMs, lease, keepTtl }: Lifetime): boolean {
  checkFlag(keepTtl, 'keepTtl')
  if (keepTtl && (ttlMs != null || lease != null))
    throw badRequest('a put that keeps the TTL cannot also have a TTL or lease', 'give one of them')
  return Boolean(keepTtl)
}

/** @throws KvError BadRequest */
export function encodeTxn(
  txn: AnyTransaction,
  limit: ValueLimit,
  { lifetime, yieldToWaiters, turn }: TxnEncoding = {},
): { request: Request; decode(reply: Uint8Array): TxnResult } {
  checkShape(txn, 'the transaction', ['checks', 'writes', 'otherwise', 'gets'])
  const checks = listOf(txn.checks, 'checks', limits.txnReadsMax).map((check) =>
    isSpanCheck(check) ? spanCheckToWire(check) : checkToWire(check, limit),
  )
  const listed = checks.reduce((sum, { span }) => sum + (span?.keys?.length ?? 0), 0)
  if (listed > limits.txnSpanKeysMax) throw tooManySpanKeys()
  const writes = listOf(txn.writes, 'writes', limits.batchOpsMax).map((op) => writeToWire(op, limit, lifetime))
  const otherwise = listOf(txn.otherwise, 'otherwise', limits.batchOpsMax).map((op) => writeToWire(op, limit, lifetime))
  const gets = listOf(txn.gets, 'gets', limits.txnReadsMax).map((key) => ownBytes(checkedKey(key)))
  const parts: Part[] = [
    ...checks.map(({ key, value, span }) => ({ key: key ?? span?.span?.start ?? NO_BYTES, value })),
    ...[...writes, ...otherwise].map(({ key, value, increment, putKeepTtl }) => ({
      key: key ?? (increment ?? putKeepTtl)?.key ?? NO_BYTES,
      value: value ?? putKeepTtl?.value,
    })),
    ...gets.map((key) => ({ key })),
  ]
  if (parts.length === 0) throw badRequest('the transaction is empty', 'give at least one check, write or get')
  // Before encoding too, so that a huge request is not copied first.
  checkSize(parts.reduce((sum, { key, value }) => sum + key.length + (value?.length ?? 0), 0))
  const body = v1.TxnRequest.encode({
    checks,
    writes,
    otherwise,
    gets,
    ...(yieldToWaiters && { yieldToWaiters }),
    ...(turn && { turn }),
  }).finish()
  checkSize(body.length)
  const home = parts.reduce((a, b) => (compareKeys(a.key, b.key) <= 0 ? a : b)).key
  return {
    request: { ...write('txn', home, body), isWrite: writes.length + otherwise.length > 0 },
    decode(bytes) {
      const reply = v1.TxnReply.decode(bytes)
      const entries = gets.map((key, index) => entryOf(key, reply.gets[index] ?? {}))
      return { succeeded: reply.succeeded, revision: reply.revision, entries }
    },
  }
}

/** @throws KvError BadRequest */
export function encodeRenew(keyAt: KeyAt, newTtlMs?: number): { request: Request; decode(reply: Uint8Array): boolean } {
  const ttlMs = newTtlMs == null ? null : checkedTtl(newTtlMs)
  const wire = { ...keyAtToWire(keyAt, 'the key to renew'), ttlMs }
  return {
    // Repeating a renewal is harmless, so it needs no request ID, unless it could undo a later change of the TTL.
    request: { ...write('renew', wire.key, v1.KeyAt.encode(wire).finish()), isWrite: ttlMs !== null },
    decode: (bytes) => v1.RenewReply.decode(bytes).alive,
  }
}

interface Part {
  readonly key: Uint8Array
  readonly value?: Uint8Array | null | undefined
}

const NO_BYTES = new Uint8Array()

function checkSize(bytes: number): void {
  if (bytes <= limits.txnBytesMax) return
  throw badRequest(
    `a transaction of ${bytes} bytes is over the limit of ${limits.txnBytesMax}`,
    'split the transaction',
  )
}

function checkShape(value: object, name: string, fields: readonly string[]): void {
  checkObject(value, name, `{ ${fields.slice(0, 2).join(', ')} }`)
  checkFields(value, name, fields)
}

function listOf<T>(list: readonly T[] | undefined, name: string, lengthMax: number): T[] {
  if (list === undefined) return []
  if (!Array.isArray(list)) throw wrongType(name, 'an array', list, 'put a single item in brackets')
  if (list.length <= lengthMax) return Array.from<T>(list)
  throw badRequest(`${name} has ${list.length} items, the limit is ${lengthMax}`, 'split the transaction')
}

function checkToWire(check: TxnCheck, limit: ValueLimit): v1.TxnCheck.$Properties {
  checkShape(check, 'a check', ['key', 'revision', 'value', 'relation'])
  const key = checkedKey(check.key)
  const relation = RELATIONS.get(check.relation ?? '=')
  if (relation === undefined) throw badRequest(`unknown relation "${check.relation}"`, 'use =, !=, < or >')
  const { revision, value } = check as { revision?: number; value?: Bytes }
  if (revision !== undefined && value === undefined) return { key, relation, revision: checkedRevision(revision) }
  if (value !== undefined && revision === undefined) return { key, relation, value: checkedValue(value, limit) }
  throw badRequest(
    'a check must have exactly one of revision and value',
    'use revision 0 to require that the key is absent',
  )
}

const isSpanCheck = (check: TxnCheck | SpanCheck): check is SpanCheck =>
  typeof check === 'object' && check !== null && ['keys', 'prefix', 'start', 'end'].some((field) => field in check)

export const tooManySpanKeys = (): KvError =>
  badRequest(`a transaction can scan or list at most ${limits.txnSpanKeysMax} keys`, 'give a limit, or a narrower span')

function spanCheckToWire(check: SpanCheck): v1.TxnCheck.$Properties {
  checkShape(check, 'a span check', ['prefix', 'keys', 'start', 'end'])
  const { keys } = check
  if (!Array.isArray(keys))
    throw wrongType('the keys of a span check', 'an array', keys, 'list each key of the span as { key, revision }')
  if (keys.length > limits.txnSpanKeysMax) throw tooManySpanKeys()
  if (keys.some((one) => typeof one === 'object' && one?.revision == null))
    throw badRequest('a key of a span check has no revision', 'scan with metadata (--metadata in the CLI)')
  return {
    span: { span: intervalOf(check), keys: Array.from(keys, (one) => keyAtToWire(one, 'a key of a span check')) },
  }
}

/** @throws KvError BadRequest */
export function incrementToWire({ key: name, delta = 1, ttlMs }: IncrementOp['increment']): {
  key: Uint8Array
  delta: number
  ttlMs: number | null
} {
  const key = checkedKey(name)
  if (typeof delta !== 'number') throw wrongType('the delta', 'a number', delta, 'call increment(key, delta, options)')
  if (!Number.isSafeInteger(delta)) throw badRequest(`invalid delta ${delta}`, 'use an integer within ±(2^53 - 1)')
  return { key, delta, ttlMs: ttlMs == null ? null : checkedTtl(ttlMs) }
}

function writeToWire(op: TxnWrite | IncrementOp, limit: ValueLimit, fallback?: Lifetime): v1.TxnWrite.$Properties {
  checkShape(op, 'a write', ['put', 'delete', 'increment'])
  if (Number('put' in op) + Number('delete' in op) + Number('increment' in op) !== 1) {
    throw badRequest(
      'a write must have exactly one of put, delete and increment',
      'for example { put: { key, value } }',
    )
  }
  if ('increment' in op) {
    checkShape(op.increment, 'an increment', ['key', 'delta', 'ttlMs'])
    const { ttlMs, lease } = lifetimeIn(op.increment) ?? fallback ?? {}
    if (lease) throw badRequest('an increment cannot take a lease', 'give the lease in each put, not in the options')
    return { increment: incrementToWire({ ...op.increment, ttlMs }) }
  }
  if ('delete' in op) {
    checkShape(op.delete, 'a delete', ['key'])
    return { key: checkedKey(op.delete.key) }
  }
  checkShape(op.put, 'a put', ['key', 'value', 'ttlMs', 'lease', 'keepTtl'])
  if (op.put.value === undefined) throw badRequest('a put has no value', 'add one, or use delete')
  const lifetime = lifetimeIn(op.put) ?? { ...fallback, keepTtl: op.put.keepTtl ?? fallback?.keepTtl }
  const { ttlMs, lease } = lifetime
  const put = { key: checkedKey(op.put.key), value: checkedValue(op.put.value, limit) }
  if (keepsTtl(lifetime)) return { putKeepTtl: put }
  if (ttlMs === undefined) return lease === undefined ? put : { ...put, lease: keyAtToWire(lease, 'the lease') }
  if (lease !== undefined) throw badRequest('a key cannot have both a TTL and a lease', 'give one of them')
  return { ...put, ttlMs: checkedTtl(ttlMs) }
}

/** @throws KvError BadRequest */
export function checkedTtl(ttlMs: number): number {
  if (typeof ttlMs !== 'number') throw wrongType('ttlMs', 'a number', ttlMs, 'pass a time in milliseconds')
  if (Number.isInteger(ttlMs) && ttlMs >= limits.ttlMinMs && ttlMs <= limits.ttlMaxMs) return ttlMs
  throw badRequest(`invalid TTL of ${ttlMs} ms`, 'use whole milliseconds, from one second to ten years')
}

function keyAtToWire(keyAt: KeyAt, name: string) {
  checkObject(keyAt, name, '{ key, revision }')
  return { key: checkedKey(keyAt.key), revision: checkedRevision(keyAt.revision) }
}

function checkedRevision(revision: number): number {
  if (typeof revision !== 'number')
    throw wrongType(
      'revision',
      'a number',
      revision,
      revision === undefined ? 'getEntry returns it' : 'write it without quotes',
    )
  if (Number.isSafeInteger(revision) && revision >= 0) return revision
  throw badRequest(`invalid revision ${String(revision)}`, 'use an integer from 0 to 2^53 - 1')
}
