/** Sends messages to one client: from its queue if it has one and the QoS is above 0, otherwise directly. */
import { randomInt } from 'node:crypto'
import { publishedTopic, QUEUED_ID_MAX, recordToken, type SeenTokens } from '@base-kv/broker-state'
import type { HostBroker, Link } from './aedes-internals.ts'
import type { Packet } from './aedes-types.ts'
import type { LivePacket } from './publish-context.ts'
import { QueueSender } from './queue-sender.ts'
import type { StoredQueue } from './stored-queue.ts'
import { SubscriptionIndex } from './subscription-index.ts'

const ID_MAX = 65_535
/** Publishers whose live QoS 2 messages are deduplicated. */
const PUBLISHERS_MAX = 1_024

export class Outbound {
  readonly subscriptions: SubscriptionIndex
  /** Null for a clean session. */
  readonly sender: QueueSender | null
  readonly #broker: HostBroker
  readonly #link: Link
  /** Identifiers of unacknowledged messages that are in no queue. */
  readonly #inFlight = new Set<number>()
  readonly #firstId: number
  #lastId: number
  #previous: Pick<Packet, 'brokerId' | 'brokerCounter'> = {}
  readonly #seen = new Map<string, SeenTokens>()
  /** Live messages that wait while delivery is paused, as it is until CONNACK. */
  #held: (() => void)[] | null = []

  constructor(broker: HostBroker, link: Link, queue: StoredQueue | null) {
    this.#broker = broker
    this.#link = link
    this.subscriptions = new SubscriptionIndex(link)
    const prepare = (packet: Packet) => this.#prepareQueued(packet)
    const sendUnqueued = (packet: Packet) => this.#send(prepare(packet), () => {})
    this.sender = queue && new QueueSender({ broker, link, queue, prepare, sendUnqueued })
    this.#firstId = queue ? QUEUED_ID_MAX + 1 : 1
    this.#lastId = randomInt(this.#firstId, ID_MAX)
  }

  /** Holds back everything except retained messages. */
  pause(): void {
    this.#held ??= []
    this.sender?.pause()
  }

  resume(): void {
    const held = this.#held ?? []
    this.#held = null
    for (const deliver of held) deliver()
    this.sender?.resume()
  }

  deliver(packet: LivePacket, atQos0: boolean, done: () => void): void {
    const { brokerId, brokerCounter = 0, topic = '' } = packet
    const { client } = this.#link
    // aedes gives retained messages no origin.
    if (this.#held && (brokerId || !client.connackSent)) {
      this.#held.push(() => this.deliver(packet, atQos0, () => {}))
      return queueMicrotask(done)
    }
    const qos = packet.qos ? Math.min(packet.qos, this.subscriptions.find(topic)?.qos ?? (atQos0 ? 0 : 2)) : 0
    if (!brokerId) return this.#send(this.#authorize(packet, qos), done)
    // Overlapping filters deliver the same message consecutively.
    const isRepeat = brokerId === this.#previous.brokerId && brokerCounter === this.#previous.brokerCounter
    this.#previous = { brokerId, brokerCounter }
    if (isRepeat) return queueMicrotask(done)
    if (qos > 0 && this.sender) {
      if (packet.properties?.overflowed?.includes(client.id)) this.sender.addOverflow(packet)
      this.sender.wake()
      return queueMicrotask(done)
    }
    const isSkipped = (packet.nl && packet.clientId === client.id) || this.#isRetransmission(packet)
    this.#send(isSkipped ? null : this.#authorize(packet, qos), done)
  }

  /** Handles PUBACK, PUBREC or PUBCOMP. */
  acknowledge(packet: Packet): void {
    if (this.sender?.acknowledge(packet)) return
    const { cmd, messageId = 0 } = packet
    if (cmd !== 'pubrec') {
      this.#inFlight.delete(messageId)
      this.#broker.emit('ack', undefined, this.#link.client)
    } else if (!this.sender) {
      this.#link.write({ cmd: 'pubrel', messageId })
    } else if (messageId >= this.#firstId || !this.sender.isBehind) {
      // Releasing a message that is about to be resent would deliver it twice.
      this.sender.releaseUnqueued(messageId)
    }
  }

  #isRetransmission({ properties }: LivePacket): boolean {
    const id = properties?.publishId
    if (!id) return false
    const seen = this.#seen.get(id.publisher) ?? { floor: 0, tokens: [] }
    this.#seen.delete(id.publisher)
    const [oldest = ''] = this.#seen.set(id.publisher, seen).keys()
    if (this.#seen.size > PUBLISHERS_MAX) this.#seen.delete(oldest)
    return !recordToken(seen, id)
  }

  #prepareQueued(packet: Packet): Packet | null {
    const { topic = '' } = packet
    const found = this.subscriptions.find(topic)
    if (found ? found.nl && packet.clientId === this.#link.client.id : this.subscriptions.isRevoked(topic)) return null
    // [MQTT-3.3.1-9]
    packet.retain = Boolean(packet.retain && found?.rap)
    packet.topic = publishedTopic(topic)
    return this.#authorize(packet, Math.min(packet.qos ?? 1, found?.qos ?? 2))
  }

  #authorize(packet: Packet, qos: number): Packet | null {
    const allowed = this.#broker.authorizeForward(this.#link.client, packet)
    return allowed ? { ...allowed, cmd: 'publish', qos: Math.min(qos, allowed.qos ?? 0), dup: false } : null
  }

  #send(packet: Packet | null, done: () => void): void {
    if (!packet || this.#link.client.closed) return queueMicrotask(done)
    if (packet.qos) packet.messageId = this.#takeId()
    this.#link.write(packet, done)
  }

  #takeId(): number {
    for (let left = ID_MAX - this.#firstId; left >= 0; left--) {
      const id = (this.#lastId = this.#lastId === ID_MAX ? this.#firstId : this.#lastId + 1)
      if (this.#inFlight.has(id) || this.sender?.isInFlight(id)) continue
      this.#inFlight.add(id)
      return id
    }
    this.#link.fail(new Error('no packet identifier is free: the client does not acknowledge its messages'))
    return 0
  }
}
