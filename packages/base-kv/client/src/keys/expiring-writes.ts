/** A compare-and-set or batch with a TTL, a lease, `keepTtl` or an increment is sent as a transaction. */
import type { Bytes, Lifetime } from '../options.ts'
import {
  badRequest,
  type BatchOp,
  batchRequest,
  type Change,
  checkBatch,
  checkChange,
  compareAndSetRequest,
  type CompareAndSetResult,
  decodeCompareAndSet,
  type IncrementOp,
  partsOf,
  type Request,
  type ValueLimit,
} from './request.ts'
import { encodeTxn, lifetimeIn, type TxnWrite } from '../transactions/txn.ts'

/** @throws KvError BadRequest */
export function encodeCompareAndSet(
  key: Bytes,
  change: Change,
  options: Lifetime | undefined,
  limit: ValueLimit,
): { request: Request; decode(reply: Uint8Array): CompareAndSetResult } {
  checkChange(change)
  const own = lifetimeIn(change)
  const ofCall = lifetimeIn(options)
  if (own && ofCall)
    throw badRequest('both the change and the options have a TTL, a lease or keepTtl', 'give one of them')
  const lifetime = own ?? ofCall
  if (!lifetime) return { request: compareAndSetRequest(key, change, limit), decode: decodeCompareAndSet }
  const { expect, value } = change
  const checks = [expect === null ? { key, revision: 0 } : { key, value: expect }]
  const txn = encodeTxn({ checks, writes: [{ put: { key, value } }], gets: [key] }, limit, { lifetime })
  return {
    request: txn.request,
    decode(reply) {
      const { succeeded, entries } = txn.decode(reply)
      const current = entries[0]?.value
      return succeeded || !current ? { succeeded } : { succeeded, current }
    },
  }
}

/**
 * `ops` is not empty.
 * @throws KvError BadRequest
 */
export function encodeBatch(
  ops: readonly (BatchOp | IncrementOp)[],
  options: Lifetime | undefined,
  limit: ValueLimit,
): Request {
  checkBatch(ops)
  const lifetime = lifetimeIn(options)
  const needsTxn = (op: BatchOp | IncrementOp): boolean => {
    const { put, increment } = partsOf(op)
    return Boolean(increment || (put && (lifetime ?? lifetimeIn(put))))
  }
  if (!ops.some(needsTxn)) return batchRequest(ops, limit)
  const writes = ops.map((op): TxnWrite | IncrementOp => {
    const { put, delete: remove, increment } = partsOf(op)
    if (increment) return { increment }
    return put
      ? { put: { key: put.key, value: put.value, ttlMs: put.ttlMs, lease: put.lease, keepTtl: put.keepTtl } }
      : { delete: { key: remove?.key as Bytes } }
  })
  return encodeTxn({ writes }, limit, { lifetime }).request
}
