/** A get that returns the key's revision, and a put on condition of that revision, as gRPC calls to either system. */
import protobuf from 'protobufjs/minimal.js'
import type { Request } from '../load/requests.ts'
import type { Side } from '../options.ts'

type Revision = ReturnType<protobuf.Reader['uint64']>

interface RevisionCalls {
  get(key: Buffer): Request
  valueOf(getReply: Buffer): Buffer | undefined
  revisionOf(getReply: Buffer): Revision | undefined
  putIf(key: Buffer, revision: Revision, value: Buffer): Request
  hasSucceeded(putIfReply: Buffer): boolean
}

const VARINT = 0
const BYTES = 2
const ETCD_COMPARE_MOD_REVISION = 2

const tag = (field: number, type: number): number => (field << 3) | type

/** Any response has gRPC's message header of five bytes, and a failed call has none. */
const request = (path: string, writer: protobuf.Writer): Request => ({
  path,
  message: writer.finish(),
  replyBytesMin: 5,
})

/** @returns a reader at the field's value, or undefined if the message lacks the field */
function seek(message: Buffer | undefined, field: number): protobuf.Reader | undefined {
  if (!message) return undefined
  for (const reader = protobuf.Reader.create(message); reader.pos < reader.len;) {
    const found = reader.uint32()
    if (found >>> 3 === field) return reader
    reader.skipType(found & 7)
  }
  return undefined
}

const bytesOf = (message: Buffer | undefined, field: number): Buffer | undefined =>
  seek(message, field)?.bytes() as Buffer | undefined

const withKey = (key: Buffer): protobuf.Writer => protobuf.Writer.create().uint32(tag(1, BYTES)).bytes(key)

const pair = (key: Buffer, value: Buffer): Uint8Array => withKey(key).uint32(tag(2, BYTES)).bytes(value).finish()

/** Both systems have the conditions in field 1 of a transaction, and the writes in field 2. */
const transaction = (condition: protobuf.Writer, write: Uint8Array): protobuf.Writer =>
  protobuf.Writer.create().uint32(tag(1, BYTES)).bytes(condition.finish()).uint32(tag(2, BYTES)).bytes(write)

export const revisionCalls: Readonly<Record<Side, RevisionCalls>> = {
  // The messages are GetRequest, GetReply, TxnCheck, TxnWrite and TxnReply.
  ours: {
    get: (key) => request('/basekv.v1.KV/Get', withKey(key).uint32(tag(3, VARINT)).bool(true)),
    valueOf: (reply) => bytesOf(reply, 1),
    revisionOf: (reply) => seek(reply, 2)?.uint64(),
    putIf(key, revision, value) {
      const check = withKey(key).uint32(tag(3, VARINT)).uint64(revision)
      return request('/basekv.v1.KV/Txn', transaction(check, pair(key, value)))
    },
    hasSucceeded: (reply) => seek(reply, 1)?.bool() ?? false,
  },
  // The messages are RangeRequest, RangeResponse with a KeyValue, Compare, RequestOp and TxnResponse.
  etcd: {
    get: (key) => request('/etcdserverpb.KV/Range', withKey(key)),
    valueOf: (reply) => bytesOf(bytesOf(reply, 2), 5),
    revisionOf: (reply) => seek(bytesOf(reply, 2), 3)?.uint64(),
    putIf(key, revision, value) {
      const compare = protobuf.Writer.create().uint32(tag(2, VARINT)).uint32(ETCD_COMPARE_MOD_REVISION)
      compare.uint32(tag(3, BYTES)).bytes(key).uint32(tag(6, VARINT)).uint64(revision)
      const operation = protobuf.Writer.create().uint32(tag(2, BYTES)).bytes(pair(key, value))
      return request('/etcdserverpb.KV/Txn', transaction(compare, operation.finish()))
    },
    hasSucceeded: (reply) => seek(reply, 2)?.bool() ?? false,
  },
}
