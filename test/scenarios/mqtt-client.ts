/** An MQTT 3.1.1 client on a simulated socket. It keeps 20 messages in flight, as mosquitto's clients and bridges do. */
import type { Duplex } from 'node:stream'
import mqtt, { type IConnectPacket, type Packet, type QoS } from 'mqtt-packet'
import { socketPair } from '../../packages/mqtt/mqtt-engine/test/socket-pair.ts'
import { limitWrites } from './slow-link.ts'

const WINDOW = 20

export interface MqttOptions extends Pick<IConnectPacket, 'will'> {
  /** It handles, and then acknowledges, at most this many messages a second. */
  readonly perSecond?: number
  /** It drops a new message while this many wait to be sent. */
  readonly queueMax?: number
  /** It ends its stored session, and starts a clean one. */
  readonly clean?: boolean
  /** The link from the broker carries this many bytes a second. It is asked for each write. */
  readonly bytesPerSecond?: () => number
}

interface Broker {
  handle(stream: Duplex): void
}

export class MqttClient {
  /** The time at which each payload arrived first. */
  readonly arrivedMs = new Map<string, number>()
  /** The payload that arrived last, by topic. */
  readonly latest = new Map<string, string>()
  /** At QoS 2. */
  duplicates = 0
  readonly id: string
  #socket!: Duplex
  #options: MqttOptions = {}
  /** The identifiers of the received QoS 2 messages that await PUBREL. */
  readonly #held = new Set<number | undefined>()
  readonly #queue: { readonly topic: string; readonly payload: string; readonly qos: QoS; readonly retain: boolean }[] =
    []
  readonly #answers = new Map<string, () => void>()
  #onArrival: (payload: string) => void = () => {}
  #inFlight = 0
  #messageId = 0
  #freeAtMs = 0

  private constructor(id: string) {
    this.id = id
  }

  get isConnected(): boolean {
    return !this.#socket.destroyed
  }

  /** The messages that it has published and that the broker has not acknowledged yet. */
  get unacknowledged(): number {
    return this.#queue.length + this.#inFlight
  }

  /** With a persistent session, unless `clean` is set. */
  static connect(broker: Broker, clientId: string, options: MqttOptions = {}): Promise<MqttClient> {
    return new MqttClient(clientId).resume(broker, options)
  }

  /** Connects again, once the previous connection has closed. It does not resend what it was publishing. */
  async resume(broker: Broker, options: MqttOptions): Promise<this> {
    const [near, far] = socketPair()
    if (options.bytesPerSecond) limitWrites(far, options.bytesPerSecond)
    broker.handle(far)
    this.#socket = near
    this.#options = options
    this.#freeAtMs = 0
    const parser = mqtt.parser().on('packet', (packet) => this.#receive(packet))
    near.on('data', (bytes: Buffer) => parser.parse(bytes)).on('error', () => {})
    const { clean = false, will } = options
    await this.#ask({ cmd: 'connect', clientId: this.id, clean, keepalive: 0, will }, 'connack')
    return this
  }

  async subscribe(topic: string, qos: QoS): Promise<this> {
    await this.#ask({ cmd: 'subscribe', messageId: this.#nextId(), subscriptions: [{ topic, qos }] }, 'suback')
    return this
  }

  publish(topic: string, payload: string, qos: 1 | 2, retain = false): void {
    if (this.#queue.length < (this.#options.queueMax ?? Infinity)) this.#queue.push({ topic, payload, qos, retain })
    this.#sendQueued()
  }

  /** Resolves when this payload arrives, which it must not have done yet. Only one caller may wait at a time. */
  arrivalOf(payload: string, withinMs: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => reject(new Error('it has not arrived')), withinMs)
      this.#onArrival = (arrived) => {
        if (arrived !== payload) return
        clearTimeout(timer)
        resolve()
      }
    })
  }

  /** Closes the connection without DISCONNECT. */
  vanish(): void {
    this.#socket.destroy()
  }

  #sendQueued(): void {
    for (const message of this.#queue.splice(0, WINDOW - this.#inFlight)) {
      this.#inFlight++
      this.#send({ cmd: 'publish', messageId: this.#nextId(), dup: false, ...message })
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
      this.latest.set(packet.topic, payload)
      this.#onArrival(payload)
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
