/** The workloads as gRPC requests. Both systems number the fields of a put, a get and a scan alike. */
import protobuf from 'protobufjs/minimal.js'
import { KEY_BYTES, VALUE_BYTES } from '../call-body.ts'
import type { Side } from '../options.ts'
import { BATCH_PUTS, type BatchShape, type CallKind, SCAN_PAIRS } from '../suites.ts'
import { batchIndexes, keyOf, uniform, valueFor, zipfian } from './data-set.ts'

export interface Request {
  readonly path: string
  readonly message: Uint8Array
  /** A shorter response is an error: a failed call has no message, and a read must carry all its values. */
  readonly replyBytesMin: number
}

const MESSAGE_HEADER_BYTES = 5
const paths = (service: string, get: string, batch: string, scan: string) => ({
  put: `/${service}/Put`,
  get: `/${service}/${get}`,
  batch: `/${service}/${batch}`,
  scan: `/${service}/${scan}`,
})
const PATHS = {
  ours: paths('basekv.v1.KV', 'Get', 'Batch', 'Scan'),
  etcd: paths('etcdserverpb.KV', 'Range', 'Txn', 'Range'),
}
const TAG = { first: 0x0a, second: 0x12, limit: 0x18 }

const writePut = (writer: protobuf.Writer, key: Buffer): protobuf.Writer =>
  writer.uint32(TAG.first).bytes(key).uint32(TAG.second).bytes(valueFor(key))

export function put(side: Side, index: number): Request {
  const message = writePut(protobuf.Writer.create(), keyOf(index)).finish()
  return { path: PATHS[side].put, message, replyBytesMin: MESSAGE_HEADER_BYTES }
}

export function putPair(side: Side, key: Uint8Array, value: Uint8Array): Request {
  const message = protobuf.Writer.create().uint32(TAG.first).bytes(key).uint32(TAG.second).bytes(value).finish()
  return { path: PATHS[side].put, message, replyBytesMin: MESSAGE_HEADER_BYTES }
}

function get(side: Side, index: number): Request {
  const message = protobuf.Writer.create().uint32(TAG.first).bytes(keyOf(index)).finish()
  return { path: PATHS[side].get, message, replyBytesMin: VALUE_BYTES }
}

/** It has an end key because etcd counts every key up to the end, whatever the limit. */
function scan(side: Side, index: number): Request {
  const writer = protobuf.Writer.create().uint32(TAG.first).bytes(keyOf(index))
  writer
    .uint32(TAG.second)
    .bytes(keyOf(index + SCAN_PAIRS))
    .uint32(TAG.limit)
    .uint32(SCAN_PAIRS)
  return { path: PATHS[side].scan, message: writer.finish(), replyBytesMin: SCAN_PAIRS * (KEY_BYTES + VALUE_BYTES) }
}

/** One atomic write: `BatchRequest.ops.put` in base-kv, `TxnRequest.success.request_put` in etcd. */
export function batch(side: Side, indexes: Iterable<number>): Request {
  const tag = side === 'ours' ? TAG.first : TAG.second
  const writer = protobuf.Writer.create()
  for (const index of indexes) writePut(writer.uint32(tag).fork().uint32(tag).fork(), keyOf(index)).ldelim().ldelim()
  return { path: PATHS[side].batch, message: writer.finish(), replyBytesMin: MESSAGE_HEADER_BYTES }
}

/** Returns a function that builds a new request on each call, over the first `keys` keys. */
export function workload(
  side: Side,
  kind: CallKind,
  keys: number,
  shape: BatchShape = { puts: BATCH_PUTS },
): () => Request {
  switch (kind) {
    case 'put':
      return () => put(side, uniform(keys))
    case 'get':
      return () => get(side, uniform(keys))
    case 'scan':
      return () => scan(side, uniform(keys - SCAN_PAIRS))
    case 'mix': {
      const popular = zipfian(keys)
      return () => (Math.random() < 0.5 ? get : put)(side, popular())
    }
    case 'batch':
      return () => batch(side, batchIndexes(keys, shape))
  }
}
