/**
 * How a session lies in its range. Each message that comes rewrites it, so its numbers stand at fixed places: a fifth of what
 * a general encoding costs.
 */
import { otherFormat } from '@base-kv/range'
import { textOf, textOfBytes } from '@base-kv/topics'

interface Version {
  incarnation: number
  mod: number
}

export interface Queue {
  /** No message has a lower number. */
  start: number
  /** Invariant: start <= next, and count <= next - start. */
  next: number
  count: number
  dropped: number
  /** None of its messages expires before; 0: none ever does. */
  expiresMs: number
}

/** A `v1.Session`, with all its parts always there. */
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
  stamp: number
  readonly qos0: Queue
  readonly qos12: Queue
  endedMs: number
  /** Of the messages since the last whole page, and the first page that is kept: origins.ts. */
  readonly origins: number[]
  originsFrom: number
}

const FORMAT = 1
const DROP_OLDEST = 1

/** Format, flags, how many origins; four numbers of 32 bits, seven of 64, two queues; origins, and the broker's name. */
const WORDS = 3
const WIDES = WORDS + 4 * 4
const QUEUES = WIDES + 7 * 8
const QUEUE_BYTES = 5 * 8
const ORIGINS = QUEUES + 2 * QUEUE_BYTES

/** Numbers are written and read here, with as many origins as a byte can count: a view on each record would cost as much as they. */
const numbers = Buffer.alloc(ORIGINS + 4 * 255)
const view = new DataView(numbers.buffer, numbers.byteOffset, numbers.length)

export function encodeSession(session: Session): Uint8Array {
  const { version, broker, origins } = session
  numbers[0] = FORMAT
  numbers[1] = session.dropOldest ? DROP_OLDEST : 0
  numbers[2] = origins.length
  view.setUint32(WORDS, session.expirySeconds)
  view.setUint32(WORDS + 4, session.queueMax)
  view.setUint32(WORDS + 8, session.subscriptions)
  view.setUint32(WORDS + 12, session.subscriptionsAboveQos0)
  view.setFloat64(WIDES, version.incarnation)
  view.setFloat64(WIDES + 8, version.mod)
  view.setFloat64(WIDES + 16, session.createdMs)
  view.setFloat64(WIDES + 24, session.detachedMs)
  view.setFloat64(WIDES + 32, session.endedMs)
  view.setFloat64(WIDES + 40, session.stamp)
  view.setFloat64(WIDES + 48, session.originsFrom)
  encodeQueue(QUEUES, session.qos0)
  encodeQueue(QUEUES + QUEUE_BYTES, session.qos12)
  for (let at = 0; at < origins.length; at++) view.setUint32(ORIGINS + 4 * at, origins[at] as number)
  const name = ORIGINS + 4 * origins.length
  const record = Buffer.allocUnsafe(name + Buffer.byteLength(broker))
  numbers.copy(record, 0, 0, name)
  record.write(broker, name)
  return record
}

export function decodeSession(record: Uint8Array): Session {
  if (record[0] !== FORMAT) throw otherFormat('a session', record[0] ?? 0, FORMAT)
  numbers.set(record.length > numbers.length ? record.subarray(0, numbers.length) : record)
  const origins: number[] = []
  const name = ORIGINS + 4 * (record[2] ?? 0)
  for (let at = ORIGINS; at < name; at += 4) origins.push(view.getUint32(at))
  return {
    version: { incarnation: view.getFloat64(WIDES), mod: view.getFloat64(WIDES + 8) },
    createdMs: view.getFloat64(WIDES + 16),
    detachedMs: view.getFloat64(WIDES + 24),
    expirySeconds: view.getUint32(WORDS),
    broker: textOf(textOfBytes(record, name)),
    queueMax: view.getUint32(WORDS + 4),
    dropOldest: record[1] === DROP_OLDEST,
    subscriptions: view.getUint32(WORDS + 8),
    subscriptionsAboveQos0: view.getUint32(WORDS + 12),
    stamp: view.getFloat64(WIDES + 40),
    qos0: decodeQueue(QUEUES),
    qos12: decodeQueue(QUEUES + QUEUE_BYTES),
    endedMs: view.getFloat64(WIDES + 32),
    origins,
    originsFrom: view.getFloat64(WIDES + 48),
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
