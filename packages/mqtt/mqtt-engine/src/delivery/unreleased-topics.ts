/**
 * Keeps the retained messages of a topic in order across QoS levels. Many clients hand a QoS 2 message to the application
 * only at PUBREL, so a later message with a lower QoS would reach it first and leave it with the older value.
 */
import type { LivePacket } from '../packets/packet.ts'

export const isRetained = ({ retain, properties }: LivePacket): boolean =>
  Boolean(retain) || properties?.retainedVersion !== undefined

export class UnreleasedTopics {
  /** Retained QoS 2 messages that await PUBCOMP, by packet identifier. */
  readonly #topics = new Map<number, string>()
  /** The last of them on each topic. Messages are released in the order sent. */
  readonly #lastIds = new Map<string, number>()

  wouldOvertake(packet: LivePacket): boolean {
    return packet.qos !== 2 && this.#lastIds.has(packet.topic ?? '') && isRetained(packet)
  }

  sent(packet: LivePacket): void {
    const { qos, topic = '', messageId = 0 } = packet
    if (qos !== 2 || !isRetained(packet)) return
    this.#topics.set(messageId, topic)
    this.#lastIds.set(topic, messageId)
  }

  /** @returns the topic, if the message was a retained one at QoS 2 */
  completed(messageId: number): string | undefined {
    const topic = this.#topics.get(messageId)
    this.#topics.delete(messageId)
    if (topic !== undefined && this.#lastIds.get(topic) === messageId) this.#lastIds.delete(topic)
    return topic
  }
}
