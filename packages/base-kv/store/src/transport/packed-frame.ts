/**
 * The packed frame: messages from one store to another, written straight from the Raft core's `Message` and read straight
 * into it. A frame stands alone, so losing one or reopening the stream affects no other. docs/internals/peer-protocol.md
 * describes the layout.
 */
import { assert, limits, type LogIndex, type ReplicaId, type StoreId, type Term } from '@base-kv/base'
import { PACKED_FRAME_TAG, v1 } from '@base-kv/protocol'
import type { Entry, Message } from '@base-kv/raft'
import { FrameReader, malformedFrame, varintBytes, writeVarint } from './frame-bytes.ts'
import {
  type Incoming,
  type IncomingRaft,
  isEntryType,
  isMessageType,
  isOutgoingRaft,
  type Outgoing,
  type OutgoingRaft,
  toWire,
} from './raft-wire.ts'
import { ID_BYTES, rangeOf, storeOf, wireRange, wireStore } from './wire-ids.ts'

/** A record's first byte is `PROTOBUF`, or a message type with these flags. */
const PROTOBUF = 0
const REJECT = 0x40
const FORCE = 0x80
const TYPE_MASK = 0x3f

/** A cached entry retains the frame that it is a view of. In a larger frame, an entry below this share is copied. */
const SHARED_FRAME_BYTES_MAX = 64 * 1024
const VIEW_SHARE_MIN = 1 / 16

const NO_ENTRIES: readonly Entry[] = []

/** A Raft message, or an encoded `RaftMessage`. */
type FrameRecord = OutgoingRaft | Uint8Array

// ---- writing --------------------------------------------------------------------------------------------------------

/**
 * Packs messages for the store `to`, in order. A frame ends once it reaches `limits.raftFrameBytesSoft`, because encoding or
 * decoding a large one blocks the event loop.
 */
export function packFrames(from: StoreId, to: StoreId, messages: readonly Outgoing[]): Buffer[] {
  const frames: Buffer[] = []
  let records: FrameRecord[] = []
  let bytes = 0
  for (const one of messages) {
    const packedBytes = isOutgoingRaft(one) ? raftRecordBytes(from, one.message) : Infinity
    if (packedBytes < Infinity) {
      records.push(one as OutgoingRaft)
      bytes += packedBytes
    } else {
      const encoded = v1.RaftMessage.encode(toWire(one)).finish()
      records.push(encoded)
      bytes += 1 + varintBytes(encoded.length) + encoded.length
    }
    if (bytes < limits.raftFrameBytesSoft) continue
    frames.push(writeFrame(from, to, records, bytes))
    records = []
    bytes = 0
  }
  if (records.length > 0) frames.push(writeFrame(from, to, records, bytes))
  return frames
}

function writeFrame(from: StoreId, to: StoreId, records: readonly FrameRecord[], recordsBytes: number): Buffer {
  const length = 2 * ID_BYTES + recordsBytes
  const frame = Buffer.allocUnsafe(1 + varintBytes(length) + length)
  frame[0] = PACKED_FRAME_TAG
  let at = writeVarint(frame, 1, length)
  at = writeBytes(frame, at, wireStore(from))
  at = writeBytes(frame, at, wireStore(to))
  for (const record of records) at = writeRecord(frame, at, record)
  assert(at === frame.length, 'the records fill their frame')
  return frame
}

/** Infinity if only protobuf can express the message. */
function raftRecordBytes(from: StoreId, message: Message): number {
  if (message.snapshot !== null || message.from.store !== from) return Infinity
  let bytes = 1 + ID_BYTES + varintBytes(message.from.replica) + varintBytes(message.to.replica)
  bytes += varintBytes(message.term) + varintBytes(message.index) + varintBytes(message.logTerm)
  bytes += varintBytes(message.commit) + varintBytes(message.hintIndex) + varintBytes(message.hintTerm)
  bytes += varintBytes(message.round) + varintBytes(message.entries.length)
  for (const { term, data } of message.entries) bytes += 1 + varintBytes(term) + varintBytes(data.length) + data.length
  return bytes
}

