/**
 * The stored form of a session. Every insert rewrites it, so fields have fixed offsets, which costs a fifth as much as
 * a general-purpose encoding.
 */
import { otherFormat } from '@base-kv/range'
import { textOf, textOfBytes } from '@base-kv/topics'

interface Version {
  incarnation: number
  mod: number
}

export interface Queue {
  /** Lower bound of the sequence numbers in use. */
  start: number
  /** Invariant: start <= next, and count <= next - start. */
  next: number
  count: number
  dropped: number
  /** Lower bound of the messages' expiry times; 0 if none expires. */
  expiresMs: number
}

/** A `v1.Session` with no optional fields. */
export interface Session {
  readonly version: Version
  readonly createdMs: number
  detachedMs: number
  expirySeconds: number
  broker: string
  queueMax: number
  dropOldest: boolean
  subscriptions: number
  subscriptionsAboveQos0: number
  /** Version of the last subscription change. It orders changes to the session's routes, as their incarnation. */
  stamp: number
  readonly qos0: Queue
  readonly qos12: Queue
  endedMs: number
  /** The incomplete page of the index in origins.ts. `originsFrom` is the first stored page. */
  readonly origins: number[]
  originsFrom: number
  /** See `AttachRequest`. Never false, because the reply to an entry that was logged below feature level 5 lacks the field. */
  allowsBacklog: true | null
  /** The size of the QoS 1 and 2 messages, except those that were queued below feature level 5. */
  queuedBytes: number
  /** The delivery of all QoS 1 and 2 messages below this sequence number has begun. */
  sentEnd: number
}

const FORMAT = 1
/** Only for a session that uses feature level 5. Two more float64s follow the broker name. */
const BACKLOG_FORMAT = 2
const BACKLOG_BYTES = 2 * 8
const ALLOWS_BACKLOG = 2
const DROP_OLDEST = 1

/** Layout: format, flags, origin count, four uint32s, seven float64s, two queues, origins, broker name. */
const UINTS = 3
const FLOATS = UINTS + 4 * 4
const QUEUES = FLOATS + 7 * 8
const QUEUE_BYTES = 5 * 8
const ORIGINS = QUEUES + 2 * QUEUE_BYTES

/** Scratch space for up to 255 origins. Creating a DataView per record would cost as much as encoding the fields. */
const scratch = Buffer.alloc(ORIGINS + 4 * 255)
const view = new DataView(scratch.buffer, scratch.byteOffset, scratch.length)

export function encodeSession(session: Session): Uint8Array {
  const { version, broker, origins, allowsBacklog, queuedBytes, sentEnd } = session
  const isExtended = allowsBacklog || queuedBytes + sentEnd > 0
  scratch[0] = isExtended ? BACKLOG_FORMAT : FORMAT
  scratch[1] = (session.dropOldest ? DROP_OLDEST : 0) | (allowsBacklog ? ALLOWS_BACKLOG : 0)
  scratch[2] = origins.length
  view.setUint32(UINTS, session.expirySeconds)
  view.setUint32(UINTS + 4, session.queueMax)
  view.setUint32(UINTS + 8, session.subscriptions)
  view.setUint32(UINTS + 12, session.subscriptionsAboveQos0)
  view.setFloat64(FLOATS, version.incarnation)
  view.setFloat64(FLOATS + 8, version.mod)
  view.setFloat64(FLOATS + 16, session.createdMs)
  view.setFloat64(FLOATS + 24, session.detachedMs)
  view.setFloat64(FLOATS + 32, session.endedMs)
  view.setFloat64(FLOATS + 40, session.stamp)
  view.setFloat64(FLOATS + 48, session.originsFrom)
  encodeQueue(QUEUES, session.qos0)
  encodeQueue(QUEUES + QUEUE_BYTES, session.qos12)
  for (let at = 0; at < origins.length; at++) view.setUint32(ORIGINS + 4 * at, origins[at] as number)
  const name = ORIGINS + 4 * origins.length
  const nameEnd = name + Buffer.byteLength(broker)
  const record = Buffer.allocUnsafe(nameEnd + (isExtended ? BACKLOG_BYTES : 0))
  scratch.copy(record, 0, 0, name)
  record.write(broker, name)
  if (isExtended) record.writeDoubleBE(sentEnd, record.writeDoubleBE(queuedBytes, nameEnd))
  return record
}

export function decodeSession(record: Uint8Array): Session {
  const isExtended = record[0] === BACKLOG_FORMAT
  if (record[0] !== FORMAT && !isExtended) throw otherFormat('a session', record[0] ?? 0, BACKLOG_FORMAT)
  const nameEnd = record.length - (isExtended ? BACKLOG_BYTES : 0)
  scratch.set(record.subarray(nameEnd))
  const [queuedBytes, sentEnd] = isExtended ? [view.getFloat64(0), view.getFloat64(8)] : [0, 0]
  const flags = record[1] ?? 0
  scratch.set(record.length > scratch.length ? record.subarray(0, scratch.length) : record)
  const origins: number[] = []
  const name = ORIGINS + 4 * (record[2] ?? 0)
  for (let at = ORIGINS; at < name; at += 4) origins.push(view.getUint32(at))
  return {
    version: { incarnation: view.getFloat64(FLOATS), mod: view.getFloat64(FLOATS + 8) },
    createdMs: view.getFloat64(FLOATS + 16),
    detachedMs: view.getFloat64(FLOATS + 24),
    expirySeconds: view.getUint32(UINTS),
    broker: textOf(textOfBytes(record.subarray(name, nameEnd))),
    queueMax: view.getUint32(UINTS + 4),
    dropOldest: (flags & DROP_OLDEST) !== 0,
    subscriptions: view.getUint32(UINTS + 8),
    subscriptionsAboveQos0: view.getUint32(UINTS + 12),
    stamp: view.getFloat64(FLOATS + 40),
    qos0: decodeQueue(QUEUES),
    qos12: decodeQueue(QUEUES + QUEUE_BYTES),
    endedMs: view.getFloat64(FLOATS + 32),
    origins,
    originsFrom: view.getFloat64(FLOATS + 48),
    allowsBacklog: flags & ALLOWS_BACKLOG ? true : null,
    queuedBytes,
    sentEnd,
  }
}

function encodeQueue(at: number, { start, next, count, dropped, expiresMs }: Queue): void {
  view.setFloat64(at, start)
  view.setFloat64(at + 8, next)
  view.setFloat64(at + 16, count)
  view.setFloat64(at + 24, dropped)
  view.setFloat64(at + 32, expiresMs)
}

const decodeQueue = (at: number): Queue => ({
  start: view.getFloat64(at),
  next: view.getFloat64(at + 8),
  count: view.getFloat64(at + 16),
  dropped: view.getFloat64(at + 24),
  expiresMs: view.getFloat64(at + 32),
})
