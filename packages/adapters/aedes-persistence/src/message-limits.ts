/** Limits that are checked before any part of a message is stored. docs/mqtt.md lists them. */
import { KvError, limits } from '@base-kv/base/internal'
import { publishedTopic } from '@base-kv/broker-state/internal'
import { checkTopic, passingTopicLimits } from '@base-kv/topics/internal'
import type { Packet } from './aedes-types.ts'

/** Topic plus payload. Leaves room for metadata within the emitter's limit. */
export const MESSAGE_BYTES_MAX = limits.valueBytesCeiling - 8 * 1024
/** Size limit of one batch. A larger message forms a batch of its own. */
const BATCH_BYTES = 512 * 1024
const BATCH_MESSAGES = 256

export const sizeOf = ({ topic, payload }: Packet): number =>
  Buffer.byteLength(topic ?? '') + Buffer.byteLength(payload ?? '')

export const tooLarge = (bytes: number): KvError =>
  new KvError('BadRequest', `the message has ${bytes} bytes, the limit is ${MESSAGE_BYTES_MAX}`, {
    hint: 'split the payload into several messages',
  })

/** @returns why the message can never be published, or null */
export function checkMessage(packet: Packet, levelsMax: number): KvError | null {
  const { topic, payload } = packet
  if (typeof topic !== 'string' || !(payload == null || typeof payload === 'string' || ArrayBuffer.isView(payload))) {
    return new KvError('BadRequest', 'the topic must be a string, and the payload a string or a Buffer')
  }
  // The copy for a shared subscription has a longer topic, and must pass if the original did.
  const bytes = sizeOf(packet) - Buffer.byteLength(topic) + Buffer.byteLength(publishedTopic(topic))
  if (bytes > MESSAGE_BYTES_MAX) return tooLarge(bytes)
  if (topic.split('/').length > levelsMax) return new KvError('BadRequest', 'topic has too many levels')
  return checkTopic(topic, passingTopicLimits)
}

/** Removes and returns the next batch, which has at least the first item. */
export function takeBatch<Item extends { readonly bytes: number }>(
  items: Item[],
  fits: (item: Item) => boolean = () => true,
): Item[] {
  let [count, bytes] = [0, 0]
  for (const item of items) {
    bytes += item.bytes
    if ((!fits(item) || bytes > BATCH_BYTES || count === BATCH_MESSAGES) && count > 0) break
    count++
  }
  return items.splice(0, count)
}
