/**
 * Stores and publishes wills. Each is stored with its client's session and names the owning broker. When a broker dies,
 * the others scan for its wills, and exactly one of them claims each.
 */
import { allPages, type BrokerState } from '@base-kv/broker-state/internal'
import { v1 } from '@base-kv/protocol/internal'
import type { Broker, Client, Done, Packet } from './aedes-types.ts'
import type { FailureDetector } from './failure-detector.ts'
import { fromBytes, toBytes } from './packet-bytes.ts'
import { isPermanent } from './retry.ts'

export interface WillsOptions {
  readonly tenant: string
  /** The broker that owns the wills stored through this instance. */
  readonly broker: Broker
  /** Null when a tool uses the persistence without a running broker. */
  readonly detector: Pick<FailureDetector, 'liveBrokers' | 'isSteady' | 'isDead'> | null
}

/** The state of a will that this broker has stored. */
interface LocalWill {
  /** Connections that stored a will; only the newest is kept. 0: the will is no longer due, but its removal failed. */
  connections: number
  /** The write has completed, and this broker has not started to remove the will. */
  isStored: boolean
}

/** Identifies a stored will and its owner. */
interface WillRef {
  readonly client: string
  readonly broker: string
}

/** The members of an aedes broker that are needed to publish wills. */
export interface PublishingBroker {
  readonly clients: Readonly<Record<string, Pick<Client, 'will' | 'close'> | undefined>>
  readonly maxTopicLevels: number
  authorizePublish(client: Client | null, packet: Packet, done: Done): void
  publish(packet: Packet, client: Client | null, done: Done): void
}

