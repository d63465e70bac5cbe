/**
 * aedes's persistence interface on a base-kv cluster. Given a running broker, `setup` also hands its message flow to
 * the MQTT engine (aedes-internals.ts), which bypasses the per-packet methods here. They remain for tools and application code.
 */
import { Readable } from 'node:stream'
import { setImmediate as nextTick } from 'node:timers/promises'
import { KvError } from '@base-kv/base'
import { allPages, type BrokerState, openBrokerState, publishedTopic } from '@base-kv/state-client'
import type { ClientOptions } from '@base-kv/client/internal'
import {
  type Connection,
  Engine,
  fromBytes,
  IN_FLIGHT_DEFAULT,
  isQueuedRoute,
  keptPacket,
  matchRoutes,
  MESSAGE_BYTES_MAX,
  type OwnedSession,
  queuedMessage,
  RetainedMessages,
  SessionLost,
  Sessions,
  sizeOf,
  storedSubscription,
  subscriptionOf,
  toBytes,
  tooLarge,
  Wills,
} from '@base-kv/mqtt-engine'
import { v1 } from '@base-kv/protocol'
import { destroyedBrokers, engines, hostOf, patchBroker, reportFailure, sharingBrokers } from './aedes-internals.ts'
import { SESSION_PRESENT, subscriptionWrites } from './aedes-subscriptions.ts'
import type { Broker, Client, ClientSubscription, Packet, Subscription } from './aedes-types.ts'
import { type AedesBroker, checkAedes } from './private-members.ts'
import { inPublishedOrder } from './published-order.ts'

export interface PersistenceOptions extends Omit<ClientOptions, 'storeName'> {
  /** Brokers with the same tenant share sessions and messages. Default: "mqtt". */
  readonly tenant?: string
  /** Messages that a session's queue always accepts. Default: the cluster's `inboxStoreConfig.queueMax`. */
  readonly queueMax?: number
  /** When a queue is full, drop the oldest message instead of the newest. Default: false. */
  readonly dropOldest?: boolean
  /** Deletes the session of a client that stays disconnected. Default: never. */
  readonly sessionExpirySeconds?: number
  /** Unacknowledged QoS 1 and 2 messages that a client is sent at once, from 1 to 65,535. Default: 20. */
  readonly inFlightMax?: number
}

const { INBOX_DONE, CONFLICT } = v1.InboxResult

/** Stores the sessions, subscriptions, retained messages and wills of an aedes broker. Use one instance per broker. */
export class AedesPersistence {
  readonly state: BrokerState
  readonly tenant: string
  /** For `shareSubscriptions`: subscriptions that are authorized and not yet stored. */
  readonly granted = new WeakSet<Subscription>()
  /** What the hook has granted for each subscription that is not yet stored. An application may pass one object for several clients. */
  readonly #grants = new WeakMap<Client, WeakMap<Subscription, Subscription>>()
  /** What `addSubscriptions` has been given for each client in this tick. Its `subscriptionWrites` entry stores it. */
  readonly #subscribing = new WeakMap<Client, Set<readonly Subscription[]>>()
  /** The connection whose SUBSCRIBE completed in this tick, and for which aedes asks for the retained messages next. */
  #subscriber: Connection | undefined
  readonly #sessions: Sessions
  readonly #inFlightMax: number
  #broker: Broker = { id: '' }
  /** Null when used without a running broker. */
  #served: { readonly broker: AedesBroker; readonly engine: Engine } | null = null
  #wills: Wills
  readonly #retained: RetainedMessages

