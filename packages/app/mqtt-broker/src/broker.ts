/** Puts a broker together, and starts and stops it. */
import type { Server, Socket } from 'node:net'
import { dirname } from 'node:path'
import type { Duplex } from 'node:stream'
import { TokenVerifier } from '@base-kv/access'
import type { Log } from '@base-kv/base'
import { type BrokerState, openBrokerState } from '@base-kv/state-client'
import { type FollowedFiles, processLimits, realClock, realTimers } from '@base-kv/process'
import { ClusterEmitter } from '@base-kv/cluster-emitter'
import { IN_FLIGHT_DEFAULT, Reason, reasonError } from '@base-kv/mqtt-engine'
import { type ClientLog, clientLog, expiryMsOf, parseCertificates, type TlsOptions, transportOf } from '@base-kv/rpc'
import { Access } from './access.ts'
import { createAdminServer } from './admin-server.ts'
import { Admission } from './admission.ts'
import { ClientCas } from './client-cas.ts'
import { type Peer, reportOf } from './client-report.ts'
import { ClusterProbe, untilClusterAnswers } from './cluster-probe.ts'
import type { BrokerConfig } from './config.ts'
import type { Credentials } from './credentials.ts'
import { checkAddress, createListener, listen } from './listeners.ts'
import { CONNECT_RESULTS, createMetrics, DISCARD_REASONS } from './metrics.ts'
import { MqttServer } from './server/mqtt-server.ts'
import type { ServerClient, ServerEvents } from './server/server-types.ts'
import { reportStatus } from './status-reporter.ts'
import { claimId } from './unique-id.ts'
import { isLocalOrigin } from './websocket.ts'