export class Wills {
  readonly #options: WillsOptions
  readonly #inboxes: BrokerState['inboxes']
  /** By client ID. */
  readonly #local = new Map<string, LocalWill>()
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
      this.#local.delete(client.id)
      throw thrown
    }
    await this.take({ id: client.id, brokerId: id })
  }

  async put(client: string, packet: Packet): Promise<void> {
    const { tenant, broker } = this.#options
    const local = { connections: (this.#local.get(client)?.connections ?? 0) + 1, isStored: false }
    this.#local.set(client, local)
    packet.brokerId = broker.id
    packet.clientId = client
    await this.#inboxes.putWill({ tenant, client, broker: broker.id, packet: toBytes({ ...packet }) })
    local.isStored = true
  }

  async get(client: string): Promise<Packet | undefined> {
    return willOf(await this.#inboxes.getWill({ tenant: this.#options.tenant, client }))
  }

  /** Removes and returns a will. Given a `brokerId`, only if that broker still owns it or this one has claimed it. */
  async take({ id: client, brokerId }: Client): Promise<Packet | undefined> {
    const { tenant, broker } = this.#options
    const local = this.#local.get(client)
    const hasEnded = brokerId === broker.id
    if (hasEnded) {
      // A newer connection of this client has already stored its own will.
      if (local && --local.connections > 0) return undefined
      this.#local.delete(client)
    }
    if (local) local.isStored = false
    try {
      const taken = await this.#inboxes.takeWill({ tenant, client, broker: brokerId ?? '' })
      if (taken.result !== v1.InboxResult.CONFLICT) return willOf(taken)
      return willOf(await this.#inboxes.takeWill({ tenant, client, broker: broker.id, claimedOnly: true }))
    } catch (thrown) {
      // The will was published or the client sent DISCONNECT, so the next scan must only remove it.
      if (hasEnded && !this.#local.has(client)) this.#local.set(client, { connections: 0, isStored: false })
      throw thrown
    }
  }

  /** For tools: claims and yields the wills of all brokers except those listed. */
  async *abandoned(brokers: readonly string[]): AsyncGenerator<Packet, void, undefined> {
    for await (const one of this.#listExcept(brokers)) {
      const will = await this.#claim(one)
      if (will) yield will
    }
  }

  /** @param onRangeError if given, receives the error of an unavailable range, whose wills are then skipped */
  async *#listExcept(
    brokers: readonly string[],
    onRangeError?: (thrown: unknown) => void,
  ): AsyncGenerator<WillRef, void, undefined> {
    const request = { tenant: this.#options.tenant, brokers: [...brokers] }
    for await (const { wills } of allPages((from) => this.#inboxes.listWills({ ...request, from }, onRangeError))) {
      for (const { client, broker } of wills ?? []) yield { client: client ?? '', broker: broker ?? '' }
    }
  }

  /**
   * Transfers a will to this broker before publishing, so that only one broker publishes it. If this one dies before it
   * has removed the will, another claims it. If the reply is lost, this broker's next scan finds the claim.
   */
  async #claim({ client, broker }: WillRef): Promise<Packet | undefined> {
    const { tenant, broker: heir } = this.#options
    return willOf(await this.#inboxes.takeWill({ tenant, client, broker, heir: heir.id }))
  }

  /**
   * Publishes the wills of dead brokers and of this broker's earlier runs, one at a time, and drops unauthorized or
   * invalid ones. Publishes nothing while the detector is not steady: the will might not reach other brokers either,
   * and it is not queued for QoS 0 subscribers. @throws the first failure; the next scan finds that will again
   */
  async publishAbandoned(by: PublishingBroker): Promise<void> {
    const { broker, detector } = this.#options
    if (this.#isPublishing || !detector) return
    this.#isPublishing = true
    const failures: unknown[] = []
    let isComplete = true
    const onRangeError = (thrown: unknown): void => {
      isComplete = false
      failures.push(thrown)
    }
    const missing = new Map([...this.#local].filter(([, { connections, isStored }]) => isStored || connections === 0))
    const isAbandoned = (one: WillRef): boolean =>
      one.broker === broker.id
        ? detector.isSteady && !this.#local.get(one.client)?.connections
        : detector.isDead(one.broker)
    try {
      for await (const one of this.#listExcept(detector.liveBrokers, onRangeError)) {
        if (one.broker === broker.id) missing.delete(one.client)
        // Continue after a failure, because other wills may be in available ranges.
        if (isAbandoned(one)) await this.claimAndPublish(one, by).catch((thrown: unknown) => failures.push(thrown))
      }
      // After an incomplete scan, a missing will may be in an unavailable range.
      if (isComplete) for (const [client, local] of missing) this.#closeWithoutWill(client, local, by)
    } finally {
      this.#isPublishing = false
    }
    if (failures.length > 0) throw failures[0]
  }

  /** Claims, publishes and removes a will whose connection is gone. A scan and a takeover may ask concurrently. */
  claimAndPublish(one: WillRef, by: PublishingBroker): Promise<void> {
    const running =
      this.#running.get(one.client) ?? this.#claimAndPublish(one, by).finally(() => this.#running.delete(one.client))
    this.#running.set(one.client, running)
    return running
  }

  async #claimAndPublish(one: WillRef, by: PublishingBroker): Promise<void> {
    const { tenant, broker } = this.#options
    const { client } = one
    const local = one.broker === broker.id ? this.#local.get(client) : undefined
    if (local?.connections === 0) {
      await this.#inboxes.takeWill({ tenant, client, broker: broker.id })
      if (this.#local.get(client) === local) this.#local.delete(client)
      return
    }
    const will = await this.#claim(one)
    if (!will) return
    if (await mayBePublished(will, by)) await publish(will, by)
    await this.#inboxes.takeWill({ tenant, client, broker: broker.id, claimedOnly: true })
  }

  /**
   * Handles a will that other brokers published while this one was paused or partitioned, although its client is still
   * connected. Subscribers now believe that the client is gone, and only what it does on connecting, such as publishing
   * its status, corrects that; storing the will again would not. The connection is therefore closed without a second
   * will, so that the client reconnects and stores a new one.
   */
  #closeWithoutWill(client: string, local: LocalWill, { clients }: PublishingBroker): void {
    // This broker replaced or removed the will during the scan.
    if (this.#local.get(client) !== local) return
    const { isStored } = local
    local.isStored = false
    if (isStored) local.connections--
    if (local.connections === 0) this.#local.delete(client)
    const connection = clients[client]
    if (!isStored || !connection) return
    connection.will = null
    connection.close?.()
  }
}

/** aedes does not validate a will at CONNECT. */
const mayBePublished = (will: Packet, by: PublishingBroker, client: Client | null = null): Promise<boolean> =>
  new Promise((resolve) => {
    const { topic = '' } = will
    if (!topic || /[+#]/.test(topic) || topic.split('/').length > by.maxTopicLevels) resolve(false)
    else by.authorizePublish(client, will, (error) => resolve(!error))
  })

const publish = (will: Packet, by: PublishingBroker, client: Client | null = null): Promise<void> =>
  new Promise((resolve, reject) => {
    by.publish(will, client, (error) => (error && !isPermanent(error) ? reject(error) : resolve()))
  })

const willOf = ({ will }: v1.WillReply.$Properties): Packet | undefined =>
  will?.packet ? fromBytes<Packet>(will.packet) : undefined
