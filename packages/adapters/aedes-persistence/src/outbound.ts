/** Sends messages to one client: from its queue if it has one and the QoS is above 0, otherwise directly. */
import { publishedTopic, QUEUED_ID_MAX, recordToken, type SeenTokens } from '@base-kv/broker-state/internal'
import type { HostBroker, Link } from './aedes-internals.ts'
import type { Packet } from './aedes-types.ts'
import type { LivePacket } from './publish-context.ts'
import { QueueSender } from './queue-sender.ts'
import type { RetainedMessages } from './retained-messages.ts'
import { RetainedSender } from './retained-sender.ts'
import { RetainedVersions } from './retained-versions.ts'
import { bufferedBytes, SendBuffer } from './send-buffer.ts'
import type { StoredQueue } from './stored-queue.ts'
import { SubscriptionIndex } from './subscription-index.ts'

/** Publishers whose live QoS 2 messages are deduplicated. */
const PUBLISHERS_MAX = 1_024
/** Above this, no live message is accepted for the client. The queue and retained messages have windows instead. */
export const UNSENT_BYTES_MAX = 32 * 1024 * 1024
/** Topics whose retained version a persistent session remembers. */
const SESSION_TOPICS = 2_048

export interface OutboundDeps {
  readonly broker: HostBroker
  readonly retained: RetainedMessages
  /** Shared by the clean sessions, which all get live messages in the order of their arrival. */
  readonly liveVersions: RetainedVersions
}

export class Outbound {
  readonly subscriptions: SubscriptionIndex
  /** Null for a clean session. */
  readonly sender: QueueSender | null
  readonly retained: RetainedSender
  readonly #deps: OutboundDeps
  readonly #link: Link
  readonly #buffer: SendBuffer
  readonly #versions: RetainedVersions
  #previous: Pick<Packet, 'brokerId' | 'brokerCounter'> = {}
  readonly #seen = new Map<string, SeenTokens>()
  /** Live messages that wait while delivery is paused, as it is until CONNACK. */
  #held: { readonly deliveries: (() => void)[]; bytes: number } | null = { deliveries: [], bytes: 0 }

