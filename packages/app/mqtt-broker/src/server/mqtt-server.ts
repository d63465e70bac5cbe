/** Serves MQTT 3.1, 3.1.1 and 5 on streams, as a host of the MQTT engine. It knows nothing of listeners and settings files. */
import type { Duplex } from 'node:stream'
import type { BrokerState } from '@base-kv/state-client'
import {
  type Client,
  type Emitter,
  Engine,
  GroupMembers,
  type Host,
  type LivePacket,
  type Packet,
  Reason,
  reasonError,
  reasonOf,
  refusal,
  RetainedMessages,
  Sessions,
} from '@base-kv/mqtt-engine'
import type * as mqtt from 'mqtt-packet'
import { ClientLink, type ClientLinkDeps } from './client-link.ts'
import { Handshake } from './handshake.ts'
import { LiveFilters } from './live-filters.ts'
import { MQTT_5 } from './packet-encoder.ts'
import type { PublishFlags } from './packet-reader.ts'
import { isReserved } from './reserved-topics.ts'
import {
  type ConnectedClient,
  INCOMING_MAX,
  type Permissions,
  type ServerEvents,
  type ServerOptions,
  TOPIC_LEVELS_MAX,
} from './server-types.ts'
import { Subscriptions, type SubscriptionsDeps } from './subscriptions.ts'
import { WriteTurns } from './write-turns.ts'

/** More than a broker can publish. */
const NUMBERS_PER_MS = 1_000
const OVERSIZED_CLIENTS_MAX = 10_000
/** Handshakes of clients that have hung up. The limit on connections no longer counts them. */
const LINGERING_MAX = 1_000

export interface ServerDeps {
  readonly state: BrokerState
  readonly emitter: Emitter
  readonly permissions: Permissions
  readonly events: ServerEvents
}

export class MqttServer {
  readonly #options: ServerOptions
  readonly #deps: ServerDeps
  readonly #engine: Engine
  readonly #linkDeps: ClientLinkDeps
  readonly #links = new Set<ClientLink>()
  readonly #lingering = new Set<ClientLink>()
  readonly #subscriptions = new WeakMap<ClientLink, Subscriptions>()
  /** The IDs of MQTT 5 clients that were disconnected for an oversized message. */
  readonly #oversized = new Set<string>()
  #clients = 0
  #number = Date.now() * NUMBERS_PER_MS
  #heartbeat: NodeJS.Timeout | undefined
  #isClosed = false

