/** An MQTT client that stays connected: when a connection fails, it moves to the next broker and retries its requests. */
import { setTimeout as sleep } from 'node:timers/promises'
import { isRetryable, KvError, toKvError } from '@base-kv/base'
import type { IPublishPacket, ISubscribePacket, Packet } from 'mqtt-packet'
import { type Identity, MqttConnection } from './mqtt-connection.ts'
import type { BrokerAddress, MqttSettings } from './mqtt-settings.ts'

/** The mean pause before the next broker is tried. */
const RECONNECT_MS = 200
const SUBSCRIPTION_REFUSED = 0x80

export interface MqttClientOptions extends Identity {
  /** The index of the broker to try first. */
  readonly firstBroker: number
}

export interface MqttClientEvents {
  message?(packet: IPublishPacket): void
  reconnected?(): void
}

export class MqttClient {
  readonly #settings: MqttSettings
  readonly #ending = new AbortController()
  #connection: MqttConnection | undefined
  #ready = Promise.withResolvers<MqttConnection>()
  /** Why the latest connection or attempt failed, and when. */
  #failure: { readonly error: KvError; readonly atMs: number } | undefined
  #subscription: ISubscribePacket | undefined

  constructor(options: MqttClientOptions, settings: MqttSettings, events: MqttClientEvents = {}) {
    this.#settings = settings
    void this.#stayConnected(options, events)
  }

  /** This and the other requests throw a KvError unless they complete within the timeout. */
  async connected(): Promise<void> {
    await this.#retry(async () => {})
  }

  /** At QoS 1. A retry can publish the message twice. */
  async publish(topic: string, payload: Buffer, retain: boolean): Promise<void> {
    await this.#request({ cmd: 'publish', topic, payload, retain, qos: 1, dup: false })
  }

  /** At QoS 1. The client subscribes again if a broker no longer has its session. */
  async subscribe(filters: readonly string[]): Promise<void> {
    const packet: ISubscribePacket = { cmd: 'subscribe', subscriptions: filters.map((topic) => ({ topic, qos: 1 })) }
    const reply = await this.#request(packet)
    const refused = filters.find((_, at) => reply.cmd !== 'suback' || reply.granted[at] === SUBSCRIPTION_REFUSED)
    if (refused !== undefined) {
      throw new KvError('PermissionDenied', `the broker refused the filter "${refused}"`, {
        hint: 'let the user read and write these topics, or choose another --prefix',
      })
    }
    this.#subscription = packet
  }

  /** Never rejects. */
  async end(): Promise<void> {
    this.#ending.abort()
    await this.#connection?.end()
  }

  #request(packet: IPublishPacket | ISubscribePacket): Promise<Packet> {
    return this.#retry((connection) => connection.request(packet))
  }

  /** @param attempt rejects only when the connection has closed */
  #retry<T>(attempt: (connection: MqttConnection) => Promise<T>): Promise<T> {
    const { timeoutMs } = this.#settings
    const startMs = performance.now()
    return new Promise((resolve, reject) => {
      let isOver = false
      const timer = setTimeout(() => {
        isOver = true
        const cause = this.#failure && this.#failure.atMs >= startMs ? this.#failure.error : undefined
        const hint = 'see `base-kv status`; lower --rate, or raise --timeout'
        reject(
          cause ?? new KvError('DeadlineExceeded', `no broker answered a request within ${timeoutMs} ms`, { hint }),
        )
      }, timeoutMs)
      const run = async (): Promise<void> => {
        while (!isOver) {
          const connection = await this.#ready.promise
          if (isOver) return
          try {
            resolve(await attempt(connection))
            return clearTimeout(timer)
          } catch {
            await connection.closed
          }
        }
      }
      void run()
    })
  }

  async #stayConnected({ firstBroker, ...identity }: MqttClientOptions, events: MqttClientEvents): Promise<void> {
    const { brokers } = this.#settings
    const { signal } = this.#ending
    let wasConnected = false
    for (let at = firstBroker; !signal.aborted; at++) {
      const broker = brokers[at % brokers.length] as BrokerAddress
      const connection = (this.#connection = new MqttConnection(broker, this.#settings, events.message))
      try {
        const hasSession = await connection.connect(identity)
        if (this.#subscription && !hasSession) await connection.request(this.#subscription)
        if (wasConnected) events.reconnected?.()
        wasConnected = true
        this.#ready.resolve(connection)
        const error = await connection.closed
        this.#ready = Promise.withResolvers()
        this.#failure = { error, atMs: performance.now() }
      } catch (thrown) {
        const error = toKvError(thrown)
        // A broker that is down says less about a failed request than one that has refused or dropped it.
        const isRecent = this.#failure && performance.now() - this.#failure.atMs < this.#settings.timeoutMs / 2
        if (!isRecent) this.#failure = { error, atMs: performance.now() }
      }
      await sleep(RECONNECT_MS * (0.5 + Math.random()), undefined, { signal }).catch(() => {})
    }
  }
}

/**
 * @returns the brokers that accept a connection, and then the others
 * @throws KvError if none does, or if one refuses the credentials or is not trusted
 */
export async function probeBrokers(
  settings: MqttSettings,
  clientId: string,
): Promise<{ readonly live: BrokerAddress[]; readonly down: BrokerAddress[] }> {
  const probe = async (broker: BrokerAddress, at: number): Promise<KvError | null> => {
    const connection = new MqttConnection(broker, settings)
    const error = await connection.connect({ clientId: clientId + at, clean: true }).then(() => null, toKvError)
    await connection.end()
    return error
  }
  const errors = await Promise.all(settings.brokers.map(probe))
  const failures = errors.filter((error) => error !== null)
  const permanent = failures.find((error) => !isRetryable(error))
  if (permanent) throw permanent
  const live = settings.brokers.filter((_, at) => !errors[at])
  const cause = failures.find(({ code }) => code === 'TryLater') ?? failures[0]
  if (cause && live.length === 0)
    throw new KvError(cause.code, failures.map(({ message }) => message).join('; '), { hint: cause.hint })
  return { live, down: settings.brokers.filter((_, at) => errors[at]) }
}
