/**
 * What clients have their broker publish when they are lost. Each lies with its client's session, under the name of its broker;
 * when that one dies others look for the wills of its clients, and of many one gets each.
 */
import { allPages, type BrokerState } from '@base-kv/broker-state'
import { v1 } from '@base-kv/protocol'
import type { Broker, Client, Done, Packet } from './aedes-types.ts'
import type { Hearing } from './hearing.ts'
import { fromBytes, toBytes } from './packet-bytes.ts'
import { isRefused } from './until-answered.ts'

export interface WillsOptions {
  readonly tenant: string
  /** That keeps them here. */
  readonly broker: Broker
  /** Null: no broker is served, a tool looks at them. */
  readonly hearing: Pick<Hearing, 'living' | 'isSteady' | 'isDead'> | null
}

/** A client's will that is kept here. */
interface Left {
  /** Each has left one, the newest of which is kept. 0: it is done with, but nobody answered when it was to be removed. */
  connections: number
  /** It is in the store, and nobody here takes it. */
  isKept: boolean
}

/** A will in the store. */
interface Stored {
  readonly client: string
  readonly broker: string
}

/** The part of aedes that is needed. */
export interface PublishingBroker {
  readonly clients: Readonly<Record<string, Pick<Client, 'will' | 'close'> | undefined>>
  readonly maxTopicLevels: number
  authorizePublish(client: Client | null, packet: Packet, done: Done): void
  publish(packet: Packet, client: Client | null, done: Done): void
}

export class Wills {
  readonly #options: WillsOptions
  readonly #inboxes: BrokerState['inboxes']
  /** By their clients. */
  readonly #left = new Map<string, Left>()
  readonly #running = new Map<string, Promise<void>>()
  #isPublishing = false

  constructor(options: WillsOptions, { inboxes }: BrokerState) {
    this.#options = options
    this.#inboxes = inboxes
  }