  constructor(options: ServerOptions, deps: ServerDeps) {
    const { tenant, queueMax, dropOldest, expirySeconds } = options
    const { state, emitter, permissions, events } = deps
    this.#options = options
    this.#deps = deps
    const sessions = new Sessions({ tenant, queueMax, dropOldest, expirySeconds }, state)
    const retained = new RetainedMessages(tenant, state)
    const engine = (this.#engine = new Engine(this.#host(), {
      state,
      sessions,
      retained,
      memoryBytes: options.memoryBytes,
      isSharing: () => options.sharedSubscriptions,
    }))
    permissions.onRulesChanged(() => {
      engine.rulesChanged()
      // The other brokers must learn the new digest before they discard more of this broker's clients' messages.
      if (this.#heartbeat && !this.#isClosed) void this.#announce('heartbeat', options.id)
    })
    const shared: SubscriptionsDeps = {
      options,
      sessions,
      permissions,
      events,
      live: new LiveFilters(emitter),
      groups: options.sharedSubscriptions ? this.#groups(sessions) : null,
      announce: (event, payload) => void this.#announce(event, payload),
    }
    const handshake = new Handshake(options, {
      engine,
      permissions,
      events,
      restore: async (link, connection) => {
        if (link.closed) return
        const subscriptions = new Subscriptions(link, connection, shared)
        this.#subscriptions.set(link, subscriptions)
        await subscriptions.restore()
      },
      accepted: (link) => {
        this.#clients++
        void this.#announce('new/clients', link.id, { connection: { openedMs: link.openedMs, isClean: link.clean } })
      },
    })
    this.#linkDeps = {
      turns: new WriteTurns(),
      connect: (link, packet) => handshake.begin(link, packet),
      refuse: (link, error) => handshake.refuse(link, error),
      changeSubscriptions: (link, packet) => this.#changeSubscriptions(link, packet),
      skipsOversized: (link, flags) => this.#skipsOversized(link, flags),
      mayLinger: (link) => this.#lingering.add(link).size <= LINGERING_MAX,
      failed: (link, error) => events.connectionFailed(link, error),
      closed: (link) => this.#closed(link),
    }
  }

  /** The number of accepted connections. */
  get clients(): number {
    return this.#clients
  }

  /** The messages that wait in the queues of the connected clients. */
  get queued(): number {
    return this.#engine.connections.queued
  }

  /** @returns null unless the client is connected to this broker */
  find(clientId: string): ConnectedClient | null {
    const connection = this.#engine.connections.byId(clientId)
    const link = connection?.link as ClientLink | undefined
    if (!connection || !link?.connackSent || link.closed) return null
    const subscriptions = this.#subscriptions.get(link)?.list() ?? []
    return { client: link, connectedMs: link.openedMs, subscriptions, ...connection.backlog }
  }

  /** Announces the broker to the others. Clients may connect when it resolves. */
  async start(): Promise<void> {
    const { id, heartbeatMs } = this.#options
    const onConnect = ({ topic, payload, properties }: LivePacket, done: () => void): void => {
      this.#abandonOvertaken(String(payload), properties)
      if (topic !== `$SYS/${id}/new/clients`) this.#engine.connectedElsewhere(String(payload))
      done()
    }
    await new Promise((resolve) => void this.#deps.emitter.on('$SYS/+/new/clients', onConnect, resolve))
    await this.#announce('birth', id)
    this.#heartbeat = setInterval(() => void this.#announce('heartbeat', id), heartbeatMs)
  }

  /** The caller must close a stream that does not send CONNECT in time. */
  handle(stream: Duplex): void {
    if (this.#isClosed) stream.destroy()
    else this.#links.add(new ClientLink(stream, this.#options, this.#linkDeps))
  }

  /** Disconnects the clients, publishes what they had sent, and then their wills. */
  async close(): Promise<void> {
    this.#isClosed = true
    for (const link of this.#links) link.close(reasonError(Reason.shuttingDown, 'the broker is shutting down'))
    await this.#engine.close()
    clearInterval(this.#heartbeat)
    // The others take over its delayed wills without waiting for missed heartbeats.
    await this.#announce('stopped', this.#options.id)
  }

  #host(): Host {
    const { id, heartbeatMs } = this.#options
    const { emitter, permissions, events } = this.#deps
    const linkOf = (client: Client): ClientLink => client as ClientLink
    return {
      id,
      heartbeatMs,
      mq: emitter,
      access: permissions,
      topicLevelsMax: TOPIC_LEVELS_MAX,
      incomingMax: INCOMING_MAX,
      // The stream is paused until CONNACK, so they all come from one read.
      earlyPacketsMax: Infinity,
      nextNumber: () => ++this.#number,
      authorizePublish(client, { topic = '' }, done) {
        // Without a client, this is a will that was authorized while its client was connected.
        if (!isReserved(topic) && (!client || permissions.mayPublish(linkOf(client), topic))) return done()
        if (client) events.denied('publish', linkOf(client), topic)
        done(refusal(Reason.notAuthorized, new Error('not authorized to publish to this topic')))
      },
      authorizeForward(client, packet) {
        const isAllowed = permissions.mayReceive(linkOf(client), packet.topic ?? '')
        if (isAllowed) events.delivered()
        else events.denied('deliver', linkOf(client), packet.topic ?? '')
        return isAllowed ? packet : null
      },
      publish: (packet, client, done) => this.#engine.publish(packet, client, done),
      published(_packet, client, done) {
        if (client) events.published()
        done()
      },
      discardsRefused: (client, { qos }, error) => this.#discardsRefused(linkOf(client), qos, reasonOf(error)),
      discarded: (_packet, client, error) => events.discarded(linkOf(client), reasonOf(error), error),
      overflowed: (clientId, limit) => events.overflowed(clientId, limit),
      skipped: ({ topic = '' }, client) => events.skipped(linkOf(client), topic),
      failed: (error) => events.callFailed(error as Error),
    }
  }

  #groups(sessions: Sessions): GroupMembers {
    const { id, tenant } = this.#options
    const { state, events } = this.#deps
    return new GroupMembers(id, {
      tenant,
      state,
      departures: () => this.#engine.departures,
      isClosed: () => this.#isClosed,
      failed: (error) => events.callFailed(error as Error),
      unsubscribe: async (client, filters) => {
        const owned = this.#engine.connections.of(client)?.session?.owned
        if (owned) await sessions.unsubscribe(owned, filters)
      },
    })
  }

  async #changeSubscriptions(link: ClientLink, packet: Packet): Promise<void> {
    const subscriptions = this.#subscriptions.get(link)
    if (packet.cmd === 'subscribe') await subscriptions?.subscribe(packet as mqtt.ISubscribePacket)
    else await subscriptions?.unsubscribe(packet as mqtt.IUnsubscribePacket)
  }

  /**
   * An acknowledgement in MQTT 3 cannot report that a message exceeds a limit, so the connection is closed instead. A message that the
   * permissions deny is discarded, as the operator intends: a client would resend it for ever, and so would a bridge for all its clients.
   */
  #discardsRefused({ version }: ClientLink, qos: number | undefined, reason: Reason): boolean {
    return version === MQTT_5 || (!this.#options.disconnectOnRefusal && (!qos || reason === Reason.notAuthorized))
  }

  /**
   * MQTT 5 requires DISCONNECT. A client that ignores the announced limit would retransmit the message forever, so its
   * next attempt is refused in the acknowledgement.
   */
  #skipsOversized(link: ClientLink, { dup, qos }: PublishFlags): boolean {
    const { id, version } = link
    if (version !== MQTT_5) return this.#discardsRefused(link, qos, Reason.packetTooLarge)
    if (dup || this.#oversized.has(id)) return true
    if (this.#oversized.size >= OVERSIZED_CLIENTS_MAX) this.#oversized.clear()
    this.#oversized.add(id)
    return false
  }

  /**
   * A client that has hung up may resume its session elsewhere before its first handshake ends. The packets of that one would
   * then undo newer requests, and repeat QoS 2 messages that the client has retransmitted and released.
   */
  #abandonOvertaken(clientId: string, { connection }: LivePacket['properties'] = {}): void {
    if (connection?.isClean) return
    for (const link of this.#lingering) {
      if (link.id !== clientId || link.openedMs >= (connection?.openedMs ?? Infinity)) continue
      link.fail(reasonError(Reason.sessionTakenOver, 'a later connection with this client ID was accepted first'))
    }
  }

  #closed(link: ClientLink): void {
    this.#links.delete(link)
    this.#lingering.delete(link)
    this.#subscriptions.get(link)?.close()
    if (!link.connackSent) return
    this.#deps.events.disconnected(link)
    this.#clients--
    void this.#announce('disconnect/clients', link.id)
  }

  /** Never rejects: a lost announcement is like a missed live message. */
  #announce(event: string, payload: string, properties?: LivePacket['properties']): Promise<unknown> {
    const packet = {
      topic: `$SYS/${this.#options.id}/${event}`,
      payload: Buffer.from(payload),
      ...(properties && { properties }),
    }
    return new Promise((resolve) => this.#engine.publish(packet, null, resolve))
  }
}