/** File descriptors that are kept for the cluster, the admin port and reloading. */
const RESERVED_FILES = 256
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
  readonly #cluster: BrokerState
  readonly #emitter: ClusterEmitter
  readonly #probe: ClusterProbe
  readonly #tokens: TokenVerifier
  readonly #access: Access
  readonly #clientCas = new ClientCas()
  readonly #admission: Admission
  readonly #listeners: Server[] = []
  readonly #peers = new WeakMap<Duplex, Peer & { readonly socket: Socket }>()
  /** Null until the broker has its ID to itself. */
  #server: MqttServer | null = null
  #state: 'starting' | 'serving' | 'stopping' = 'starting'
  #files: FollowedFiles | undefined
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
    const directory = dirname(config.usersFile ?? '')
    this.#tokens = new TokenVerifier({ clock: realClock, timers: realTimers, log: deps.log, directory })
    this.#access = new Access(deps.credentials.users, {
      tokens: this.#tokens,
      certificateOf: ({ stream }) => {
        const socket = config.clientCertificate && this.#peers.get(stream)?.socket
        const { commonName, dnsNames = [], uris = [] } = socket ? transportOf(socket) : {}
        return commonName === undefined ? undefined : { commonName, dnsNames, uris }
      },
      caOf: ({ stream }) => this.#clientCas.stateOf(this.#peers.get(stream)?.socket),
      onRevoked: (client, reason, code) => {
        this.#clientLog.warn('disconnected a client whose access was revoked', { ...this.#describe(client), reason })
        client.close(reasonError(code ?? Reason.notAuthorized, reason))
      },
    })
    const cluster = { endpoints: config.endpoints, ...deps.credentials.cluster }
    this.#cluster = openBrokerState(cluster)
    this.#emitter = new ClusterEmitter({ ...cluster, tenant: config.tenant })
    this.#emitter.answerQuestions(({ client, disconnect }) => this.#answerOperator(client ?? '', Boolean(disconnect)))
    this.#probe = new ClusterProbe(config.tenant, this.#cluster, deps.log)
  }

  /**
   * Waits for the cluster without a time limit, and resolves when clients can connect.
   * @throws KvError BadConfig
   */
  async start(): Promise<void> {
    const config = this.#config
    const { log, credentials } = this.#deps
    for (const { protocol, bind } of config.listeners) await checkAddress(`mqtt.${protocol}.bind`, bind)
    const admin = createAdminServer({
      id: config.id,
      problem: () => this.#problem(),
      metrics: (namesClients) => this.#scrape(namesClients),
    })
    await this.#listen(admin, 'mqtt.admin.bind', config.adminBind)
    const certificateChanged = ({ ca }: TlsOptions): void => {
      if (!config.clientCertificate || !this.#clientCas.update(ca)) return
      this.#admission.closePending()
      void this.#access.reviewCertificates()
    }
    if (credentials.certificate) certificateChanged(credentials.certificate)
    this.#files = credentials.watch({
      reloaded: (setting, isLoaded) => this.#metrics.filesLoaded.set({ setting }, Number(isLoaded)),
      usersChanged: (users) => this.#access.setUsers(users),
      certificateChanged,
    })
    const usesTls = config.clusterTls !== null
    await untilClusterAnswers(() => this.#probe.write(), log, usesTls)
    await claimId(config.id, this.#emitter)
    this.#server = this.#createServer()
    await this.#server.start()
    for (const { protocol, bind } of config.listeners) {
      const server = createListener(protocol, {
        log,
        certificate: credentials.certificate,
        clientCertificate: config.clientCertificate,
        accept: (socket) => this.#admission.accept(socket),
        serve: (stream, transport) => this.#serve(stream, transport, protocol),
        allowsOrigin: (origin, host) => this.#allowsOrigin(origin, host),
      })
      this.#listeners.push(server)
      await this.#listen(server, `mqtt.${protocol}.bind`, bind)
    }
    this.#state = 'serving'
    this.#reportStopped = reportStatus(config, { emitter: this.#emitter, clients: () => this.#server?.clients ?? 0 })
    const addresses = Object.fromEntries(config.listeners.map(({ protocol, bind }) => [protocol, bind]))
    log.info('serving', { id: config.id, ...addresses, admin: config.adminBind })
  }

  /** Reads the certificates, the token, the users and the keys of token issuers now, instead of at their next poll. */
  reload(): void {
    this.#files?.reload()
    this.#tokens.reloadKeys()
  }

  /** Disconnects the clients, publishes what they had sent, and then their wills. The admin port stays open. */
  async stop(): Promise<void> {
    this.#state = 'stopping'
    const reported = this.#reportStopped()
    this.#files?.stop()
    this.#tokens.stop()
    for (const server of this.#listeners) server.close()
    this.#admission.closePending()
    await Promise.all([this.#server?.close(), reported])
    this.#emitter.close()
    this.#cluster.close()
  }

  #createServer(): MqttServer {
    const { sessionExpiryMs, keepAliveMaxMs = 0, disconnectOnRefusal = false, ...config } = this.#config
    const expirySeconds = Math.ceil(sessionExpiryMs / 1_000)
    const keepAliveMaxSeconds = Math.ceil(keepAliveMaxMs / 1_000)
    return new MqttServer(
      { inFlightMax: IN_FLIGHT_DEFAULT, ...config, expirySeconds, keepAliveMaxSeconds, disconnectOnRefusal },
      { state: this.#cluster, emitter: this.#emitter, permissions: this.#access, events: this.#events() },
    )
  }

  async #listen(server: Server, key: string, bind: string): Promise<void> {
    await listen(server, key, bind)
    server.on('error', ({ message }) => this.#clientLog.warn('cannot accept a connection', { bind, error: message }))
  }

  #serve(stream: Duplex, socket: Socket, transport: string): void {
    this.#peers.set(stream, { address: socket.remoteAddress, port: socket.remotePort, transport, socket })
    this.#clientCas.admit(socket)
    this.#server?.handle(stream)
    this.#admission.awaitConnect(stream, socket)
  }

  /** @returns the connection as it was before, or null if the client is not connected here */
  #answerOperator(clientId: string, disconnects: boolean): ReturnType<typeof reportOf> | null {
    const found = this.#server?.find(clientId)
    if (!found) return null
    const { client } = found
    const report = reportOf(found, this.#peers.get(client.stream), this.#access.nameOf(client))
    if (disconnects) {
      this.#deps.log.info('disconnected a client for an operator', this.#describe(client))
      client.close(reasonError(Reason.administrativeAction, 'an operator has disconnected this client'))
    }
    return report
  }

  /** Any web page could otherwise use a broker that needs no password, or the client certificate of the visitor's browser. */
  #allowsOrigin(origin: string, host: string | undefined): boolean {
    const { origins, clientCertificate } = this.#config
    const isAllowed = origins
      ? origins.includes('*') || origins.includes(origin.toLowerCase())
      : (this.#access.refusesAnonymous && !clientCertificate) || isLocalOrigin(origin, host)
    if (!isAllowed) this.#clientLog.warn('refused a WebSocket origin; see mqtt.origins', { origin })
    return isAllowed
  }

  #events(): ServerEvents {
    const metrics = this.#metrics
    const log = this.#clientLog
    return {
      connectArrived: ({ stream }) => this.#admission.connectArrived(stream),
      connackSent: (client, returnCode) => {
        metrics.connects.inc({ result: CONNECT_RESULTS[returnCode] ?? 'other' })
        if (returnCode === 0) log.debug('client connected', this.#describe(client))
      },
      disconnected: (client) => log.debug('client disconnected', this.#describe(client)),
      connectionFailed: (client, { code = '', message }: NodeJS.ErrnoException) => {
        if (HANG_UPS.includes(code)) return
        metrics.clientErrors.inc()
        log.warn('closed a connection', { ...this.#describe(client), error: message })
      },
      callFailed: ({ message }) => {
        metrics.clusterErrors.inc()
        log.warn('a call to the cluster failed', { error: message })
      },
      denied: (action, client, topic) => {
        metrics.denied.inc({ action })
        log.warn('access denied', { action, ...this.#describe(client), topic })
      },
      discarded: (client, reason, { message }) => {
        metrics.discarded.inc({ reason: DISCARD_REASONS[reason] ?? 'other' })
        if (reason !== Reason.notAuthorized)
          log.warn('discarded a message', { ...this.#describe(client), error: message })
      },
      filterRefused: (client, { message }) =>
        log.warn('refused a subscription', { ...this.#describe(client), error: message }),
      skipped: (client, topic) =>
        log.warn("skipped a message over the client's Maximum Packet Size", { ...this.#describe(client), topic }),
      overflowed: (client, limit) => {
        metrics.countOverflow(client, limit)
        log.warn(limit === 'queue' ? "a client's queue is full" : 'dropped a message for a slow client', { client })
      },
      published: () => metrics.published.inc(),
      delivered: () => metrics.delivered.inc(),
    }
  }

  #describe(client: ServerClient) {
    return {
      client: client.id || undefined,
      user: this.#access.nameOf(client),
      peer: this.#peers.get(client.stream)?.address,
    }
  }

  async #problem(): Promise<string | null> {
    if (this.#state === 'serving') return this.#probe.problem()
    return this.#state === 'starting' ? 'waiting for the cluster' : 'stopping'
  }

  async #scrape(namesClients: boolean): Promise<{ type: string; body: string }> {
    const { registry, ready, connections, clients, cpuSeconds, residentBytes, certificateExpiry } = this.#metrics
    ready.set(Number((await this.#problem()) === null))
    connections.set(this.#admission.connections)
    clients.set(this.#server?.clients ?? 0)
    this.#metrics.backlog.set(this.#server?.queued ?? 0)
    for (const [certificate, pem] of this.#deps.credentials.chains())
      certificateExpiry.set({ certificate }, Math.min(...parseCertificates(pem).map(expiryMsOf)) / 1_000)
    this.#metrics.filesLoaded.set({ setting: 'issuers' }, Number(this.#tokens.failures().length === 0))
    const { user, system } = process.cpuUsage()
    cpuSeconds.reset()
    cpuSeconds.inc((user + system) / 1e6)
    residentBytes.set(process.memoryUsage.rss())
    return { type: registry.contentType, body: await this.#metrics.render(namesClients) }
  }
}