  constructor(given: PersistenceOptions) {
    const { tenant = 'mqtt', queueMax = 0, dropOldest = false, sessionExpirySeconds = 0, ...rest } = given
    const { inFlightMax = IN_FLIGHT_DEFAULT, ...options } = rest
    this.#inFlightMax = Number(inFlightMax)
    if (!Number.isInteger(this.#inFlightMax) || this.#inFlightMax < 1 || this.#inFlightMax > 65_535)
      throw new KvError('BadConfig', `inFlightMax is ${inFlightMax}`, { hint: 'use an integer from 1 to 65535' })
    this.state = openBrokerState(options)
    this.tenant = tenant
    // JavaScript callers may pass a numeric string, such as an environment variable.
    const expirySeconds = Number(sessionExpirySeconds)
    this.#sessions = new Sessions({ tenant, queueMax, dropOldest, expirySeconds }, this.state)
    this.#wills = new Wills({ tenant, broker: this.#broker, detector: null }, this.state)
    this.#retained = new RetainedMessages(tenant, this.state)
  }

  get broker(): Broker {
    return this.#broker
  }

  /**
   * Called by aedes.
   * @throws KvError if the cluster is unreachable, or BadConfig if this aedes is not supported
   */
  async setup(broker: Broker): Promise<void> {
    const { tenant, state } = this
    const host = 'handle' in broker && 'publish' in broker ? checkAedes(broker) : null
    this.#broker = broker
    await Promise.all([
      state.inboxes.getSession({ tenant, client: broker.id }),
      state.routes.list({ tenant, limit: 1 }),
      state.retained.match({ tenant, filter: '$none' }),
    ])
    this.#wills = host ? this.#serve(host).wills : new Wills({ tenant, broker, detector: null }, state)
  }

  #serve(broker: AedesBroker): Engine {
    const engine = new Engine(hostOf(broker), {
      state: this.state,
      sessions: this.#sessions,
      retained: this.#retained,
      isSharing: () => sharingBrokers.has(broker),
      retainOverride: () => (this.isOverridden('storeRetained') ? (packet) => this.storeRetained(packet) : null),
    })
    const { connections } = engine
    this.#served = { broker, engine }
    engines.set(broker, engine)
    patchBroker(broker, {
      inFlightMax: this.#inFlightMax,
      accept: (link) => {
        const connection = connections.accept(link)
        link.onMessage((packet, atQos0, done) => connection.deliver(packet, atQos0, done))
      },
      open: (client) => connections.open(client),
      granted: (client, asked, granted) => {
        // A copy, because aedes before 2.2 writes another client's return code into the application's object.
        this.#grants.set(client, (this.#grants.get(client) ?? new WeakMap()).set(asked, { ...granted }))
      },
      subscriptionsChanged: (client) => connections.of(client)?.subscriptionsChanged(),
      subscribed: (client) => {
        this.#subscriber = connections.of(client)
        queueMicrotask(() => (this.#subscriber = undefined))
      },
      connectedElsewhere: (clientId) => engine.connectedElsewhere(clientId),
      publish: (packet, client, done) => engine.publish(packet, client, done),
      closing: () => engine.close(),
    })
    return engine
  }

  /** Disconnects from the cluster. Close the broker first. */
  async destroy(): Promise<void> {
    destroyedBrokers.add(this.#broker)
    await this.#served?.engine.close()
    this.state.close()
  }

  /** For a connection, the engine has already done what aedes asks for while it connects and closes. */
  #connection(client: Client): Connection | undefined {
    return this.#served?.engine.connections.of(client)
  }

  #owned(client: Client): OwnedSession {
    return this.#connection(client)?.session?.owned ?? { tenant: this.tenant, client: client.id, version: null }
  }

  // ---- retained messages ----

  async storeRetained(packet: Packet): Promise<void> {
    await this.#retained.store(packet)
  }

  createRetainedStream(filter: string): Readable {
    return this.createRetainedStreamCombi([filter])
  }

  createRetainedStreamCombi(filters: readonly string[]): Readable {
    const connection = this.#subscriber
    if (!connection) return Readable.from(this.#retained.matching(filters))
    this.#subscriber = undefined
    if (!this.isOverridden('createRetainedStreamCombi')) {
      // The connection sends them instead of aedes, with flow control.
      connection.sendRetained(filters)
      return Readable.from([])
    }
    // aedes does not listen for errors of this stream, so one would end the process.
    const onError = (thrown: unknown): void => {
      if (this.#served) reportFailure(this.#served.broker, thrown)
    }
    const stream = Readable.from(this.#retained.matching(filters, onError))
    connection.sendingRetained(stream)
    return stream
  }

  /** Whether the application has replaced a method, which the adapter must then not bypass. */
  isOverridden(method: 'storeRetained' | 'createRetainedStreamCombi'): boolean {
    return this[method] !== AedesPersistence.prototype[method]
  }

  // ---- subscriptions ----

  /** aedes calls this once per filter, and 1.2 passes the whole packet each time. The granted filters of a tick are written together. */
  async addSubscriptions(client: Client, given: readonly Subscription[]): Promise<void> {
    if (!this.#connection(client)) {
      const stored = given.map((one) => storedSubscription(one))
      return this.#sessions.subscribe(this.#owned(client), stored)
    }
    const takeGrant = (asked: Subscription): ReturnType<typeof storedSubscription>[] => {
      const grants = this.#grants.get(client)
      const granted = grants?.get(asked)
      grants?.delete(asked)
      return this.granted.delete(asked) || granted ? [storedSubscription(asked, granted)] : []
    }
    if (!this.#subscribing.get(client)?.add(given)) {
      const lists = new Set([given])
      this.#subscribing.set(client, lists)
      const write = nextTick().then(() => {
        this.#subscribing.delete(client)
        return this.#sessions.subscribe(this.#owned(client), [...lists].flat().flatMap(takeGrant))
      })
      subscriptionWrites.set(client, write)
    }
    await subscriptionWrites.get(client)
  }

  async removeSubscriptions(client: Client, filters: readonly string[]): Promise<void> {
    await this.#sessions.unsubscribe(this.#owned(client), filters)
  }

  async subscriptionsByClient({ id }: Client): Promise<Subscription[]> {
    const attached = this.#served?.engine.connections.byId(id)?.restore()
    if (attached?.wasPresent && attached.subscriptions.length === 0) return [SESSION_PRESENT]
    return ((attached ?? (await this.#sessions.read(id))).subscriptions ?? []).map(subscriptionOf)
  }

  /** Counts across all brokers by scanning every session. */
  async countOffline(): Promise<{ subsCount: number; clientsCount: number }> {
    const count = { subsCount: 0, clientsCount: 0 }
    const { tenant } = this
    for await (const { sessions } of allPages((from) => this.state.inboxes.listSessions({ tenant, from }))) {
      for (const { session } of sessions ?? []) {
        count.subsCount += session?.subscriptionsAboveQos0 ?? 0
        count.clientsCount += session?.subscriptions ? 1 : 0
      }
    }
    return count
  }

  /** The matching QoS 1 and 2 subscriptions, wildcard filters first. */
  async subscriptionsByTopic(topic: string): Promise<ClientSubscription[]> {
    const routes = (await matchRoutes(this.state, this.tenant, topic, 1)).filter(isQueuedRoute)
    return routes.map((route) => ({ clientId: route.receiver ?? '', ...subscriptionOf(route) })).reverse()
  }

  getClientList(filter: string): Readable {
    const { tenant, state } = this
    async function* clients(): AsyncGenerator<string, void, undefined> {
      for await (const { routes } of allPages((from) => state.routes.list({ tenant, filter, from }))) {
        for (const { receiver, group } of routes ?? []) if (receiver && !group) yield receiver
      }
    }
    return Readable.from(clients())
  }

  /** Deletes the session, including its queue. Rejects if a connection takes it over concurrently. */
  async cleanSubscriptions(client: Client): Promise<void> {
    if (this.#connection(client)?.isStarted === false) return
    const found = await this.#sessions.read(client.id)
    if (found.session) await this.#sessions.delete(client.id, found, () => false)
  }

  // ---- outgoing packets ----

  async outgoingEnqueue(subscription: { clientId: string }, packet: Packet): Promise<void> {
    await this.outgoingEnqueueCombi([subscription], packet)
  }

  async outgoingEnqueueCombi(subscriptions: readonly { clientId: string }[], packet: Packet): Promise<void> {
    if (subscriptions.length === 0) return
    if (sizeOf(packet) > MESSAGE_BYTES_MAX) throw tooLarge(sizeOf(packet))
    const targets = [...new Set(subscriptions.map(({ clientId }) => clientId))].map((client) => ({
      client,
      messages: [0],
    }))
    const messages = [queuedMessage(keptPacket(packet))]
    await this.state.inboxes.insert({ ...this.#sessions.options, create: true, messages, targets })
  }

  async outgoingUpdate(client: Client, packet: Packet): Promise<void> {
    const { brokerId, brokerCounter = 0, messageId = 0 } = packet
    // A resent PUBREL carries the origin of the broker that resends it, so only its identifier counts.
    const isRelease = packet.cmd === 'pubrel'
    const what =
      brokerId && !isRelease
        ? { broker: brokerId, brokerCounter }
        : { packet: toBytes(isRelease ? { cmd: 'pubrel', messageId } : { ...packet }) }
    const { result } = await this.state.inboxes.update({ ...this.#owned(client), messageId, ...what })
    if (result === CONFLICT) throw new SessionLost(client.id)
    // Retained messages are released without having been queued.
    if (result !== INBOX_DONE && !isRelease) throw new Error('no such packet')
  }

  async outgoingClearMessageId(client: Client, packet: Packet): Promise<Packet | undefined> {
    const { messageId, brokerId: broker, brokerCounter = 0 } = packet
    if (messageId == null && !broker) return undefined
    const what = messageId == null ? { broker: broker ?? '', brokerCounter } : { messageId }
    const { result, message } = await this.state.inboxes.acknowledge({ ...this.#owned(client), ...what })
    if (result === CONFLICT) throw new SessionLost(client.id)
    return message ? packetOf(message) : undefined
  }

  outgoingStream(client: Client): Readable {
    const connection = this.#connection(client)
    if (!connection || connection.isStarted || !client.connackSent) {
      return Readable.from(inPublishedOrder(this.#queuePages(client)))
    }
    // aedes asks for the backlog right after CONNACK. The connection sends it instead.
    const empty = new Readable({ objectMode: true, read() {} })
    void connection.start().then(() => empty.push(null))
    return empty
  }

  async *#queuePages(client: Client): AsyncGenerator<Packet[], void, undefined> {
    for (let after: { after?: number } = {}; ;) {
      const { result, messages, isEnd } = await this.state.inboxes.fetch({ ...this.#owned(client), ...after })
      if (result === CONFLICT) throw new SessionLost(client.id)
      yield (messages ?? []).map(packetOf)
      if (isEnd) return
      const last = messages?.at(-1)
      if (last) after = { after: last.sequence ?? 0 }
    }
  }

  // ---- incoming QoS 2 packets ----

  async incomingStorePacket(client: Client, given: Packet): Promise<void> {
    const { messageId = 0 } = given
    const packet = toBytes({ ...keptPacket(given), messageId })
    const { result } = await this.state.inboxes.putIncoming({
      ...this.#sessions.options,
      ...this.#owned(client),
      messageId,
      packet,
    })
    if (result === v1.InboxResult.LIMIT_REACHED)
      throw new Error(`client ${client.id} has too many QoS 2 messages in flight`)
    if (result !== INBOX_DONE) throw new SessionLost(client.id)
  }

  async incomingGetPacket(client: Client, { messageId = 0 }: Packet): Promise<Packet> {
    const { packet } = await this.state.inboxes.getIncoming({ ...this.#owned(client), messageId })
    if (!packet?.length) throw new Error('no such packet')
    return fromBytes(packet)
  }

  async incomingDelPacket(client: Client, { messageId = 0 }: Packet): Promise<void> {
    const { result } = await this.state.inboxes.deleteIncoming({ ...this.#owned(client), messageId })
    if (result !== INBOX_DONE) throw new Error('no such packet')
  }

  async cleanIncoming(client: Client): Promise<void> {
    if (!this.#connection(client) && !client.closed) await this.state.inboxes.deleteIncoming(this.#owned(client))
  }

  // ---- wills ----

  async putWill(client: Client, packet: Packet): Promise<void> {
    if (!this.#connection(client)) await this.#wills.put(client.id, packet)
  }

  async getWill({ id }: Client): Promise<Packet | undefined> {
    return this.#wills.get(id)
  }

  async delWill(client: Client): Promise<Packet | undefined> {
    return this.#connection(client) ? undefined : this.#wills.take(client)
  }

  /** The wills of brokers not listed. With a running broker, the engine publishes them itself and the stream is empty. */
  streamWill(brokers: Readonly<Record<string, unknown>> = {}): Readable {
    return Readable.from(this.#served ? [] : this.#wills.abandoned(Object.keys(brokers)))
  }
}

function packetOf({ packet, messageId }: v1.QueuedMessage.$Properties): Packet {
  const found: Packet = packet ? fromBytes(packet) : {}
  if (messageId != null) found.messageId = messageId
  if (found.topic !== undefined) found.topic = publishedTopic(found.topic)
  return found
}
