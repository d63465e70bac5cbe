/**
 * Stores and publishes wills. Each is stored with its client's session and names the owning broker. When a broker dies,
 * the others scan for its wills, and exactly one of them claims each. A delayed will stays stored while its owner waits.
 */
import { allPages, type BrokerState } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import type { Host } from '../host.ts'
import type { Client, LivePacket, Packet } from '../packets/packet.ts'
import type { FailureDetector } from './failure-detector.ts'
import { LongTimers } from './long-timers.ts'
import { fromBytes, toBytes } from '../packets/packet-bytes.ts'
import { isPermanent } from '../retry.ts'

export interface WillsOptions {
  readonly tenant: string
  /** The broker that owns the wills stored through this instance. */
  readonly broker: Pick<Host, 'id'>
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

export type PublishingBroker = Pick<Host, 'topicLevelsMax' | 'authorizePublish' | 'publish'>

interface Delay {
  readonly delayMs: number
  /** The will was due and could not be published. */
  failed(): void
}

/** What a scan needs to know about sessions and connections. */
export interface OrphanedWills extends Pick<Delay, 'failed'> {
  remainingDelayMs(client: string, delaySeconds: number): Promise<number>
  closeWithoutWill(client: string): void
}

/** A stored will, without its message. */
interface FoundWill extends WillRef {
  readonly delaySeconds: number
}

export class Wills {
  readonly #options: WillsOptions
  readonly #inboxes: BrokerState['inboxes']
  /** By client ID. */
  readonly #local = new Map<string, LocalWill>()
  readonly #running = new Map<string, Promise<void>>()
  /** The timers of delayed wills that this broker owns. */
  readonly #delayed = new LongTimers()
  #isPublishing = false

  constructor(options: WillsOptions, { inboxes }: BrokerState) {
    this.#options = options
    this.#inboxes = inboxes
  }

  async find(client: string): Promise<FoundWill | null> {
    const { will } = await this.#inboxes.getWill({ tenant: this.#options.tenant, client })
    return will ? foundWill(will) : null
  }

  /**
   * Publishes and removes the will of a closed connection, unless another broker has claimed it.
   * @param will null after DISCONNECT, which only removes it
   * @throws if the will remains; `publishAbandoned` then finishes the work
   */
  async end(client: Client, will: Packet | null, by: PublishingBroker, delay?: Delay): Promise<void> {
    const { id } = this.#options.broker
    try {
      if (will && (await this.find(client.id))?.broker === id && (await mayBePublished(will, by, client))) {
        if (delay?.delayMs) {
          this.#local.delete(client.id)
          return this.#publishLater(client.id, by, delay)
        }
        await publish(will, by, client)
      }
    } catch (thrown) {
      this.#local.delete(client.id)
      throw thrown
    }
    await this.take({ id: client.id, brokerId: id })
  }

