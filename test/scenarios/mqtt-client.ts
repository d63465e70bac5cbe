/** An MQTT 3.1.1 client on a simulated socket. It keeps 20 messages in flight, as mosquitto's clients and bridges do. */
import type { Duplex } from 'node:stream'
import mqtt, { type IConnectPacket, type Packet, type QoS } from 'mqtt-packet'
import { socketPair } from '../../packages/services/mqtt-engine/test/socket-pair.ts'

const WINDOW = 20

export interface MqttOptions extends Pick<IConnectPacket, 'will'> {
  /** It handles, and then acknowledges, at most this many messages a second. */
  readonly perSecond?: number
  /** It drops a new message while this many wait to be sent. */
  readonly queueMax?: number
}

interface Broker {
  handle(stream: Duplex): void
}

export class MqttClient {
  /** The time at which each payload arrived first. */
  readonly arrivedMs = new Map<string, number>()
  /** At QoS 2. */
  duplicates = 0
  readonly #id: string
  #socket!: Duplex
  #options: MqttOptions = {}
  /** The identifiers of the received QoS 2 messages that await PUBREL. */
  readonly #held = new Set<number | undefined>()
  readonly #queue: { readonly topic: string; readonly payload: string; readonly qos: QoS }[] = []
  readonly #answers = new Map<string, () => void>()
  #inFlight = 0
  #messageId = 0
  #freeAtMs = 0

  private constructor(id: string) {
    this.#id = id
  }

  /** With a persistent session. */
  static connect(broker: Broker, clientId: string, options: MqttOptions = {}): Promise<MqttClient> {
    return new MqttClient(clientId).resume(broker, options)
  }

  /** Connects again, once the previous connection has closed. It does not resend what it was publishing. */
  async resume(broker: Broker, options: MqttOptions): Promise<this> {
    const [near, far] = socketPair()
    broker.handle(far)
    this.#socket = near
    this.#options = options
    this.#freeAtMs = 0
    const parser = mqtt.parser().on('packet', (packet) => this.#receive(packet))
    near.on('data', (bytes: Buffer) => parser.parse(bytes)).on('error', () => {})
    await this.#ask({ cmd: 'connect', clientId: this.#id, clean: false, keepalive: 0, will: options.will }, 'connack')
    return this
  }

  async subscribe(topic: string, qos: QoS): Promise<this> {
    await this.#ask({ cmd: 'subscribe', messageId: this.#nextId(), subscriptions: [{ topic, qos }] }, 'suback')
    return this
  }

  publish(topic: string, payload: string, qos: 1 | 2): void {
    if (this.#queue.length < (this.#options.queueMax ?? Infinity)) this.#queue.push({ topic, payload, qos })
    this.#sendQueued()
  }

  /** Closes the connection without DISCONNECT. */
  vanish(): void {
    this.#socket.destroy()
  }

  #sendQueued(): void {
    for (const message of this.#queue.splice(0, WINDOW - this.#inFlight)) {
      this.#inFlight++
      this.#send({ cmd: 'publish', messageId: this.#nextId(), dup: false, retain: false, ...message })
    }
  }

  #receive(packet: Packet): void {
    const { cmd, messageId } = packet
    this.#answers.get(cmd)?.()
    if (cmd === 'pubrec') this.#send({ cmd: 'pubrel', messageId })
    else if (cmd === 'pubrel') {
      this.#held.delete(messageId)
      this.#send({ cmd: 'pubcomp', messageId })
    } else if (cmd === 'puback' || cmd === 'pubcomp') {
      this.#inFlight--
      this.#sendQueued()
    } else if (packet.cmd === 'publish') {
      const [payload, nowMs] = [String(packet.payload), performance.now()]
      if (!this.arrivedMs.has(payload)) this.arrivedMs.set(payload, nowMs)
      else if (packet.qos === 2 && !this.#held.has(messageId)) this.duplicates++
      if (packet.qos === 2) this.#held.add(messageId)
      const socket = this.#socket
      const answer = (): void => this.#send({ cmd: packet.qos === 1 ? 'puback' : 'pubrec', messageId }, socket)
      const { perSecond } = this.#options
      if (!perSecond) return answer()
      this.#freeAtMs = Math.max(this.#freeAtMs, nowMs) + 1_000 / perSecond
      setTimeout(answer, this.#freeAtMs - nowMs)
    }
  }

  #ask(packet: Packet, answer: string): Promise<void> {
    this.#send(packet)
    return new Promise((resolve) => this.#answers.set(answer, resolve))
  }

  #send(packet: Packet, socket = this.#socket): void {
    if (!socket.destroyed) socket.write(mqtt.generate(packet))
  }

  #nextId(): number {
    return (this.#messageId = (this.#messageId % 65_535) + 1)
  }
}
