/** An MQTT client that follows the protocol but nothing else: it pipelines, acknowledges late or never, and hangs up at any byte. */
import assert from 'node:assert/strict'
import type { Duplex } from 'node:stream'
import { currentSimulation, sleep } from '@base-kv/sim/stores'
import * as mqtt from 'mqtt-packet'
import { socketPair } from '../../../mqtt/mqtt-engine/test/socket-pair.ts'
import type { Delivery } from './overlap-model.ts'
import type { Broker } from './servers.ts'

export const below = (bound: number): number => currentSimulation().guest.random.below(bound)
export const oneOf = <T>(all: readonly T[]): T => all[below(all.length)]!
export const oneIn = (count: number): boolean => below(count) === 0

export interface Outgoing {
  readonly packet: Record<string, unknown>
  /** Called if its last byte is sent. */
  sent?(): void
}

export interface RoughClientEvents {
  note(text: string): void
  failed(error: unknown): void
  received(delivery: Delivery): void
  /** The client has sent PUBACK, or got PUBREL. */
  finished(delivery: Delivery): void
  /** SUBACK, UNSUBACK, or an answer to the client's own PUBLISH or PUBREL. */
  answered(cmd: string, messageId: number): void
}

export interface Manners {
  readonly version: 3 | 4 | 5
  readonly receiveMax: number
  readonly ackDelayMsMax: number
  /** It acknowledges nothing after this many packets. */
  readonly acksMax: number
}

const describe = ({
  cmd,
  messageId,
  payload,
  qos,
  dup,
  subscriptions,
  unsubscriptions,
}: Record<string, unknown>): string =>
  [
    cmd,
    messageId,
    payload,
    cmd === 'publish' && `q${qos}`,
    dup && 'dup',
    JSON.stringify(subscriptions ?? unsubscriptions),
  ]
    .filter(Boolean)
    .join(' ')

/** One connection. */
export class RoughConnection {
  isAccepted = false
  isOpen = true
  readonly #socket: Duplex
  readonly #manners: Manners
  readonly #events: RoughClientEvents
  /** The session's exchanges that the broker has begun and not completed, by packet identifier. */
  readonly #open: Map<number, Delivery>
  /** Those that count against the Receive Maximum of this connection. */
  readonly #receiving = new Set<number>()
  #acks = 0
  #acked: Promise<void> = Promise.resolve()

  constructor(
    broker: Broker,
    manners: Manners,
    { open, events }: { open: Map<number, Delivery>; events: RoughClientEvents },
  ) {
    const [near, far] = socketPair()
    this.#socket = near
    this.#manners = manners
    this.#events = events
    this.#open = open
    broker.server.handle(far)
    const parser = mqtt.parser({ protocolVersion: manners.version }).on('packet', (packet) => {
      try {
        if (this.isOpen) this.#receive(packet)
      } catch (thrown) {
        events.failed(thrown)
      }
    })
    near.on('data', (bytes: Buffer) => parser.parse(bytes)).on('error', () => {})
    near.on('end', () => (this.isOpen = false))
  }

  connectPacket(clientId: string, clean: boolean, sessionExpiryInterval: number): Outgoing {
    const { version: protocolVersion, receiveMax: receiveMaximum } = this.#manners
    const [protocolId, properties] = [
      protocolVersion === 3 ? 'MQIsdp' : 'MQTT',
      { sessionExpiryInterval, receiveMaximum },
    ]
    return { packet: { cmd: 'connect', clientId, clean, protocolId, protocolVersion, properties } }
  }

  /** In one write. @param hangsUp closes the connection after the last byte, or after any */
  send(packets: readonly Outgoing[], hangsUp?: 'atEnd' | 'anywhere'): void {
    if (!this.isOpen) return
    const encoded = packets.map(({ packet }) => this.#encode(packet))
    const all = Buffer.concat(encoded)
    let left = hangsUp === 'anywhere' ? below(all.length + 1) : all.length
    if (left > 0) this.#socket.write(all.subarray(0, left))
    for (const [at, { packet, sent }] of packets.entries()) {
      if ((left -= encoded[at]!.length) < 0) break
      this.#events.note(`> ${describe(packet)}`)
      sent?.()
    }
    if (!hangsUp) return
    this.#events.note('hangs up')
    this.isOpen = false
    this.#socket.end()
  }

  #encode(packet: Outgoing['packet']): Buffer {
    const { version } = this.#manners
    const bytes = mqtt.generate(
      { reasonCode: 0, ...packet, dup: packet.cmd === 'publish' && packet.dup } as mqtt.Packet,
      { protocolVersion: version },
    )
    if (version === 3 && packet.cmd === 'pubrel' && packet.dup) bytes[0]! |= 0x08
    return bytes
  }

  #receive(packet: mqtt.Packet): void {
    const { cmd, messageId = 0 } = packet
    this.#events.note(`< ${describe({ ...packet })}`)
    if (packet.cmd === 'connack') this.isAccepted = !(packet.returnCode ?? packet.reasonCode)
    else if (packet.cmd === 'publish') this.#receiveMessage(packet)
    else if (cmd === 'pubrel') {
      const delivery = this.#open.get(messageId)
      assert.notEqual(delivery?.qos, 1, `PUBREL ${messageId} belongs to a QoS 1 message`)
      if (delivery) this.#events.finished(delivery)
      this.#open.delete(messageId)
      this.#acknowledge('pubcomp', messageId, () => this.#receiving.delete(messageId))
    } else if (cmd !== 'disconnect') this.#events.answered(cmd, messageId)
  }

  #receiveMessage({ topic, payload, qos, messageId = 0, retain, dup }: mqtt.IPublishPacket): void {
    const delivery = { topic, payload: String(payload), qos, messageId, retain }
    const before = this.#open.get(messageId)
    if (before)
      assert.deepEqual(
        { ...delivery, dup },
        { ...before, dup: true },
        `exchange ${messageId} of ${before.payload} has changed`,
      )
    this.#events.received(delivery)
    if (qos === 0) return
    this.#open.set(messageId, delivery)
    assert.ok(this.#receiving.add(messageId).size <= this.#manners.receiveMax, 'too many messages are in flight')
    if (qos === 2) return this.#acknowledge('pubrec', messageId)
    this.#acknowledge('puback', messageId, () => {
      this.#open.delete(messageId)
      this.#receiving.delete(messageId)
      this.#events.finished(delivery)
    })
  }

  /** In the order of arrival [MQTT-4.6.0-2]. */
  #acknowledge(cmd: string, messageId: number, sent = (): unknown => null): void {
    if (++this.#acks > this.#manners.acksMax) return
    const due = sleep(below(this.#manners.ackDelayMsMax + 1))
    this.#acked = this.#acked.then(() => due).then(() => this.send([{ packet: { cmd, messageId }, sent }]))
  }
}
