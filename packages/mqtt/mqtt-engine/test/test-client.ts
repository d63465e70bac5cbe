/** A packet-level MQTT client on a simulated socket. */
import type { Duplex } from 'node:stream'
import { until } from '@base-kv/test-kit'
import * as mqtt from 'mqtt-packet'
import type { Packet } from '../src/index.ts'
import { socketPair } from './socket-pair.ts'

type Received = Packet & {
  sessionPresent?: boolean
  returnCode?: number
  reasonCode?: number
  granted?: number[]
  properties?: Record<string, unknown>
}

export class TestClient {
  readonly received: Received[] = []
  readonly socket: Duplex
  /** The broker's end of the connection. */
  far!: Duplex
  /** Packet types that get no automatic answer. */
  ignores: string[] = []
  readonly #version: number
  #id = 0

  constructor(socket: Duplex, version = 4) {
    this.#version = version
    const answers: Record<string, string> = {
      publish1: 'puback',
      publish2: 'pubrec',
      pubrec0: 'pubrel',
      pubrel1: 'pubcomp',
    }
    const parser = mqtt.parser({ protocolVersion: version }).on('packet', (parsed) => {
      const packet = parsed as Received
      this.received.push(packet)
      const cmd = answers[`${packet.cmd}${packet.qos}`]
      // A refusal ends the handshake.
      if ((packet.reasonCode ?? 0) >= 0x80) return
      if (cmd && !this.ignores.includes(packet.cmd!)) this.send({ cmd, messageId: packet.messageId, reasonCode: 0 })
    })
    this.socket = socket
    this.socket.on('data', (bytes: Buffer) => parser.parse(bytes)).on('error', () => {})
  }

  /** In one write. */
  send(...packets: object[]): void {
    this.socket.write(
      Buffer.concat(
        packets.map((one) =>
          mqtt.generate({ messageId: ++this.#id, ...one } as mqtt.Packet, { protocolVersion: this.#version }),
        ),
      ),
    )
  }

  all(cmd: string): Received[] {
    return this.received.filter((one) => one.cmd === cmd)
  }

  async expect(cmd: string, count = 1): Promise<Received[]> {
    await until(`${count} ${cmd}`, () => this.all(cmd).length >= count)
    return this.all(cmd)
  }

  async subscribe(topic: string, qos: number): Promise<this> {
    this.send(subscribe(topic, qos))
    await this.expect('suback', this.all('suback').length + 1)
    return this
  }

  get payloads(): string[] {
    return this.all('publish').map(({ payload }) => String(payload))
  }

  async payloadsUpTo(last: string): Promise<string[]> {
    await until(`message ${last}`, () => this.payloads.includes(last))
    return this.payloads
  }

  async closed(): Promise<void> {
    await until('the connection closes', () => this.socket.destroyed)
  }

  disconnect(): Promise<void> {
    this.send({ cmd: 'disconnect', reasonCode: 0 })
    return this.closed()
  }
}

export const subscribe = (topic: string, qos: number) => ({ cmd: 'subscribe', subscriptions: [{ topic, qos }] })
export const publish = (payload: string | Buffer, qos = 1, more = {}) => ({
  cmd: 'publish',
  topic: 'a/b',
  payload,
  qos,
  ...more,
})

/** Connects clients to a broker. @param handle gives it the far end of a connection */
export function clientsOf(handle: (stream: Duplex) => unknown) {
  const open = (version = 4) => {
    const [near, far] = socketPair()
    handle(far)
    return Object.assign(new TestClient(near, version), { far })
  }
  const connect = async (
    clientId: string,
    more: { protocolVersion?: number } & Record<string, unknown> = {},
    ignores: string[] = [],
  ) => {
    const client = Object.assign(open(more.protocolVersion), { ignores })
    client.send({ cmd: 'connect', clientId, clean: false, ...more })
    await client.expect('connack')
    return client
  }
  return { open, connect }
}
