/**
 * Reads keys, values and sizes from encoded requests without decoding them.
 *
 * Protobuf allows fields in any order and more than once: the last scalar wins and messages merge. The fast paths handle only
 * encodings where this cannot matter and leave all others to protobufjs, so the result is always what protobufjs would give.
 */
import { KvError, limits } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'

const VARINT = 0
const LENGTH_DELIMITED = 2
/** Field 1, length-delimited: the key of a request, or an operation of a pipeline frame. */
const FIRST_TAG = 0x0a
/** Field 2, length-delimited: the value of a put. */
const VALUE_TAG = 0x12
/** Field 2, length-delimited: a write of a transaction. */
const WRITE_TAG = 0x12
/** Field 3, a varint: the TTL of such a write. */
const TTL_TAG = 0x18
/** Field 15, a varint: the time that the leader has appended. */
const TIME_TAG = 0x78
/** A varint of up to this many bytes is exact as a number. */
const NUMBER_BYTES_MAX = 7

/**
 * Field 1 of a put, get, delete or compare-and-set.
 * @throws if the bytes are not a protobuf message
 */
export function readKey(body: Uint8Array): Uint8Array {
  if (body[0] === FIRST_TAG) {
    const keyEnd = fieldEnd(body, 0)
    let at = keyEnd
    while (at < body.length && body[at] !== FIRST_TAG) at = fieldEnd(body, at)
    if (at === body.length) return body.subarray(varintEnd(body, 1), keyEnd)
  }
  return v1.GetRequest.decode(body).key
}

/** True if the request has no field but its key, so all others have their defaults. */
export const hasOnlyKey = (body: Uint8Array): boolean => body[0] === FIRST_TAG && fieldEnd(body, 0) === body.length

/**
 * Returns views of `body`. Every replica calls this for every put.
 * @throws if the bytes are not a PutRequest
 */
export function readPut(body: Uint8Array): { readonly key: Uint8Array; readonly value: Uint8Array } {
  const keyEnd = plainPutKeyEnd(body)
  if (keyEnd === 0) return v1.PutRequest.decode(body)
  return { key: body.subarray(varintEnd(body, 1), keyEnd), value: body.subarray(varintEnd(body, keyEnd + 1)) }
}

/** As `readPut`, without creating views. */
export function putSizes(body: Uint8Array): Record<'key' | 'value', { readonly length: number }> {
  const keyEnd = plainPutKeyEnd(body)
  if (keyEnd === 0) return v1.PutRequest.decode(body)
  return { key: { length: keyEnd - varintEnd(body, 1) }, value: { length: body.length - varintEnd(body, keyEnd + 1) } }
}

/** The offset after the key if `body` is exactly a key and then a value, as nearly all encoders write a put; otherwise 0. */
function plainPutKeyEnd(body: Uint8Array): number {
  if (body[0] !== FIRST_TAG) return 0
  const keyEnd = fieldEnd(body, 0)
  return body[keyEnd] === VALUE_TAG && fieldEnd(body, keyEnd) === body.length ? keyEnd : 0
}

export interface TimedPut {
  readonly key: Uint8Array
  readonly value: Uint8Array
  readonly ttlMs: number
  readonly nowMs: number
}

/** Returns views of `body` if it is a logged transaction that is exactly one put with a TTL; otherwise null. */
export function readTimedPut(body: Uint8Array): TimedPut | null {
  if (body[0] !== WRITE_TAG) return null
  const timeAt = fieldEnd(body, 0)
  const keyAt = varintEnd(body, 1)
  const valueAt = body[keyAt] === FIRST_TAG ? fieldEnd(body, keyAt) : body.length
  const ttlAt = body[valueAt] === VALUE_TAG ? fieldEnd(body, valueAt) : body.length
  const ttlMs = body[ttlAt] === TTL_TAG ? readNumber(body, ttlAt + 1, timeAt) : null
  const nowMs = body[timeAt] === TIME_TAG ? readNumber(body, timeAt + 1, body.length) : null
  if (ttlMs === null || nowMs === null) return null
  const key = body.subarray(varintEnd(body, keyAt + 1), valueAt)
  return { key, value: body.subarray(varintEnd(body, valueAt + 1), ttlAt), ttlMs, nowMs }
}

