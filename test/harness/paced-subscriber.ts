/** An MQTT 3.1.1 subscriber with a persistent session, which acknowledges only as many messages as a test tells it to. */
import { connect } from 'node:net'
import { until } from '@base-kv/test-kit'
import { TestClient } from '../../packages/mqtt/mqtt-engine/test/test-client.ts'

export class PacedSubscriber {
  /** The payloads that an application would see, without the repetitions that QoS 1 allows. */
  readonly taken: string[] = []
  readonly #id: string
  /** The identifiers of the QoS 2 messages that await PUBREL. */
  readonly #held = new Set<number | undefined>()
  #client: TestClient | undefined
  #allowed = 0

  constructor(id: string) {
    this.#id = id
  }

  /** Drops the previous connection without DISCONNECT. */
  async connect(port: number): Promise<void> {
    this.#client?.socket.destroy()
    const client = (this.#client = new TestClient(connect({ port, host: '127.0.0.1', noDelay: true })))
    client.ignores = ['publish', 'pubrel']
    client.send({ cmd: 'connect', clientId: this.#id, clean: false })
    await client.expect('connack')
    client.socket.on('data', () => client === this.#client && this.#handle())
    this.#handle()
  }

  async subscribe(filter: string, qos: number): Promise<void> {
    const client = this.#client!
    client.send({ cmd: 'subscribe', subscriptions: [{ topic: filter, qos }] })
    await client.expect('suback')
  }

  /** Takes messages as they arrive, until it has `total` of them. */
  allow(total: number): void {
    this.#allowed = Math.max(total, this.taken.length)
    this.#handle()
  }

  async take(count: number): Promise<void> {
    this.allow(this.#allowed + count)
    await until(`${this.#allowed} messages arrive`, () => this.taken.length === this.#allowed, 120_000)
  }

  [Symbol.dispose](): void {
    this.#client?.socket.destroy()
  }

  #handle(): void {
    const client = this.#client!
    for (const packet of client.received.splice(0)) {
      const { cmd, qos, messageId, payload, dup } = packet
      if (cmd === 'pubrel') {
        this.#held.delete(messageId)
        client.send({ cmd: 'pubcomp', messageId })
      } else if (cmd !== 'publish' || this.taken.length === this.#allowed) client.received.push(packet)
      else {
        const isRepeated = qos === 2 ? this.#held.has(messageId) : dup && this.taken.includes(String(payload))
        if (!isRepeated) this.taken.push(String(payload))
        if (qos === 2) this.#held.add(messageId)
        client.send({ cmd: qos === 1 ? 'puback' : 'pubrec', messageId })
      }
    }
  }
}