  /** Call it before a new connection replaces or discards the client's will. */
  async cancelDelay(client: string): Promise<void> {
    while (this.#running.has(client)) await this.#running.get(client)?.catch(() => {})
    this.#delayed.cancel(client)
  }

  /** Removes a delayed will unpublished, also if another broker has just claimed it. */
  async discard({ client, broker }: WillRef): Promise<void> {
    const { tenant } = this.#options
    const { result } = await this.#inboxes.takeWill({ tenant, client, broker })
    if (result === v1.InboxResult.CONFLICT) await this.#inboxes.takeWill({ tenant, client, claimedOnly: true })
  }

  close(): void {
    this.#delayed.cancelAll()
  }

  #publishLater(client: string, by: PublishingBroker, { delayMs, failed }: Delay): void {
    const will = { client, broker: this.#options.broker.id }
    this.#delayed.start(client, delayMs, () => void this.claimAndPublish(will, by).catch(failed))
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
  async take({
    id: client,
    brokerId,
  }: {
    readonly id: string
    readonly brokerId?: string
  }): Promise<Packet | undefined> {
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
  ): AsyncGenerator<FoundWill, void, undefined> {
    const request = { tenant: this.#options.tenant, brokers: [...brokers] }
    for await (const { wills } of allPages((from) => this.#inboxes.listWills({ ...request, from }, onRangeError))) {
      yield* (wills ?? []).map(foundWill)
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
   * and it is not queued for QoS 0 subscribers.
   * @throws the first failure; the next scan finds that will again
   */
  async publishAbandoned(by: PublishingBroker, orphans: OrphanedWills): Promise<void> {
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
        ? detector.isSteady && !this.#local.get(one.client)?.connections && !this.#delayed.has(one.client)
        : detector.isDead(one.broker)
    try {
      for await (const one of this.#listExcept(detector.liveBrokers, onRangeError)) {
        if (one.broker === broker.id) missing.delete(one.client)
        // Continue after a failure, because other wills may be in available ranges.
        if (!isAbandoned(one)) continue
        await this.#adopt(one, by, orphans, () => isAbandoned(one)).catch((thrown: unknown) => failures.push(thrown))
      }
      // After an incomplete scan, a missing will may be in an unavailable range.
      if (isComplete) for (const [client, local] of missing) this.#closeWithoutWill(client, local, orphans)
    } finally {
      this.#isPublishing = false
    }
    if (failures.length > 0) throw failures[0]
  }

  /** Publishes an abandoned will, or claims it and waits for the rest of its delay. */
  async #adopt(
    one: FoundWill,
    by: PublishingBroker,
    orphans: OrphanedWills,
    isAbandoned: () => boolean,
  ): Promise<void> {
    const { client, delaySeconds } = one
    const isDiscarded = one.broker === this.#options.broker.id && this.#local.get(client)?.connections === 0
    const delayMs = delaySeconds > 0 && !isDiscarded ? await orphans.remainingDelayMs(client, delaySeconds) : 0
    if (!isAbandoned()) return
    if (delayMs <= 0) return this.claimAndPublish(one, by)
    await this.#inTurn(client, async () => {
      const isClaimed = await this.#claim(one)
      // If the client has resumed here meanwhile, the timer would publish the will of its new connection.
      if (!isClaimed || this.#local.get(client)?.connections) return
      this.#publishLater(client, by, { delayMs, failed: () => orphans.failed() })
    })
  }

  /** Claims, publishes and removes a will whose connection is gone. A scan and a takeover may ask concurrently. */
  claimAndPublish(one: WillRef, by: PublishingBroker): Promise<void> {
    return this.#inTurn(one.client, () => this.#claimAndPublish(one, by))
  }

  /** Runs a step after the earlier ones for this client's will. */
  #inTurn(client: string, step: () => Promise<void>): Promise<void> {
    const running: Promise<void> = (this.#running.get(client)?.then(step, step) ?? step()).finally(() => {
      if (this.#running.get(client) === running) this.#running.delete(client)
    })
    this.#running.set(client, running)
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
  #closeWithoutWill(client: string, local: LocalWill, orphans: OrphanedWills): void {
    // This broker replaced or removed the will during the scan.
    if (this.#local.get(client) !== local) return
    const { isStored } = local
    local.isStored = false
    if (isStored) local.connections--
    if (local.connections === 0) this.#local.delete(client)
    if (isStored) orphans.closeWithoutWill(client)
  }
}

/** A stored will can come from a release that did not validate it at CONNECT. */
const mayBePublished = (will: Packet, by: PublishingBroker, client: Client | null = null): Promise<boolean> =>
  new Promise((resolve) => {
    const { topic = '' } = will
    if (!topic || /[+#]/.test(topic) || topic.split('/').length > by.topicLevelsMax) resolve(false)
    else by.authorizePublish(client, will, (error) => resolve(!error))
  })

const publish = (will: Packet, by: PublishingBroker, client: Client | null = null): Promise<void> =>
  new Promise((resolve, reject) => {
    by.publish(will, client, (error) => (error && !isPermanent(error) ? reject(error) : resolve()))
  })

const foundWill = ({ client, broker, packet }: v1.Will.$Properties): FoundWill => ({
  client: client ?? '',
  broker: broker ?? '',
  delaySeconds: (packet?.length && fromBytes<LivePacket>(packet).properties?.delaySeconds) || 0,
})

const willOf = ({ will }: v1.WillReply.$Properties): Packet | undefined =>
  will?.packet ? fromBytes<Packet>(will.packet) : undefined