/** null unless the bytes from `from` to before `end` are one short varint. */
function readNumber(bytes: Uint8Array, from: number, end: number): number | null {
  if (varintEnd(bytes, from) !== end || end - from > NUMBER_BYTES_MAX) return null
  let number = 0
  for (let at = end - 1; at >= from; at--) number = number * 0x80 + ((bytes[at] as number) & 0x7f)
  return number
}

/**
 * Decodes a pipeline frame, leaving each operation's request encoded.
 * @throws if the bytes are not a protobuf message
 */
export function readPipelineFrame(frame: Uint8Array): v1.RawPipelineRequest {
  // Read as `bytes`, a request that comes in several parts would lose all but the last.
  const merged = hasWholeRequests(frame) ? frame : v1.PipelineRequest.encode(v1.PipelineRequest.decode(frame)).finish()
  return v1.RawPipelineRequest.decode(merged)
}

/** Decoding and answering millions of tiny operations would stall the node for seconds. */
export function refuseLongFrame(frame: Uint8Array): KvError | undefined {
  const opsMax = 2 * limits.pipelineInFlightMax
  if (frame.length <= 2 * opsMax) return undefined
  let ops = 0
  let at = 0
  for (; at < frame.length && ops <= opsMax; ops++) at = fieldEnd(frame, at)
  if (at > frame.length) ops = v1.RawPipelineRequest.decode(frame).ops.length
  return ops > opsMax ? new KvError('BadRequest', `a pipeline frame has more than ${opsMax} operations`) : undefined
}

/** Refuses a request far over its limit of operations before it is decoded into millions of objects. */
export function refuseLongRequest(body: Uint8Array): KvError | undefined {
  const fieldsMax = 8 * limits.batchOpsMax
  if (body.length <= 2 * fieldsMax) return undefined
  let fields = 0
  for (let at = 0; at < body.length && fields <= fieldsMax; fields++) at = fieldEnd(body, at)
  if (fields <= fieldsMax) return undefined
  return new KvError('BadRequest', `the request has more than ${fieldsMax} operations`, {
    hint: `the limit is ${limits.batchOpsMax} for a batch or transaction, and ${limits.removeKeysMax} for Remove`,
  })
}

/** The size of the message's fields that have at least `bytesMin`. A value, or a write of a batch or transaction, is such a field. */
export function longFieldBytes(body: Uint8Array, bytesMin: number): number {
  let bytes = 0
  for (let at = 0, end = fieldEnd(body, 0); end <= body.length; at = end, end = fieldEnd(body, at))
    if (end - at >= bytesMin) bytes += end - at
  return bytes
}

function hasWholeRequests(frame: Uint8Array): boolean {
  for (let at = 0; at < frame.length;) {
    const end = fieldEnd(frame, at)
    if (frame[at] !== FIRST_TAG || end > frame.length) return false
    let requests = 0
    for (at = varintEnd(frame, at + 1); at < end;) {
      const tag = frame[at] as number
      if ((tag & 7) === LENGTH_DELIMITED) requests++
      // Fields from 16 on have two-byte tags. A second byte of 0 would be another spelling of a lower field.
      const second = frame[at + 1] ?? 0
      at = tag >= 0x80 && second > 0 && second < 0x80 ? valueEnd(frame, tag & 7, at + 1) : fieldEnd(frame, at)
    }
    if (at !== end || requests > 1) return false
  }
  return true
}

/** The offset after the field at `at`. Past the end of `bytes` if the field is truncated or needs the full decoder. */
function fieldEnd(bytes: Uint8Array, at: number): number {
  const tag = bytes[at] as number
  return tag < 0x80 ? valueEnd(bytes, tag & 7, at) : bytes.length + 1
}

/** As `fieldEnd`, for a field whose tag has its last byte at `at`. */
function valueEnd(bytes: Uint8Array, wireType: number, at: number): number {
  const end = varintEnd(bytes, at + 1)
  if (wireType === VARINT) return end
  if (wireType !== LENGTH_DELIMITED || end > at + 5) return bytes.length + 1
  let length = 0
  for (let i = end - 1; i > at; i--) length = (length << 7) | ((bytes[i] ?? 0) & 0x7f)
  return end + length
}

function varintEnd(bytes: Uint8Array, from: number): number {
  let at = from
  while ((bytes[at] ?? 0) >= 0x80) at++
  return at + 1
}