function writeRecord(frame: Buffer, at: number, record: FrameRecord): number {
  if (record instanceof Uint8Array) {
    frame[at] = PROTOBUF
    return writeBytes(frame, writeVarint(frame, at + 1, record.length), record)
  }
  const { range, message } = record
  frame[at] = message.type | (message.reject ? REJECT : 0) | (message.force ? FORCE : 0)
  at = writeBytes(frame, at + 1, wireRange(range))
  at = writeVarint(frame, at, message.from.replica)
  at = writeVarint(frame, at, message.to.replica)
  at = writeVarint(frame, at, message.term)
  at = writeVarint(frame, at, message.index)
  at = writeVarint(frame, at, message.logTerm)
  at = writeVarint(frame, at, message.commit)
  at = writeVarint(frame, at, message.hintIndex)
  at = writeVarint(frame, at, message.hintTerm)
  at = writeVarint(frame, at, message.round)
  at = writeVarint(frame, at, message.entries.length)
  for (const { type, term, data } of message.entries) {
    frame[at] = type
    at = writeVarint(frame, at + 1, term)
    at = writeBytes(frame, writeVarint(frame, at, data.length), data)
  }
  return at
}

function writeBytes(frame: Buffer, at: number, bytes: Uint8Array): number {
  frame.set(bytes, at)
  return at + bytes.length
}

// ---- reading --------------------------------------------------------------------------------------------------------

/**
 * Reads a whole frame, which is untrusted. Byte fields may be views of it.
 * @throws KvError BadRequest if any part is malformed
 */
export function unpackFrame(frame: Buffer): { readonly to: StoreId; readonly messages: readonly Incoming[] } {
  const reader = new FrameReader(frame)
  if (reader.byte() !== PACKED_FRAME_TAG || reader.varint() !== reader.remaining) {
    throw malformedFrame('its tag or length is wrong')
  }
  const from = storeOf(frame, reader.skip(ID_BYTES))
  const to = storeOf(frame, reader.skip(ID_BYTES))
  const messages: Incoming[] = []
  while (reader.remaining > 0) {
    const head = reader.byte()
    messages.push(head === PROTOBUF ? readProtobuf(reader.view()) : readRaft(reader, head, from, to))
  }
  return { to, messages }
}

function readProtobuf(bytes: Buffer): v1.RaftMessage {
  try {
    return v1.RaftMessage.decode(bytes)
  } catch (cause) {
    throw malformedFrame('a record is not a RaftMessage', cause)
  }
}

function readRaft(reader: FrameReader, head: number, fromStore: StoreId, toStore: StoreId): IncomingRaft {
  const type = head & TYPE_MASK
  if (!isMessageType(type)) throw malformedFrame(`message type ${type} is unknown`)
  const range = rangeOf(reader.frame, reader.skip(ID_BYTES))
  const from = { store: fromStore, replica: reader.varint() as ReplicaId }
  const to = { store: toStore, replica: reader.varint() as ReplicaId }
  const term = reader.varint() as Term
  const index = reader.varint() as LogIndex
  const logTerm = reader.varint() as Term
  const commit = reader.varint() as LogIndex
  const hintIndex = reader.varint() as LogIndex
  const hintTerm = reader.varint() as Term
  const round = reader.varint()
  const entries = readEntries(reader, index)
  const reject = (head & REJECT) !== 0
  const force = (head & FORCE) !== 0
  // prettier-ignore
  return { range, type, from, to, term, index, logTerm, commit, entries, reject, hintIndex, hintTerm, round, force, snapshot: null }
}

function readEntries(reader: FrameReader, previous: LogIndex): readonly Entry[] {
  const count = reader.varint()
  if (count === 0) return NO_ENTRIES
  if (previous + count > Number.MAX_SAFE_INTEGER) throw malformedFrame('an index exceeds 2^53')
  // Most appends have one entry, and pushing to an empty array reserves room for 17.
  const entries = [readEntry(reader, previous + 1)]
  for (let i = 2; i <= count; i++) entries.push(readEntry(reader, previous + i))
  return entries
}

function readEntry(reader: FrameReader, index: number): Entry {
  const type = reader.byte()
  if (!isEntryType(type)) throw malformedFrame(`entry type ${type} is unknown`)
  const term = reader.varint() as Term
  const view = reader.view()
  const frameBytes = reader.frame.length
  const isCopied = frameBytes > SHARED_FRAME_BYTES_MAX && view.length < frameBytes * VIEW_SHARE_MIN
  return { index: index as LogIndex, term, type, data: isCopied ? Buffer.from(view) : view }
}
