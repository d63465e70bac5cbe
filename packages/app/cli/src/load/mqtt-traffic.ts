/**
 * The clients and topics of the MQTT workload. Each topic has one filter of one persistent subscriber. Names sort by
 * index, so a skewed pattern has the same shape in the routes, the queues and the retained messages.
 */
import { randomBytes } from 'node:crypto'
import { inParallel } from '@base-kv/base'
import { poll } from '../poll.ts'
import { MqttClient, type MqttClientEvents } from './mqtt-client.ts'
import type { MqttSettings } from './mqtt-settings.ts'

const CONNECTS_AT_ONCE = 16
const POLL_MS = 20
const FILTER_ENDS = ['state', '+', '#']

export interface TrafficOptions {
  /** Prefix of all topics and client IDs. */
  readonly prefix: string
  readonly subscribers: number
  /** Per subscriber. */
  readonly filters: number
  readonly publishers: number
  readonly valueBytes: number
  readonly concurrency: number
  /** Clients start at this many brokers from the start of the list. */
  readonly liveBrokers: number
}

const digits = (index: number): string => String(index).padStart(7, '0')
const indexes = (length: number): Iterable<number> => Array.from({ length }).keys()

export class MqttTraffic {
  /** `received` counts duplicates too. */
  readonly counts = { published: 0, received: 0, reconnects: 0 }
  readonly #options: TrafficOptions
  readonly #settings: MqttSettings
  readonly #clients = new Set<MqttClient>()
  #publishers: MqttClient[] = []
  /** What may exist at the brokers: the sessions of the first subscribers, and the retained messages of these topics. */
  #sessions = 0
  readonly #retained = new Set<number>()

  constructor(options: TrafficOptions, settings: MqttSettings) {
    this.#options = options
    this.#settings = settings
  }

  /** Connects all clients, unless `signal` aborts first. */
  async start(signal: AbortSignal): Promise<void> {
    const { prefix, subscribers, filters } = this.#options
    const events: MqttClientEvents = {
      message: ({ retain }) => void (retain || this.counts.received++),
      reconnected: () => void this.counts.reconnects++,
    }
    await inParallel(indexes(subscribers), CONNECTS_AT_ONCE, async (index) => {
      if (signal.aborted) return
      this.#sessions = index + 1
      // A run that was killed has left its filters and queue.
      await this.#deleteSession(index)
      const topics = Array.from({ length: filters }, (_, at) => index * filters + at)
      await this.#open('sub', index, { clean: false, events }).subscribe(
        topics.map((topic) => `${prefix}${digits(topic)}/${FILTER_ENDS[topic % FILTER_ENDS.length]}`),
      )
    })
    if (!signal.aborted) await this.#connectPublishers(events)
  }

  async publish(topic: number, retain: boolean): Promise<void> {
    if (retain) this.#retained.add(topic)
    await this.#send(topic, randomBytes(this.#options.valueBytes), retain)
    this.counts.published++
  }

  /** Waits, for at most the timeout, until the subscribers have received as many messages as were published. */
  async drain(signal: AbortSignal): Promise<void> {
    const isDone = (): boolean => this.counts.received >= this.counts.published || signal.aborted
    await poll(isDone, { intervalMs: POLL_MS, timeoutMs: this.#settings.timeoutMs })
  }

  /** Makes `cleanUp` delete everything that a run with these options can have left. */
  adoptEarlierRuns(): void {
    const { subscribers, filters } = this.#options
    this.#sessions = subscribers
    for (const topic of indexes(subscribers * filters)) this.#retained.add(topic)
  }

  /** Deletes the sessions and retained messages. All clients are disconnected afterwards, also on failure. */
  async cleanUp(): Promise<void> {
    await this.#endAll()
    try {
      await inParallel(indexes(this.#sessions), CONNECTS_AT_ONCE, (index) => this.#deleteSession(index))
      if (this.#retained.size > 0) await this.#connectPublishers({})
      await inParallel(this.#retained, this.#options.concurrency, (topic) => this.#send(topic, Buffer.alloc(0), true))
    } finally {
      await this.#endAll()
    }
  }

  #send(topic: number, payload: Buffer, retain: boolean): Promise<void> {
    const publisher = this.#publishers[Math.floor(Math.random() * this.#publishers.length)] as MqttClient
    return publisher.publish(`${this.#options.prefix}${digits(topic)}/state`, payload, retain)
  }

  async #connectPublishers(events: MqttClientEvents): Promise<void> {
    this.#publishers = []
    await inParallel(indexes(this.#options.publishers), CONNECTS_AT_ONCE, (index) => {
      const publisher = this.#open('pub', index, { clean: true, events })
      this.#publishers.push(publisher)
      return publisher.connected()
    })
  }

  /** A clean session replaces the persistent one, and ends with its connection. */
  async #deleteSession(index: number): Promise<void> {
    const client = this.#open('sub', index, { clean: true, events: {} })
    await client.connected()
    await client.end()
    this.#clients.delete(client)
  }

  #open(
    role: 'pub' | 'sub',
    index: number,
    { clean, events }: { clean: boolean; events: MqttClientEvents },
  ): MqttClient {
    const { prefix, liveBrokers } = this.#options
    const options = { clientId: `${prefix}${role}${digits(index)}`, clean, firstBroker: index % liveBrokers }
    const client = new MqttClient(options, this.#settings, events)
    this.#clients.add(client)
    return client
  }

  async #endAll(): Promise<void> {
    await Promise.all(Array.from(this.#clients, (client) => client.end()))
    this.#clients.clear()
  }
}
