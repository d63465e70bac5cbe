/** Limits that are checked before any part of a message is stored. docs/limits.md#mqtt lists them. */
import { KvError, limits } from '@base-kv/base'
import { checkTopic, passingTopicLimits } from '@base-kv/topics'
import type { LivePacket, Packet } from './packet.ts'
import { Reason, refusal } from './reasons.ts'

/** Topic, payload and properties. Leaves room for metadata within the emitter's limit. */
export const MESSAGE_BYTES_MAX = limits.valueBytesCeiling - 8 * 1024
/** Topic length and packet identifier. */
export const PUBLISH_HEADER_BYTES = 4
/** Unacknowledged messages for an MQTT 3 client, which cannot state a limit. It is what Mosquitto accepts by default. */
export const IN_FLIGHT_DEFAULT = 20
/** Counted for each buffered message besides its size. */
export const PACKET_BYTES = 256
/** From this size on, sharing a payload among clients costs less than copying it for each. */
export const SHARED_PAYLOAD_BYTES = 4 * 1024
/** A larger message is read from a queue only with memory that is reserved for it. */
export const LARGE_MESSAGE_BYTES = 64 * 1024
/** Size limit of one batch. A larger message forms a batch of its own. */
const BATCH_BYTES = 512 * 1024
const BATCH_MESSAGES = 256

export const sizeOf = ({ topic, payload, properties }: LivePacket): number =>
  Buffer.byteLength(topic ?? '') + Buffer.byteLength(payload ?? '') + (properties?.forwarded?.length ?? 0)

export const bufferedBytes = (packet: Packet): number => PACKET_BYTES + sizeOf(packet)

export function tooLarge(bytes: number): KvError {
  const message = `the message has ${bytes} bytes, the limit is ${MESSAGE_BYTES_MAX}`
  const hint = 'split the payload into several messages'
  return refusal(Reason.packetTooLarge, new KvError('BadRequest', message, { hint }))
}

/** @returns why the message can never be published, or null */
export function checkMessage(packet: Packet, levelsMax: number): KvError | null {
  const { topic, payload } = packet
  if (typeof topic !== 'string' || !(payload == null || typeof payload === 'string' || ArrayBuffer.isView(payload))) {
    return new KvError('BadRequest', 'the topic must be a string, and the payload a string or a Buffer')
  }
  if (sizeOf(packet) > MESSAGE_BYTES_MAX) return tooLarge(sizeOf(packet))
  const bad =
    topic.split('/').length > levelsMax
      ? new KvError('BadRequest', 'topic has too many levels')
      : checkTopic(topic, passingTopicLimits)
  return bad && refusal(Reason.topicInvalid, bad)
}

/** Removes and returns the next batch, which has at least the first item. */
export function takeBatch<Item extends { readonly bytes: number }>(
  items: Item[],
  fits: (item: Item) => boolean = () => true,
): Item[] {
  let count = 0
  let bytes = 0
  for (const item of items) {
    bytes += item.bytes
    if ((!fits(item) || bytes > BATCH_BYTES || count === BATCH_MESSAGES) && count > 0) break
    count++
  }
  return items.splice(0, count)
}