  /** The broker that is responsible for the client's will, or null if it has none. */
  async ownerOf(client: string): Promise<string | null> {
    return (await this.#inboxes.getWill({ tenant: this.#options.tenant, client })).will?.broker ?? null
  }

  /**
   * Publishes and removes the will of a closed connection, unless another broker has claimed it.
   * @param will null after DISCONNECT, which only removes it
   * @throws if the will remains; `publishAbandoned` then finishes the work
   */
  async end(client: Client, will: Packet | null, by: PublishingBroker): Promise<void> {
    const { id } = this.#options.broker
    try {
      if (will && (await this.ownerOf(client.id)) === id && (await mayBePublished(will, by, client))) {
        await publish(will, by, client)
      }
    } catch (thrown) {
      this.#left.delete(client.id)
      throw thrown
    }
    await this.take({ id: client.id, brokerId: id })
  }

  async put(client: string, packet: Packet): Promise<void> {
    const { tenant, broker } = this.#options
    const left = { connections: (this.#left.get(client)?.connections ?? 0) + 1, isKept: false }
    this.#left.set(client, left)
    packet.brokerId = broker.id
    packet.clientId = client
    await this.#inboxes.putWill({ tenant, client, broker: broker.id, packet: toBytes({ ...packet }) })
    left.isKept = true
  }

  async get(client: string): Promise<Packet | undefined> {
    return willOf(await this.#inboxes.getWill({ tenant: this.#options.tenant, client }))
  }

  /** With a `brokerId` only one that is still that broker's, or that this one has claimed of it. */
  async take({ id: client, brokerId }: Client): Promise<Packet | undefined> {
    const { tenant, broker } = this.#options
    const left = this.#left.get(client)
    const hasEnded = brokerId === broker.id
    if (hasEnded) {
      // A connection that ends behind the next one of its client, which has left a will of its own.
      if (left && --left.connections > 0) return undefined
      this.#left.delete(client)
    }
    if (left) left.isKept = false
    try {
      const taken = await this.#inboxes.takeWill({ tenant, client, broker: brokerId ?? '' })
      if (taken.result !== v1.InboxResult.CONFLICT) return willOf(taken)
      return willOf(await this.#inboxes.takeWill({ tenant, client, broker: broker.id, claimedOnly: true }))
    } catch (thrown) {
      // Published, or of a client that has said goodbye: the next look must only remove it.
      if (hasEnded && !this.#left.has(client)) this.#left.set(client, { connections: 0, isKept: false })
      throw thrown
    }
  }

  /** For tools: those that other brokers than these left. */
  async *abandoned(brokers: readonly string[]): AsyncGenerator<Packet, void, undefined> {
    for await (const one of this.#allBut(brokers)) {
      const will = await this.#claim(one)
      if (will) yield will
    }
  }

  /** @param passOver told why a range did not answer, whose wills are left out; absent: that is thrown */
  async *#allBut(
    brokers: readonly string[],
    passOver?: (thrown: unknown) => void,
  ): AsyncGenerator<Stored, void, undefined> {
    const request = { tenant: this.#options.tenant, brokers: [...brokers] }
    for await (const { wills } of allPages((from) => this.#inboxes.listWills({ ...request, from }, passOver))) {
      for (const { client, broker } of wills ?? []) yield { client: client ?? '', broker: broker ?? '' }
    }
  }

  /**
   * Before it is published: of many brokers that look for it one gets it, and if that one dies before it has published and
   * removed it, another one will. So does this one when nobody answers: its next look finds what it has claimed.
   */
  async #claim({ client, broker }: Stored): Promise<Packet | undefined> {
    const { tenant, broker: heir } = this.#options
    return willOf(await this.#inboxes.takeWill({ tenant, client, broker, heir: heir.id }))
  }

  /**
   * Publishes those that dead brokers left, and earlier runs of this one, one by one. One that may not be published, or never
   * can be, is dropped. A broker that hears nobody just now waits: nor would anybody hear the will, and nothing keeps it for
   * subscribers of quality 0. @throws why one could not be published; the next look finds it again
   */
  async publishAbandoned(by: PublishingBroker): Promise<void> {
    const { broker, hearing } = this.#options
    if (this.#isPublishing || !hearing) return
    this.#isPublishing = true
    const failures: unknown[] = []
    let isWhole = true
    const passOver = (thrown: unknown): void => {
      isWhole = false
      failures.push(thrown)
    }
    const missing = new Map([...this.#left].filter(([, { connections, isKept }]) => isKept || connections === 0))
    const isAbandoned = (one: Stored): boolean =>
      one.broker === broker.id
        ? hearing.isSteady && !this.#left.get(one.client)?.connections
        : hearing.isDead(one.broker)
    try {
      for await (const one of this.#allBut(hearing.living, passOver)) {
        if (one.broker === broker.id) missing.delete(one.client)
        // Others are in other ranges, which may answer.
        if (isAbandoned(one)) await this.publishLeft(one, by).catch((thrown: unknown) => failures.push(thrown))
      }
      // Else some of them may lie where nobody answered.
      if (isWhole) for (const [client, left] of missing) this.#endWithout(client, left, by)
    } finally {
      this.#isPublishing = false
    }
    if (failures.length > 0) throw failures[0]
  }

  /** Claims, publishes and removes a will whose connection is gone. A scan and a takeover may ask concurrently. */
  publishLeft(one: Stored, by: PublishingBroker): Promise<void> {
    const running =
      this.#running.get(one.client) ?? this.#publishLeft(one, by).finally(() => this.#running.delete(one.client))
    this.#running.set(one.client, running)
    return running
  }

  async #publishLeft(one: Stored, by: PublishingBroker): Promise<void> {
    const { tenant, broker } = this.#options
    const { client } = one
    const left = one.broker === broker.id ? this.#left.get(client) : undefined
    if (left?.connections === 0) {
      await this.#inboxes.takeWill({ tenant, client, broker: broker.id })
      if (this.#left.get(client) === left) this.#left.delete(client)
      return
    }
    const will = await this.#claim(one)
    if (!will) return
    if (await mayBePublished(will, by)) await publish(will, by)
    await this.#inboxes.takeWill({ tenant, client, broker: broker.id, claimedOnly: true })
  }

  /**
   * Others took this broker for dead, while it was paused or cut off, and have published the will of a client that is still
   * connected here. A will says that a connection has ended, and whoever heard it acts on that; only what a client does when it
   * connects, such as saying that it is there, puts that right. So the connection ends, without a second will; the client comes
   * back, and leaves a new one. To leave the old one again instead would let everybody believe that the client is gone.
   */
  #endWithout(client: string, left: Left, { clients }: PublishingBroker): void {
    // It has changed meanwhile: it was not others who took it.
    if (this.#left.get(client) !== left) return
    const { isKept } = left
    left.isKept = false
    if (isKept) left.connections--
    if (left.connections === 0) this.#left.delete(client)
    const connection = clients[client]
    if (!isKept || !connection) return
    connection.will = null
    connection.close?.()
  }
}

/** aedes looks at no will before it is due. */
const mayBePublished = (will: Packet, by: PublishingBroker, client: Client | null = null): Promise<boolean> =>
  new Promise((resolve) => {
    const { topic = '' } = will
    if (!topic || /[+#]/.test(topic) || topic.split('/').length > by.maxTopicLevels) resolve(false)
    else by.authorizePublish(client, will, (error) => resolve(!error))
  })

const publish = (will: Packet, by: PublishingBroker, client: Client | null = null): Promise<void> =>
  new Promise((resolve, reject) => {
    by.publish(will, client, (error) => (error && !isRefused(error) ? reject(error) : resolve()))
  })

const willOf = ({ will }: v1.WillReply.$Properties): Packet | undefined =>
  will?.packet ? fromBytes<Packet>(will.packet) : undefined