  constructor(link: Link, queue: StoredQueue | null, deps: OutboundDeps) {
    const { broker } = deps
    this.#deps = deps
    this.#link = link
    this.subscriptions = new SubscriptionIndex(link)
    this.#versions = queue ? new RetainedVersions(SESSION_TOPICS) : deps.liveVersions
    const isTaken = (id: number): boolean => this.sender?.isInFlight(id) ?? false
    const buffer = (this.#buffer = new SendBuffer(queue ? QUEUED_ID_MAX + 1 : 1, { link, isTaken }))
    this.sender =
      queue &&
      new QueueSender({
        broker,
        link,
        queue,
        prepare: (packet) => this.#prepareQueued(packet),
        send: (packet) => buffer.add(packet),
        sendUnqueued: (packet) => this.#send(this.#isFull ? null : this.#prepareQueued(packet)),
      })
    this.retained = new RetainedSender({
      broker,
      link,
      messages: deps.retained,
      room: () => buffer.room(),
      hasBacklog: () => this.sender?.hasBacklog ?? false,
      send: (packet, version) => this.#sendRetained(packet, version),
    })
  }

  /** Holds back everything except retained messages. */
  pause(): void {
    this.#held ??= { deliveries: [], bytes: 0 }
    this.sender?.pause()
  }

  resume(): void {
    const held = this.#held?.deliveries ?? []
    this.#held = null
    for (const deliver of held) deliver()
    this.sender?.resume()
  }

  close(): void {
    this.#held = null
    this.#buffer.close()
  }

  /** Takes a live message or one from `client.publish`. @param done called when the socket can take more */
  deliver(packet: LivePacket, atQos0: boolean, done: () => void): void {
    // aedes gives retained messages no origin.
    const held = packet.brokerId || !this.#link.client.connackSent ? this.#held : null
    if (!held) this.#deliver(packet, atQos0)
    else if (this.#isFull) this.#refuse(this.#qosOf(packet, atQos0))
    else {
      held.bytes += bufferedBytes(packet)
      held.deliveries.push(() => this.#deliver(packet, atQos0))
    }
    this.#buffer.afterDrain(done)
  }

  /** Handles PUBACK, PUBREC or PUBCOMP. @returns the PUBREL to send at once, if any */
  acknowledge(packet: Packet): Packet | null {
    const { cmd, messageId = 0 } = packet
    const isQueued = this.sender?.acknowledge(packet)
    if (cmd === 'pubcomp') this.#buffer.completed(messageId)
    if (isQueued) return null
    if (cmd !== 'pubrec') {
      this.#buffer.acknowledge(messageId)
      this.#deps.broker.emit('ack', undefined, this.#link.client)
    } else if (!this.sender) {
      return { cmd: 'pubrel', messageId }
    } else if (messageId > QUEUED_ID_MAX || !this.sender.isBehind) {
      // Releasing a message that is about to be resent would deliver it twice.
      this.sender.releaseUnqueued(messageId)
    }
    return null
  }

  get #isFull(): boolean {
    return this.#buffer.bytes + (this.#held?.bytes ?? 0) > UNSENT_BYTES_MAX
  }

  #qosOf({ topic = '', qos }: Packet, atQos0: boolean): number {
    return qos ? Math.min(qos, this.subscriptions.find(topic)?.qos ?? (atQos0 ? 0 : 2)) : 0
  }

  #deliver(packet: LivePacket, atQos0: boolean): void {
    const { brokerId, brokerCounter = 0 } = packet
    const { client } = this.#link
    if (client.closed) return
    const qos = this.#qosOf(packet, atQos0)
    if (brokerId) {
      // Overlapping filters deliver the same message consecutively.
      const isRepeat = brokerId === this.#previous.brokerId && brokerCounter === this.#previous.brokerCounter
      this.#previous = { brokerId, brokerCounter }
      if (isRepeat) return
      if (qos > 0 && this.sender) {
        if (packet.properties?.overflowed?.includes(client.id)) this.sender.addOverflow(packet)
        return this.sender.wake()
      }
      if ((packet.nl && packet.clientId === client.id) || this.#isRetransmission(packet)) return
    }
    if (this.#isFull) return this.#refuse(qos)
    this.#noteSent(packet)
    this.#send(this.#authorize(packet, qos))
  }

  /** Drops a live message. A clean session that loses one above QoS 0 is ended, so that the client knows. */
  #refuse(qos: number): void {
    if (qos === 0 || this.sender) return
    this.#link.fail(new Error(`the client is too slow: over ${UNSENT_BYTES_MAX} bytes of messages are waiting for it`))
  }

  #noteSent(packet: LivePacket): void {
    this.retained.noteSent(packet, !this.#versions.record(packet))
  }

  #sendRetained(packet: Packet, retainedVersion: number): void {
    const found = this.subscriptions.find(packet.topic ?? '')
    this.#versions.record({ ...packet, properties: { retainedVersion } })
    this.#send(this.#authorize(packet, Math.min(packet.qos ?? 0, found?.qos ?? 2)))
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
    if (found) this.#noteSent(packet)
    // [MQTT-3.3.1-9]
    packet.retain = Boolean(packet.retain && found?.rap)
    packet.topic = publishedTopic(topic)
    return this.#authorize(packet, Math.min(packet.qos ?? 1, found?.qos ?? 2))
  }

  #authorize(packet: Packet, qos: number): Packet | null {
    const allowed = this.#deps.broker.authorizeForward(this.#link.client, packet)
    return allowed ? { ...allowed, cmd: 'publish', qos: Math.min(qos, allowed.qos ?? 0), dup: false } : null
  }

  #send(packet: Packet | null): void {
    if (packet) this.#buffer.addUnqueued(packet)
  }
}
