/** An MQTT 3.1.1 device on a raw socket. It acknowledges each message at once, and reconnects if it is refused or disconnected. */
import { connect, type Socket } from 'node:net'
import * as mqtt from 'mqtt-packet'
import { type SkimmedPacket, skimPackets } from './packet-skimmer.ts'

const [CONNACK, PUBLISH, SUBACK] = [2, 3, 9]
const QOS_BITS = 0b110
/** The default of MQTT.js. */
const RECONNECT_MS = 1_000

export class Device {
  /** The broker has accepted its current connection, and its subscription if it has one. */
  isReady = false
  /** The payload size of the last message that arrived completely. */
  receivedBytes = 0
  reconnects = 0
  readonly #id: string
  readonly #port: number
  #socket: Socket | null = null
  #filter: string | null = null
  #reconnectTimer: NodeJS.Timeout | undefined

  constructor(id: string, port: number) {
    this.#id = id
    this.#port = port
  }

  connect({ clean = false } = {}): void {
    const socket = (this.#socket = connect({ host: '127.0.0.1', port: this.#port, noDelay: true }))
    socket.on(
      'data',
      skimPackets((packet) => this.#receive(packet)),
    )
    socket.on('error', () => {})
    socket.on('close', () => {
      if (this.#socket !== socket) return
      this.isReady = false
      this.reconnects++
      this.#reconnectTimer = setTimeout(() => this.connect({ clean }), RECONNECT_MS)
    })
    this.#send({ cmd: 'connect', clientId: this.#id, clean, keepalive: 0 })
  }

  /** It subscribes at QoS 1 if it is ready, and after every later CONNACK. */
  subscribe(filter: string): void {
    this.#filter = filter
    if (this.isReady) this.#sendSubscribe(filter)
  }

  /** Closes the connection without DISCONNECT. */
  leave(): void {
    clearTimeout(this.#reconnectTimer)
    this.#socket?.destroy()
    this.#socket = null
    this.isReady = false
  }

  #receive({ firstByte, bodyBytes, bodyStart }: SkimmedPacket): void {
    const type = firstByte >> 4
    if (type === CONNACK) {
      if (bodyStart[1] !== 0) this.#socket?.destroy()
      else if (this.#filter === null) this.isReady = true
      else this.#sendSubscribe(this.#filter)
    } else if (type === SUBACK) {
      if (bodyStart[2] === 1) this.isReady = true
      else this.#socket?.destroy()
    } else if (type === PUBLISH && firstByte & QOS_BITS) {
      const idOffset = 2 + bodyStart.readUInt16BE(0)
      this.receivedBytes = bodyBytes - idOffset - 2
      this.#send({ cmd: 'puback', messageId: bodyStart.readUInt16BE(idOffset) })
    }
  }

  #sendSubscribe(topic: string): void {
    this.isReady = false
    this.#send({ cmd: 'subscribe', messageId: 1, subscriptions: [{ topic, qos: 1 }] })
  }

  #send(packet: mqtt.Packet): void {
    this.#socket?.write(mqtt.generate(packet))
  }
}
