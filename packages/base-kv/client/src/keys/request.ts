/**
 * Validates and encodes requests at call time. Encoding copies the input, so callers may reuse their buffers while a
 * retry is pending.
 */
import { KvError, limits, ownBytes } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { BATCH_DELETE_FIELDS, BATCH_OP_FIELDS, BATCH_PUT_FIELDS, CHANGE_FIELDS } from '../arguments/call-options.ts'
import { checkObject, wrongType } from '../arguments/check-arguments.ts'
import { coerceKey, coerceValue, reportUnknownFields } from '../arguments/coerce-arguments.ts'
import type { Bytes, Consistency, Lifetime } from '../options.ts'

type PipelineOp = Required<v1.RawPipelineOp.$Properties>

/** The fields of a pipeline operation that hold a request. */
export type RequestKind = {
  [Field in keyof PipelineOp]: Uint8Array extends PipelineOp[Field] ? Field : never
}[keyof PipelineOp]

export interface Request {
  readonly kind: RequestKind
  /** Routing key. For a batch, its first key. */
  readonly key: Uint8Array
  /** The encoded request message. */
  readonly body: Uint8Array
  readonly isWrite: boolean
  readonly isStale: boolean
  /** Every replica can answer it. */
  readonly anyReplica?: boolean
}

export type BatchOp = { readonly put: { key: Bytes; value: Bytes } & Lifetime } | { readonly delete: { key: Bytes } }

/** An increment in a batch or transaction. See `SnapshotClient.increment`. */
export interface IncrementOp {
  readonly increment: {
    readonly key: Bytes
    /** Default 1. */
    readonly delta?: number | undefined
    /** Applies only if the increment creates the key. */
    readonly ttlMs?: number | undefined
  }
}

/** A service-specific command or query. */
export interface ServiceCall {
  /** Routing key that selects the range. */
  readonly key: Uint8Array
  /** Service-defined operation type, 1 to 127. */
  readonly kind: number
  readonly write: boolean
  /** Applies to queries only. Default "linearizable". */
  readonly consistency?: Consistency
  /** For linearizable queries that the service answers on followers too: spreads them over the range's replicas. */
  readonly anyReplica?: boolean
  /** The request, encoded as defined in the service's .proto file. */
  readonly body: Uint8Array
}

export interface CompareAndSetResult {
  readonly succeeded: boolean
  /** The current value after a mismatch; undefined if the key does not exist. */
  readonly current?: Uint8Array
}

const wireConsistency: Readonly<Record<Consistency, v1.Consistency>> = {
  linearizable: v1.Consistency.LINEARIZABLE,
  lease: v1.Consistency.LEASE,
  stale: v1.Consistency.STALE,
}

export function toWireConsistency(consistency: Consistency = 'linearizable'): v1.Consistency {
  const wire = wireConsistency[consistency]
  if (typeof wire === 'number') return wire
  throw badRequest(`consistency "${String(consistency)}" is unknown`, 'use linearizable, lease or stale')
}

/** The largest value that a request may carry. */
export interface ValueLimit {
  readonly valueBytesMax: number
}

export function putRequest(key: Bytes, value: Bytes, limit: ValueLimit): Request {
  const put = { key: checkedKey(key), value: checkedValue(value, limit) }
  return write('put', put.key, v1.PutRequest.encode(put).finish())
}

export function deleteRequest(key: Bytes): Request {
  const bytes = checkedKey(key)
  return write('delete', bytes, v1.DeleteRequest.encode({ key: bytes }).finish())
}

export function getRequest(key: Bytes, consistency: Consistency = 'linearizable', metadata = false): Request {
  const get = { key: checkedKey(key), metadata, consistency: toWireConsistency(consistency) }
  const body = v1.GetRequest.encode(get).finish()
  return {
    kind: 'get',
    key: ownKey(get.key),
    body,
    isWrite: false,
    isStale: consistency === 'stale',
  }
}

/** With `expect: null`, the key must not exist. */
export interface Change extends Lifetime {
  readonly expect: Bytes | null
  readonly value: Bytes
}

/** @throws KvError BadRequest */
export function checkChange(change: Change): void {
  checkObject(change, 'the change', "{ expect: 'old', value: 'new' }")
  if (change.expect === undefined) {
    throw wrongType(
      'expect',
      'a string, a Uint8Array or null',
      undefined,
      'pass null to require that the key is absent',
    )
  }
  reportUnknownFields(change, CHANGE_FIELDS)
}

/** For a checked change without a lifetime. */
export function compareAndSetRequest(key: Bytes, change: Change, limit: ValueLimit): Request {
  const bytes = checkedKey(key)
  const value = checkedValue(change.value, limit)
  const expect = change.expect === null ? {} : { expect: checkedValue(change.expect, limit) }
  return write('compareAndSet', bytes, v1.CompareAndSetRequest.encode({ key: bytes, ...expect, value }).finish())
}

