/**
 * Reads the properties of MQTT 5. mqtt-packet would accept any property in any packet, and would reorder user properties,
 * whose order a server must keep [MQTT-3.3.2-18].
 */
import { checkString } from './packet-checks.ts'
import { Reason, violation } from './reasons.ts'

export interface ReadProperties {
  /** The encoded properties that belong to the message. */
  forwarded?: Buffer
  expirySeconds?: number
  delaySeconds?: number
  sessionExpirySeconds?: number
  subscriptionIdentifier?: number
  receiveMax?: number
  packetBytesMax?: number
  topicAliasMax?: number
  topicAlias?: number
  requestsProblemInformation?: number
  authenticationMethod?: Buffer
  authenticationData?: Buffer
}

interface Spec {
  readonly type: 'flag' | 'uint16' | 'uint32' | 'varint' | 'binary' | 'string' | 'topic' | 'pair'
  /** The packets that a client may send it in. Default: all. */
  readonly in?: readonly string[]
  /** Without a name, it is checked and ignored. */
  readonly name?: keyof ReadProperties
  readonly isPositive?: boolean
}

const MESSAGE = ['publish', 'will']
const CONNECT = ['connect']

const SPECS: Readonly<Record<number, Spec>> = {
  0x01: { type: 'flag', in: MESSAGE, name: 'forwarded' }, // Payload Format Indicator
  0x02: { type: 'uint32', in: MESSAGE, name: 'expirySeconds' },
  0x03: { type: 'string', in: MESSAGE, name: 'forwarded' }, // Content Type
  0x08: { type: 'topic', in: MESSAGE, name: 'forwarded' }, // Response Topic
  0x09: { type: 'binary', in: MESSAGE, name: 'forwarded' }, // Correlation Data
  0x0b: { type: 'varint', in: ['subscribe'], name: 'subscriptionIdentifier', isPositive: true },
  0x11: { type: 'uint32', in: ['connect', 'disconnect'], name: 'sessionExpirySeconds' },
  0x15: { type: 'string', in: CONNECT, name: 'authenticationMethod' },
  0x16: { type: 'binary', in: CONNECT, name: 'authenticationData' },
  0x17: { type: 'flag', in: CONNECT, name: 'requestsProblemInformation' },
  0x18: { type: 'uint32', in: ['will'], name: 'delaySeconds' },
  0x19: { type: 'flag', in: CONNECT }, // Request Response Information
  0x1c: { type: 'string', in: ['disconnect'] }, // Server Reference
  0x1f: { type: 'string', in: ['puback', 'pubrec', 'pubrel', 'pubcomp', 'disconnect'] }, // Reason String
  0x21: { type: 'uint16', in: CONNECT, name: 'receiveMax', isPositive: true },
  0x22: { type: 'uint16', in: CONNECT, name: 'topicAliasMax' },
  0x23: { type: 'uint16', in: ['publish'], name: 'topicAlias' },
  0x26: { type: 'pair', name: 'forwarded' }, // User Property
  0x27: { type: 'uint32', in: CONNECT, name: 'packetBytesMax', isPositive: true },
}

const malformed = (problem: string): Error => violation(problem, Reason.malformedPacket)

/**
 * @param bytes from the Property Length to the end of the packet
 * @param kind the packet type, or `will`
 * @returns the properties, and the bytes that they take
 * @throws an error with a reason code
 */
export function readProperties(bytes: Buffer, kind: string): readonly [ReadProperties, number] {
  const head = new Cursor(bytes)
  const cursor = new Cursor(head.take(head.varint()))
  const found: Record<string, number | Buffer> = {}
  const seen = new Set<number>()
  const forwarded: Buffer[] = []
  while (cursor.at < cursor.bytes.length) {
    // A longer encoding is invalid [MQTT-1.5.5-1], and must not be forwarded to subscribers.
    const start = cursor.at
    const id = cursor.take(1).readUInt8()
    const spec = SPECS[id]
    if (!spec || spec.in?.includes(kind) === false) throw malformed(`${kind} cannot have property ${id}`)
    if (spec.type !== 'pair' && seen.has(id)) throw violation(`${kind} has property ${id} twice`)
    seen.add(id)
    const value = readValue(cursor, spec.type)
    const isInvalid = (spec.isPositive && value === 0) || (spec.type === 'flag' && value !== 0 && value !== 1)
    if (isInvalid) throw violation(`property ${id} cannot be ${String(value)}`)
    if (spec.name === 'forwarded') forwarded.push(cursor.bytes.subarray(start, cursor.at))
    else if (spec.name) found[spec.name] = value
  }
  if (forwarded.length > 0) found.forwarded = Buffer.concat(forwarded)
  return [found, head.at]
}

function readValue(cursor: Cursor, type: Spec['type']): number | Buffer {
  switch (type) {
    case 'flag':
      return cursor.take(1).readUInt8()
    case 'uint16':
      return cursor.take(2).readUInt16BE()
    case 'uint32':
      return cursor.take(4).readUInt32BE()
    case 'varint':
      return cursor.varint()
    case 'binary':
      return cursor.binary()
    case 'string':
      return cursor.string()
    case 'pair':
      cursor.string()
      return cursor.string()
    case 'topic': {
      const topic = cursor.string()
      if (topic.includes('+') || topic.includes('#')) throw violation('the response topic has a wildcard')
      return topic
    }
  }
}

class Cursor {
  readonly bytes: Buffer
  at = 0

  constructor(bytes: Buffer) {
    this.bytes = bytes
  }

  take(count: number): Buffer {
    if (this.at + count > this.bytes.length) throw malformed('the properties are truncated')
    return this.bytes.subarray(this.at, (this.at += count))
  }

  varint(): number {
    for (let [value, shift] = [0, 0]; shift < 28; shift += 7) {
      const byte = this.take(1).readUInt8()
      value |= (byte & 0x7f) << shift
      if (byte < 0x80) return value
    }
    throw malformed('a variable byte integer has more than four bytes')
  }

  binary(): Buffer {
    return this.take(this.take(2).readUInt16BE())
  }

  string(): Buffer {
    const text = this.binary()
    const error = checkString(text)
    if (error) throw error
    return text
  }
}
