/** One MQTT 3.1.1 connection, with as much of the protocol as the workload needs: QoS 1 and SUBSCRIBE. */
import { connect, isIP, type Socket } from 'node:net'
import { connect as connectTls, TLSSocket } from 'node:tls'
import { KvError } from '@base-kv/base'
import * as mqtt from 'mqtt-packet'
import type { BrokerAddress, MqttSettings } from './mqtt-settings.ts'

const KEEP_ALIVE_SECONDS = 60
const CHECK_MS_MAX = 20_000
const ID_MAX = 65_535
/** CONNACK has no packet identifier. */
const CONNECT_ID = 0
const SERVER_UNAVAILABLE = 3
const REFUSALS = [
  '',
  'unacceptable protocol version',
  'identifier rejected',
  'server unavailable',
  'bad user name or password',
  'not authorized',
]

export interface Identity {
  readonly clientId: string
  readonly clean: boolean
}

export class MqttConnection {
  /** Resolves with the reason. */
  readonly closed: Promise<KvError>
  readonly #broker: BrokerAddress
  readonly #settings: MqttSettings
  readonly #socket: Socket
  readonly #pending = new Map<number, { resolve(reply: mqtt.Packet): void; reject(error: KvError): void }>()
  #error: KvError | null = null
  #lastId = 0
  #isAccepted = false

  constructor(broker: BrokerAddress, settings: MqttSettings, onMessage?: (packet: mqtt.IPublishPacket) => void) {
    this.#broker = broker
    this.#settings = settings
    const { host, port, isTls } = broker
    const { secureContext, timeoutMs } = settings
    const socket = isTls
      ? connectTls({ host, port, secureContext, ...(!isIP(host) && { servername: host }) })
      : connect({ host, port })
    this.#socket = socket.setNoDelay()

    let receivedMs = performance.now()
    const checkMs = Math.min(timeoutMs / 4, CHECK_MS_MAX)
    const timer = setInterval(() => {
      if (performance.now() - receivedMs > timeoutMs) this.#fail(`no answer for ${timeoutMs} ms`)
      else if (this.#isAccepted) this.#write({ cmd: 'pingreq' })
    }, checkMs)

    const parser = mqtt.parser()
    parser.on('error', (error: Error) => this.#fail(`the reply is not MQTT: ${error.message}`))
    parser.on('packet', (packet) => {
      if (packet.cmd === 'publish') {
        if (packet.qos > 0) this.#write({ cmd: 'puback', messageId: packet.messageId ?? 0 })
        onMessage?.(packet)
      } else if (packet.cmd !== 'pingresp') {
        const id = packet.messageId ?? CONNECT_ID
        this.#pending.get(id)?.resolve(packet)
        this.#pending.delete(id)
      }
    })
    socket.on('data', (bytes: Buffer) => {
      receivedMs = performance.now()
      parser.parse(bytes)
    })
    socket.on('error', (error: NodeJS.ErrnoException) => {
      if (socket instanceof TLSSocket && socket.authorizationError) {
        this.#error ??= new KvError(
          'Unauthenticated',
          `the certificate of broker ${broker.name} is not trusted: ${error.message}`,
          {
            hint: 'give its CA with --mqtt-ca, and use a host name that the certificate lists',
          },
        )
      }
      this.#fail(error.code ?? error.message)
    })
    this.closed = new Promise((resolve) => {
      socket.once('close', () => {
        clearInterval(timer)
        const error = this.#fail('it closed the connection')
        for (const { reject } of this.#pending.values()) reject(error)
        resolve(error)
      })
    })
  }

  /**
   * @returns Session Present
   * @throws KvError, and closes the connection
   */
  async connect(identity: Identity): Promise<boolean> {
    const { credentials } = this.#settings
    const reply = await this.#ask(CONNECT_ID, {
      cmd: 'connect',
      keepalive: KEEP_ALIVE_SECONDS,
      ...identity,
      ...credentials,
    })
    if (reply.cmd !== 'connack') throw this.#fail(`it answered CONNECT with ${reply.cmd}`)
    const { returnCode = 0, sessionPresent } = reply
    this.#isAccepted = returnCode === 0
    if (this.#isAccepted) return sessionPresent
    const message = `broker ${this.#broker.name} refused the connection: ${REFUSALS[returnCode] ?? returnCode}`
    this.destroy()
    if (returnCode === SERVER_UNAVAILABLE) throw new KvError('TryLater', message)
    throw returnCode < SERVER_UNAVAILABLE
      ? new KvError('BadRequest', message, {
          hint: 'the broker must accept MQTT 3.1.1 and client IDs that start with the prefix',
        })
      : new KvError('Unauthenticated', message, {
          hint: 'give --mqtt-user, and --mqtt-password-file or BASE_KV_MQTT_PASSWORD',
        })
  }

  /**
   * @returns the acknowledgement
   * @throws KvError if the connection closes first
   */
  request(packet: mqtt.IPublishPacket | mqtt.ISubscribePacket): Promise<mqtt.Packet> {
    const messageId = (this.#lastId = (this.#lastId % ID_MAX) + 1)
    return this.#ask(messageId, { ...packet, messageId })
  }

  /** Waits for the broker to close the connection, which it does after the earlier requests. Never rejects. */
  async end(): Promise<void> {
    if (this.#isAccepted) this.#write({ cmd: 'disconnect' })
    else this.destroy()
    this.#isAccepted = false
    const timer = setTimeout(() => this.destroy(), this.#settings.timeoutMs)
    await this.closed
    clearTimeout(timer)
  }

  destroy(): void {
    this.#socket.destroy()
  }

  #ask(id: number, packet: mqtt.Packet): Promise<mqtt.Packet> {
    if (this.#socket.destroyed) return this.closed.then((error) => Promise.reject(error))
    const reply = Promise.withResolvers<mqtt.Packet>()
    this.#pending.set(id, reply)
    this.#write(packet)
    return reply.promise
  }

  /** The packets of one tick share a system call. */
  #write(packet: mqtt.Packet): void {
    const socket = this.#socket
    if (!socket.writable || (!this.#isAccepted && packet.cmd !== 'connect')) return
    if (!socket.writableCorked) {
      socket.cork()
      process.nextTick(() => socket.uncork())
    }
    socket.write(mqtt.generate(packet))
  }

  /** @returns the first reason */
  #fail(reason: string): KvError {
    this.destroy()
    return (this.#error ??= new KvError('Unreachable', `broker ${this.#broker.name}: ${reason}`, {
      hint: this.#isAccepted
        ? "see the broker's log; it also closes the connection if the user may not publish to the topics"
        : 'start brokers with `base-kv cluster up --mqtt`, or list them in --mqtt; a TLS listener needs mqtts://',
    }))
  }
}