const BATCH_EXAMPLE = 'for example [{ put: { key, value } }, { delete: { key } }]'

const batchTooLarge = (size: string, limit: string): KvError =>
  new KvError('BadRequest', `a batch of ${size} is over the limit of ${limit}`, {
    hint: 'split the batch',
    reason: 'batchTooLarge',
  })

/** @throws KvError BadRequest */
export function checkBatch(ops: readonly (BatchOp | IncrementOp)[]): void {
  if (!Array.isArray(ops)) throw wrongType('a batch', 'an array', ops, BATCH_EXAMPLE)
  if (ops.length > limits.batchOpsMax) throw batchTooLarge(`${ops.length} operations`, `${limits.batchOpsMax}`)
  for (const op of ops) {
    const { put, delete: remove, increment } = partsOf(op)
    if (Number(!put) + Number(!remove) + Number(!increment) !== 2)
      throw badRequest('a batch operation must have exactly one of put, delete and increment', BATCH_EXAMPLE)
    reportUnknownFields(op, BATCH_OP_FIELDS)
    if (typeof put === 'object') reportUnknownFields(put, BATCH_PUT_FIELDS)
    if (typeof remove === 'object') reportUnknownFields(remove, BATCH_DELETE_FIELDS)
  }
}

/** Any part may be present and undefined. */
export const partsOf = (
  op: BatchOp | IncrementOp,
): { put?: { key: Bytes; value: Bytes } & Lifetime; delete?: { key: Bytes } } & Partial<IncrementOp> => op ?? {}

/** For checked operations without lifetimes or increments. `ops` is not empty. */
export function batchRequest(ops: readonly (BatchOp | IncrementOp)[], limit: ValueLimit): Request {
  const wireOps = ops.map((op) => {
    const { put, delete: remove } = partsOf(op)
    if (put) return { put: { key: checkedKey(put.key), value: checkedValue(put.value, limit) } }
    return { delete: { key: checkedKey(remove?.key as Bytes) } }
  })
  const body = v1.BatchRequest.encode({ ops: wireOps }).finish()
  // The frame and the operation add less than 64 bytes.
  if (body.length > limits.requestBytesMax - 64) {
    throw batchTooLarge(`${body.length} bytes`, `${limits.requestBytesMax} bytes per request`)
  }
  const [first] = wireOps
  const key = first?.put?.key ?? first?.delete?.key ?? new Uint8Array()
  return write('batch', key, body)
}

export function callRequest({ consistency = 'linearizable', anyReplica, ...call }: ServiceCall): Request {
  const key = ownKey(checkedKey(call.key))
  const body = v1.CallRequest.encode({
    ...call,
    key,
    body: coerceValue(call.body ?? '', 'body'),
    consistency: toWireConsistency(consistency),
  }).finish()
  if (body.length > limits.requestBytesMax - 64) {
    throw badRequest(
      `a call of ${body.length} bytes is over the limit of ${limits.requestBytesMax}`,
      'split the request',
    )
  }
  return {
    kind: 'call',
    key,
    body,
    isWrite: call.write,
    isStale: !call.write && consistency === 'stale',
    anyReplica: anyReplica === true && !call.write && consistency === 'linearizable',
  }
}

export function write(kind: RequestKind, key: Uint8Array, body: Uint8Array): Request {
  return { kind, key: ownKey(key), body, isWrite: true, isStale: false }
}

/** The key outlives the call for routing: a copy, like the body. */
const ownKey = (key: Uint8Array): Uint8Array => Uint8Array.prototype.slice.call(key)

export function checkedKey(key: Bytes): Uint8Array {
  const bytes = coerceKey(key)
  if (bytes.length === 0) throw badRequest('the key is empty', 'give a key of at least one byte')
  if (bytes.length <= limits.keyBytesMax) return bytes
  throw badRequest(`a key of ${bytes.length} bytes is over the limit of ${limits.keyBytesMax}`, 'use a shorter key')
}

export function checkedValue(value: Bytes, { valueBytesMax }: ValueLimit): Uint8Array {
  const bytes = coerceValue(value, 'value')
  if (bytes.length <= valueBytesMax) return bytes
  throw badRequest(
    `a value of ${bytes.length} bytes is over the limit of ${valueBytesMax}`,
    'store it in parts under several keys',
  )
}

export function badRequest(message: string, hint: string): KvError {
  return new KvError('BadRequest', message, { hint })
}

export function decodeGet(reply: Uint8Array): Uint8Array | undefined {
  const { value } = v1.GetReply.decode(reply)
  return value === undefined || value === null ? undefined : ownBytes(value)
}

export function decodeCompareAndSet(reply: Uint8Array): CompareAndSetResult {
  const { succeeded, current } = v1.CompareAndSetReply.decode(reply)
  if (succeeded) return { succeeded: true }
  return current === undefined || current === null
    ? { succeeded: false }
    : { succeeded: false, current: ownBytes(current) }
}
