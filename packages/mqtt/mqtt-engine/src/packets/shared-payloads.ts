/** Lets the copies of a message that are read for many clients share one payload, as the copies of a live message do. */
import { SHARED_PAYLOAD_BYTES } from './message-limits.ts'
import type { Packet } from './packet.ts'

/** By topic and number, which only suggest that two payloads are equal. */
const payloads = new Map<string, WeakRef<Uint8Array>>()
const collected = new FinalizationRegistry<string>((name) => payloads.get(name)?.deref() ?? payloads.delete(name))

/** Replaces the payload of a packet that was just read, if an equal one is still in memory. */
export function withSharedPayload<Read extends Packet>(packet: Read): Read {
  const { topic, brokerCounter = 0, payload } = packet
  if (typeof payload !== 'object' || payload.length < SHARED_PAYLOAD_BYTES) return packet
  const name = `${brokerCounter} ${topic}`
  const known = payloads.get(name)?.deref()
  if (known && Buffer.compare(known, payload) === 0) return Object.assign(packet, { payload: known })
  payloads.set(name, new WeakRef(payload))
  collected.register(payload, name)
  return packet
}
