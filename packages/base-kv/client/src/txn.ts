/** Validates and encodes transactions and renewals. A misspelled field is an error: it could drop a condition. */
import { compareKeys, limits } from '@base-kv/base/internal'
import { v1 } from '@base-kv/protocol/internal'
import { checkFields, checkObject, wrongType } from './check-arguments.ts'
import { type Entry, entryOf, type KeyAt } from './entry.ts'
import type { Bytes, CallOptions, Lifetime } from './options.ts'
import { badRequest, checkedKey, checkedValue, ownBytes, type Request, type ValueLimit, write } from './request.ts'

export interface PutOptions extends CallOptions, Lifetime {}

/** An absent key has revision 0, and its value satisfies only `!=`. The default relation is `=`. */
export type TxnCheck = { readonly key: Bytes; readonly relation?: '=' | '!=' | '<' | '>' } & (
  { readonly revision: number } | { readonly value: Bytes }
)

export type TxnWrite =
  | { readonly put: { readonly key: Bytes; readonly value: Bytes } & Lifetime }
  | { readonly delete: { readonly key: Bytes } }

export interface Transaction {
  readonly checks?: readonly TxnCheck[]
  /** Applied if all checks hold. The last write of a key wins. */
  readonly writes?: readonly TxnWrite[]
  /** Applied if a check fails. */
  readonly otherwise?: readonly TxnWrite[]
  /** Keys to read before the writes. */
  readonly gets?: readonly Bytes[]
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
  /** For the puts that have no TTL or lease of their own. */
  readonly lifetime?: Lifetime | undefined
  /** See `yield_to_waiters` in kv.proto. */
  readonly yieldToWaiters?: boolean
}

/** The TTL or lease in an object, which may be anything that a JavaScript caller passes. */
export function lifetimeIn(source: Lifetime | undefined): Lifetime | undefined {
  const ttlMs = source?.ttlMs ?? undefined
  const lease = source?.lease ?? undefined
  return ttlMs === undefined && lease === undefined ? undefined : { ttlMs, lease }
}

/** @throws KvError BadRequest */
export function encodeTxn(
  txn: Transaction,
  limit: ValueLimit,
  { lifetime, yieldToWaiters }: TxnEncoding = {},
): { request: Request; decode(reply: Uint8Array): TxnResult } {
  checkShape(txn, 'the transaction', ['checks', 'writes', 'otherwise', 'gets'])
  const checks = listOf(txn.checks, 'checks', limits.txnReadsMax).map((check) => checkToWire(check, limit))
  const writes = listOf(txn.writes, 'writes', limits.batchOpsMax).map((op) => writeToWire(op, limit, lifetime))
  const otherwise = listOf(txn.otherwise, 'otherwise', limits.batchOpsMax).map((op) => writeToWire(op, limit, lifetime))
  const gets = listOf(txn.gets, 'gets', limits.txnReadsMax).map((key) => ownBytes(checkedKey(key)))
  const parts: Part[] = [...checks, ...writes, ...otherwise, ...gets.map((key) => ({ key }))]
  if (parts.length === 0) throw badRequest('the transaction is empty', 'give at least one check, write or get')
  // Before encoding too, so that a huge request is not copied first.
  checkSize(parts.reduce((sum, { key, value }) => sum + key.length + (value?.length ?? 0), 0))
  const body = v1.TxnRequest.encode({
    checks,
    writes,
    otherwise,
    gets,
    ...(yieldToWaiters && { yieldToWaiters }),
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

export function renewRequest(keyAt: KeyAt): Request {
  const wire = keyAtToWire(keyAt, 'the key to renew')
  // Repeating a renewal is harmless, so it needs no request ID.
  return { ...write('renew', wire.key, v1.KeyAt.encode(wire).finish()), isWrite: false }
}

export const decodeRenew = (reply: Uint8Array): boolean => v1.RenewReply.decode(reply).alive

interface Part {
  readonly key: Uint8Array
  readonly value?: Uint8Array
}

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

function checkToWire(check: TxnCheck, limit: ValueLimit): Part & v1.TxnCheck.$Properties {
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

function writeToWire(op: TxnWrite, limit: ValueLimit, fallback?: Lifetime): Part & v1.TxnWrite.$Properties {
  checkShape(op, 'a write', ['put', 'delete'])
  if ('put' in op === 'delete' in op) {
    throw badRequest('a write must have exactly one of put and delete', 'for example { put: { key, value } }')
  }
  if ('delete' in op) {
    checkShape(op.delete, 'a delete', ['key'])
    return { key: checkedKey(op.delete.key) }
  }
  checkShape(op.put, 'a put', ['key', 'value', 'ttlMs', 'lease'])
  if (op.put.value === undefined) throw badRequest('a put has no value', 'add one, or use delete')
  const { ttlMs, lease } = lifetimeIn(op.put) ?? fallback ?? {}
  const put = { key: checkedKey(op.put.key), value: checkedValue(op.put.value, limit) }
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
  if (typeof revision !== 'number') throw wrongType('revision', 'a number', revision, 'write it without quotes')
  if (Number.isSafeInteger(revision) && revision >= 0) return revision
  throw badRequest(`invalid revision ${String(revision)}`, 'use an integer from 0 to 2^53 - 1')
}
