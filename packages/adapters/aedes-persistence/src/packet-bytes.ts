/** Serializes packets, with all fields that aedes has added, in V8's format, which later Node.js versions can read. */
import { deserialize, serialize } from 'node:v8'
import AedesPacket from 'aedes-packet'
import type { Packet } from './aedes-types.ts'

// `AedesPacket` is a class, although its type declarations say otherwise.
const PacketClass = AedesPacket as unknown as new (original: Packet) => Packet

export const toBytes = (value: object): Uint8Array => serialize(value)

export function fromBytes<Value extends object>(bytes: Uint8Array): Value {
  return deserialize(bytes) as Value
}

/** The fields of a packet that aedes stores, which exclude the publisher's packet identifier. */
export const keptPacket = (packet: Packet): Packet => ({ ...new PacketClass(packet) })
