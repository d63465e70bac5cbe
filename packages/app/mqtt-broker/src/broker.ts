/** Puts a broker together, and starts and stops it. */
import type { EventEmitter } from 'node:events'
import type { Server, Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { AedesPersistence, shareSubscriptions } from '@base-kv/aedes-persistence/internal'
import type { Log } from '@base-kv/base/internal'
import { processLimits } from '@base-kv/daemon/internal'
import { ClusterEmitter } from '@base-kv/mqemitter/internal'
import { Aedes, type Client } from 'aedes'
import { Access, type Action } from './access.ts'
import { createAdminServer } from './admin-server.ts'
import { Admission } from './admission.ts'
import { type ClientLog, clientLog } from './client-log.ts'
import { ClusterProbe, untilClusterAnswers } from './cluster-probe.ts'
import type { BrokerConfig } from './config.ts'
import type { Credentials } from './credentials.ts'
import { leaveForbiddenGroups } from './forbidden-groups.ts'
import { checkAddress, createListener, listen } from './listeners.ts'
import { CONNECT_RESULTS, createMetrics } from './metrics.ts'
import { reportStatus } from './status-reporter.ts'
import { claimId } from './unique-id.ts'
import { isLocalOrigin } from './websocket.ts'

/** File descriptors that are kept for the cluster, the admin port and reloading. */
const RESERVED_FILES = 256
/** MQTT 3.1 allows only 23 characters, which few of its clients observe. */
const CLIENT_ID_MAX = 1_024
/** The usual ways in which a client's network connection ends. */
const HANG_UPS = ['ECONNRESET', 'EPIPE']

export interface BrokerDeps {
  readonly credentials: Credentials
  readonly log: Log
}

export class Broker {
  readonly #config: BrokerConfig
  readonly #deps: BrokerDeps
  readonly #clientLog: ClientLog
  readonly #metrics = createMetrics()
  readonly #persistence: AedesPersistence
  readonly #emitter: ClusterEmitter
  readonly #probe: ClusterProbe
  readonly #access: Access
  readonly #admission: Admission
  readonly #aedes: Aedes
  readonly #listeners: Server[] = []
  readonly #peers = new WeakMap<Duplex, string | undefined>()
  /** Clients with a stored subscription that their user may not have. */
  readonly #notRestored = new WeakSet<Client>()
  #state: 'starting' | 'serving' | 'stopping' = 'starting'
  #stopWatching = (): void => {}
  #reportStopped = async (): Promise<void> => {}

  constructor(config: BrokerConfig, deps: BrokerDeps) {
    this.#config = config
    this.#deps = deps
    this.#clientLog = clientLog(deps.log)
    const { openFiles } = processLimits()
    const connectionsMax = Math.min(config.connectionsMax, Math.max(openFiles - RESERVED_FILES, openFiles >> 2))
    this.#admission = new Admission({ ...config, connectionsMax }, (reason) => {
      this.#metrics.dropped.inc({ reason })
      this.#clientLog.warn('closed a connection before CONNECT', { reason })
    })
    this.#access = new Access(deps.credentials.users, {
      denied: (action, client, topic) => this.#denied(action, client, topic),
      forwarded: () => this.#metrics.delivered.inc(),
    })
    const cluster = { endpoints: config.endpoints, tenant: config.tenant, ...deps.credentials.cluster }
    this.#persistence = new AedesPersistence({
      ...cluster,
      queueMax: config.queueMax,
      dropOldest: config.dropOldest,
      sessionExpirySeconds: Math.ceil(config.sessionExpiryMs / 1_000),
    })
    this.#emitter = new ClusterEmitter(cluster)
    this.#probe = new ClusterProbe(this.#persistence, deps.log)
    const { hooks } = this.#access
    this.#aedes = new Aedes({
      id: config.id,
      persistence: this.#persistence,
      mq: this.#emitter,
      heartbeatInterval: config.heartbeatMs,
      drainTimeout: config.drainTimeoutMs,
      // Admission enforces the timeout, from an earlier point.
      connectTimeout: 2 * config.connectTimeoutMs,
      maxClientsIdLength: CLIENT_ID_MAX,
      ...hooks,
      preConnect: (client, packet, done) => {
        this.#admission.connectArrived(client.conn)
        hooks.preConnect(client, packet, done)
      },
    })
    this.#observe()
  }

  /** Waits for the cluster without a time limit, and resolves when clients can connect. @throws KvError BadConfig */
  async start(): Promise<void> {
    const [config, { log, credentials }] = [this.#config, this.#deps]
    for (const { protocol, bind } of config.listeners) await checkAddress(`mqtt.${protocol}.bind`, bind)
    const admin = createAdminServer({ id: config.id, problem: () => this.#problem(), metrics: () => this.#scrape() })
    await this.#listen(admin, 'mqtt.admin.bind', config.adminBind)
    this.#stopWatching = credentials.watch({
      reloaded: (setting, isLoaded) => this.#metrics.filesLoaded.set({ setting }, Number(isLoaded)),
      usersChanged: (users) => {
        for (const client of this.#access.setUsers(users)) {
          this.#clientLog.warn('disconnected a client whose access was revoked', this.#describe(client))
          client.close()
        }
      },
    })
    const usesTls = config.clusterTls !== null
    await untilClusterAnswers(() => this.#probe.write(), log, usesTls)
    await claimId(config.id, this.#emitter)
    await untilClusterAnswers(() => this.#aedes.listen(), log, usesTls)
    if (config.sharedSubscriptions) shareSubscriptions(this.#aedes, this.#persistence)
    for (const { protocol, bind } of config.listeners) {
      const server = createListener(protocol, {
        log,
        certificate: credentials.certificate,
        accept: (socket) => this.#admission.accept(socket),
        serve: (stream, transport) => this.#serve(stream, transport),
        allowsOrigin: (origin, host) => this.#allowsOrigin(origin, host),
      })
      this.#listeners.push(server)
      await this.#listen(server, `mqtt.${protocol}.bind`, bind)
    }
    this.#state = 'serving'
    this.#reportStopped = reportStatus(config, { emitter: this.#emitter, clients: () => this.#aedes.connectedClients })
    const addresses = Object.fromEntries(config.listeners.map(({ protocol, bind }) => [protocol, bind]))
    log.info('serving', { id: config.id, ...addresses, admin: config.adminBind })
  }

  /** Disconnects the clients, publishes what they had sent, and then their wills. The admin port stays open. */
  async stop(): Promise<void> {
    this.#state = 'stopping'
    const reported = this.#reportStopped()
    this.#stopWatching()
    for (const server of this.#listeners) server.close()
    this.#admission.closePending()
    await new Promise<void>((resolve) => this.#aedes.close(resolve))
    // Clean sessions leave their shared subscriptions in the background. A round trip sends those requests.
    await this.#probe.problem()
    await this.#persistence.destroy()
    await reported
  }

  async #listen(server: Server, key: string, bind: string): Promise<void> {
    await listen(server, key, bind)
    server.on('error', ({ message }) => this.#clientLog.warn('cannot accept a connection', { bind, error: message }))
  }

  #serve(stream: Duplex, transport: Socket): void {
    this.#peers.set(stream, transport.remoteAddress)
    this.#aedes.handle(stream)
    this.#admission.awaitConnect(stream, transport)
  }

  /** Without passwords, any web page that the operator opens could otherwise use a broker on loopback. */
  #allowsOrigin(origin: string, host: string | undefined): boolean {
    const { origins } = this.#config
    const isAllowed = origins
      ? origins.includes('*') || origins.includes(origin.toLowerCase())
      : this.#access.needsPassword || isLocalOrigin(origin, host)
    if (!isAllowed) this.#clientLog.warn('refused a WebSocket origin; see mqtt.origins', { origin })
    return isAllowed
  }

  #observe(): void {
    const [aedes, metrics, log] = [this.#aedes, this.#metrics, this.#clientLog]
    const callFailed = ({ message }: Error): void => {
      metrics.clusterErrors.inc()
      log.warn('a call to the cluster failed', { error: message })
    }
    const connectionFailed = (client: Client, { code = '', message }: NodeJS.ErrnoException): void => {
      if (HANG_UPS.includes(code)) return
      metrics.clientErrors.inc()
      log.warn('closed a connection', { ...this.#describe(client), error: message })
    }
    ;(aedes as EventEmitter).on('error', callFailed)
    aedes.on('clientError', connectionFailed)
    aedes.on('connectionError', connectionFailed)
    aedes.on('connackSent', ({ returnCode = 0 }) =>
      metrics.connects.inc({ result: CONNECT_RESULTS[returnCode] ?? 'other' }),
    )
    aedes.on('publish', (_packet, client) => client && metrics.published.inc())
    aedes.on('clientDisconnect', (client) => log.debug('client disconnected', this.#describe(client)))
    aedes.on('clientReady', (client) => {
      log.debug('client connected', this.#describe(client))
      if (this.#notRestored.has(client)) leaveForbiddenGroups(client, this.#access, this.#persistence).catch(callFailed)
    })
  }

  #denied(action: Action, client: Client, topic: string): void {
    if (action === 'subscribe' && !client.clean && client.connecting) this.#notRestored.add(client)
    this.#metrics.denied.inc({ action })
    this.#clientLog.warn('access denied', { action, ...this.#describe(client), topic })
  }

  #describe(client: Client) {
    return { client: client.id, user: this.#access.userOf(client), peer: this.#peers.get(client.conn) }
  }

  async #problem(): Promise<string | null> {
    if (this.#state === 'serving') return this.#probe.problem()
    return this.#state === 'starting' ? 'waiting for the cluster' : 'stopping'
  }

  async #scrape(): Promise<{ type: string; body: string }> {
    const { registry, ready, connections, clients, cpuSeconds, residentBytes } = this.#metrics
    ready.set(Number((await this.#problem()) === null))
    connections.set(this.#admission.connections)
    clients.set(this.#aedes.connectedClients ?? 0)
    const { user, system } = process.cpuUsage()
    cpuSeconds.reset()
    cpuSeconds.inc((user + system) / 1e6)
    residentBytes.set(process.memoryUsage.rss())
    return { type: registry.contentType, body: await registry.metrics() }
  }
}
