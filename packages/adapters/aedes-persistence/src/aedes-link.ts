/** Gives the MQTT engine the connection of an aedes client. */
import { type Link, type LinkHandlers, MESSAGE_BYTES_MAX, PUBLISH_HEADER_BYTES, tooLarge } from '@base-kv/mqtt-engine'
import type { Client as AedesClient } from 'aedes'
import * as mqtt from 'mqtt-packet'
import { SubscriptionRequests } from './aedes-subscriptions.ts'
import type { Client, Done, Packet, Subscription } from './aedes-types.ts'
import { onClose, type PrivateClient } from './private-members.ts'

/** One client's socket and its state in aedes. */
export class AedesLink implements Link {
  readonly requestedSession = null
  readonly version: number
  readonly receiveMax: number
  readonly #client: PrivateClient
  readonly #requests: SubscriptionRequests
  /** The timer that last replaced aedes's own. */
  #graceTimer: NodeJS.Timeout | undefined

  constructor(client: AedesClient, version: number, receiveMax: number) {
    this.version = version
    this.receiveMax = receiveMax
    this.#client = client as PrivateClient
    this.#requests = new SubscriptionRequests(this.#client, this)
  }

  get client(): Client {
    return this.#client
  }

  get requestedWill(): Packet | null {
    return this.#client._will ?? null
  }

  get subscriptions(): Readonly<Record<string, Omit<Subscription, 'topic'>>> {
    return this.#client.subscriptions
  }

  get isFull(): boolean {
    return this.#client.conn.writableNeedDrain
  }

  fits(): boolean {
    return true
  }

  /** Diverts live and retained messages, which aedes delivers once for each matching filter. */
  onMessage(deliver: (packet: Packet, atQos0: boolean, done: () => void) => void): void {
    this.#client.deliver0 = (packet, done = () => {}) => deliver(packet, true, done)
    this.#client.deliverQoS = (packet, done = () => {}) => deliver(packet, false, done)
  }

  intercept(handlers: LinkHandlers): void {
    const client = this.#client
    const parser = client._parser
    parser.removeAllListeners('packet').on('packet', (packet: Packet) => handlers.packet(packet))
    parser.removeAllListeners('error').on('error', (error: Error) => handlers.malformed(error))
    const parse = parser.parse.bind(parser)
    parser.parse = (bytes) => {
      const left = parse(bytes)
      const { length } = parser.packet
      if (!parser.error && length > MESSAGE_BYTES_MAX + PUBLISH_HEADER_BYTES) handlers.malformed(tooLarge(length))
      return left
    }
    this.#extendDrainTimeout(handlers)
    onClose(client, () => {
      const { will } = client
      client.will = null
      this.#requests.closed()
      handlers.closed(will ?? null)
    })
  }

  write(packet: Packet, done: () => void = () => {}): void {
    const client = this.#client
    try {
      if (!client.closed && !mqtt.writeToStream(packet as mqtt.Packet, client.conn)) return client.waitForDrain(done)
    } catch (thrown) {
      this.fail(thrown)
    }
    queueMicrotask(done)
  }

  /** The kernel reports room only after a large part of its buffers has been read, so a slow reader can look stalled for long. */
  #extendDrainTimeout(handlers: LinkHandlers): void {
    const client = this.#client
    const timeOut = client._handleDrainTimeout.bind(client)
    client._handleDrainTimeout = () => {
      const graceMs = client._keepaliveInterval - client.broker.opts.drainTimeout
      if (graceMs > 0 && handlers.mayStall())
        client._drainTimer = this.#graceTimer = setTimeout(timeOut, graceMs).unref()
      else timeOut()
    }
  }

  changeSubscriptions(packet: Packet, done: Done): void {
    this.#requests.handle(packet, done)
  }

  refreshKeepAlive(): void {
    this.#client._keepaliveTimer?.refresh()
  }

  refreshDrainTimeout(): void {
    const client = this.#client
    if (client._drainTimer !== this.#graceTimer) return void client._drainTimer?.refresh()
    clearTimeout(this.#graceTimer)
    client._drainTimer = setTimeout(() => client._handleDrainTimeout(), client.broker.opts.drainTimeout).unref()
  }

  pause(): void {
    this.#client.pause()
  }

  resume(): void {
    this.#client._parsingBatch = 0
    if (!this.#client.closed) this.#client.resume()
  }

  close(): void {
    this.#flush()
    this.#client.close()
  }

  /** Closes the connection and emits `clientError`. */
  fail(error: unknown): void {
    this.#flush()
    if (!this.#client.closed) this.#client.emit('error', error)
  }

  /** mqtt-packet corks the socket until the next tick. */
  #flush(): void {
    const { conn } = this.#client
    for (let corks = conn.writableCorked; corks > 0; corks--) conn.uncork()
  }
}
