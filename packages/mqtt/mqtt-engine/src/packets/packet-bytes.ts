/** Serializes packets in V8's format, which later Node.js versions can read. */
import { deserialize, serialize } from 'node:v8'
import type { LivePacket } from './packet.ts'

const OPTIONAL_FIELDS = ['clientId', 'nl', 'properties', 'messageExpiry'] as const
const EMPTY = Buffer.alloc(0)

export const toBytes = (value: object): Uint8Array => serialize(value)

export function fromBytes<Value extends object>(bytes: Uint8Array): Value {
  return deserialize(bytes) as Value
}

/** The fields of a packet that are stored, with their defaults. The publisher's packet identifier is left out. */
export function keptPacket(given: LivePacket): LivePacket {
  const kept: Record<string, unknown> = {
    cmd: given.cmd || 'publish',
    brokerId: given.brokerId || undefined,
    brokerCounter: given.brokerCounter || 0,
    topic: given.topic,
    payload: given.payload || EMPTY,
    qos: given.qos || 0,
    retain: given.retain || false,
    dup: given.dup || false,
  }
  for (const name of OPTIONAL_FIELDS) if (Object.hasOwn(given, name)) kept[name] = given[name]
  if (kept.qos !== 0 || kept.cmd !== 'publish') kept.messageId = undefined
  return kept
}
