/**
 * Orders the packets that wait to be written to one client. They leave in the order of their arrival, except that a QoS 0
 * message passes those that wait for the client's window. It never passes a retained message of its own topic, which would
 * leave the client with the older value.
 */
import { SlidingList } from '@base-kv/base'
import type { LinkPacket } from '../packets/packet.ts'
import { isRetained } from './unreleased-topics.ts'

export interface SendOrderDeps {
  isSocketFull(): boolean
  /**
   * Writes or discards the packet.
   * @returns false if it must wait
   */
  trySend(packet: LinkPacket): boolean
}

interface OfTopic {
  readonly packet: LinkPacket
  /** The packet is in `SendOrder.windowed` too. */
  readonly isWindowed: boolean
}

export class SendOrder {
  /** The QoS 1 and 2 messages and PUBRELs that could not be sent although the socket had room. */
  readonly windowed = new SlidingList<LinkPacket>()
  readonly #deps: SendOrderDeps
  /** The packets that have not been tried, because the socket is full. They are newer than all others. */
  readonly #untried = new SlidingList<LinkPacket>()
  /** By topic: the retained messages that wait, and the QoS 0 messages that follow them. No list is empty. */
  readonly #topics = new Map<string, SlidingList<OfTopic>>()
  /** The topics whose first QoS 0 message may no longer have to wait. */
  readonly #unblocked = new Set<string>()

  constructor(deps: SendOrderDeps) {
    this.#deps = deps
  }

  /** Whether no packet waits for the socket, and no retained message waits for any reason. */
  get hasRoomForRetained(): boolean {
    return this.#untried.length === 0 && this.#topics.size === 0
  }

  /** The next `flush` tries the packet. */
  push(packet: LinkPacket): void {
    this.#untried.push(packet)
  }

  /** The next `flush` tries the QoS 0 messages of the topic again. */
  unblock(topic: string): void {
    if (this.#topics.has(topic)) this.#unblocked.add(topic)
  }

  flush(): void {
    do this.#sendUnblocked()
    while (this.#sendWindowed())
    for (let packet; !this.#deps.isSocketFull() && (packet = this.#untried.shift());) this.#sendOrWait(packet)
  }

  /** Removes and returns the QoS 0 messages that wait for the socket, except retained ones. */
  dropQos0(): LinkPacket[] {
    const isDropped = (one: LinkPacket): boolean =>
      one.cmd === 'publish' && !one.qos && !one.messageId && !isRetained(one)
    const untried = this.#untried.slice(0)
    this.#untried.clear()
    for (const one of untried) if (!isDropped(one)) this.#untried.push(one)
    return untried.filter(isDropped)
  }

  /** @returns the removed packets, oldest first, without the QoS 0 messages that waited for their topic */
  clear(): LinkPacket[] {
    const packets = [...this.windowed.slice(0), ...this.#untried.slice(0)]
    for (const one of [this.windowed, this.#untried, this.#topics, this.#unblocked]) one.clear()
    return packets
  }

  #sendOrWait(packet: LinkPacket): void {
    const { cmd, qos, topic = '' } = packet
    const isWindowed = cmd !== 'publish' || Boolean(qos)
    const followsTopic = !isWindowed || isRetained(packet)
    const mustWait = (isWindowed && this.windowed.length > 0) || (followsTopic && this.#topics.has(topic))
    if (!mustWait && this.#deps.trySend(packet)) return
    if (isWindowed) this.windowed.push(packet)
    if (!followsTopic) return
    const ofTopic = this.#topics.get(topic) ?? new SlidingList<OfTopic>()
    ofTopic.push({ packet, isWindowed })
    this.#topics.set(topic, ofTopic)
  }

  /** @returns whether the first windowed packet has left */
  #sendWindowed(): boolean {
    const packet = this.windowed.at(0)
    if (!packet) return false
    const { topic = '' } = packet
    if ((isRetained(packet) && this.#firstOf(topic)?.packet !== packet) || !this.#deps.trySend(packet)) return false
    this.windowed.shift()
    if (isRetained(packet)) {
      this.#removeFirstOf(topic)
      this.unblock(topic)
    }
    return true
  }

  #sendUnblocked(): void {
    if (this.#unblocked.size === 0) return
    for (const topic of this.#unblocked) {
      for (let first; (first = this.#firstOf(topic)) && !first.isWindowed && this.#deps.trySend(first.packet);)
        this.#removeFirstOf(topic)
      if (this.#deps.isSocketFull()) return
      this.#unblocked.delete(topic)
    }
  }

  #firstOf(topic: string): OfTopic | undefined {
    return this.#topics.get(topic)?.at(0)
  }

  #removeFirstOf(topic: string): void {
    this.#topics.get(topic)?.shift()
    if (!this.#firstOf(topic)) this.#topics.delete(topic)
  }
}
