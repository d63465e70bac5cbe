/**
 * Accepts connections for grpc-js, which has no connection limit and does not report TLS failures.
 *
 * At the limit, a new connection replaces the one that has been idle longest. If none is idle, it is admitted to a small
 * reserve on which only other nodes are served, so clients cannot lock a node's peers out.
 */
import { KvError, type Log } from '@base-kv/base'
import { once } from 'node:events'
import * as net from 'node:net'
import * as tls from 'node:tls'
import { formatAddress, parseAddress } from './address.ts'
import type { RpcServerOptions } from './server-types.ts'
import type { Transport } from './service-table.ts'
import { throttledWarn } from './throttled-warn.ts'
import { createTlsServer, transportOf } from './tls-server.ts'

const RESERVE_SHARE = 1 / 4

export interface ServerConnection {
  readonly socket: net.Socket
  /** `host:port` of the client. */
  readonly peer: string
  readonly isReserve: boolean
  transport: Transport
  openCalls: number
  /** The number of streaming calls among `openCalls`. */
  openStreams: number
  /** The limit on concurrent calls advertised to the client, once it has been raised. */
  callsMax?: number
  /** `performance.now()` when the connection was accepted or its last call ended. */
  usedAt: number
  /** `performance.now()` when the client was last told that its requests are arriving. */
  confirmedAt?: number
  /** Reply bytes that the client has not taken yet. */
  unreadBytes: number
}

interface ListenerOptions extends Pick<RpcServerOptions, 'tls' | 'clientCertificate'> {
  readonly connectionsMax: number
}

interface ListenerDeps {
  readonly log: Log
  /** `socket` carries plain HTTP/2: the TLS handshake, if any, is complete. */
  onConnection(socket: net.Socket, connection: ServerConnection): void
}

export class Listener {
  readonly #options: ListenerOptions
  readonly #deps: ListenerDeps
  readonly #warn: ReturnType<typeof throttledWarn>
  readonly #server = net.createServer({ noDelay: true }, (socket) => this.#accept(socket))
  readonly #tlsServer: tls.Server | undefined
  readonly #connections = new Map<string, ServerConnection>()

  /** @throws KvError BadConfig if the certificates cannot be used */
  constructor(options: ListenerOptions, deps: ListenerDeps) {
    this.#options = options
    this.#deps = deps
    this.#warn = throttledWarn(deps.log)
    this.#tlsServer =
      options.tls &&
      createTlsServer(
        options.tls,
        deps.log,
        (secure) => tls.createServer({ ...secure, ALPNProtocols: ['h2'] }, (socket) => this.#secured(socket)),
        options.clientCertificate ?? 'required',
      )
  }

  /**
   * @returns the bound `host:port`
   * @throws KvError BadConfig
   */
  async listen(bind: string): Promise<string> {
    const { host, port } = parseAddress(bind)
    try {
      await once(this.#server.listen(port, host), 'listening')
    } catch (cause) {
      throw listenError(bind, port, cause)
    }
    this.#server.on('error', (error) => this.#warn('cannot accept a connection', { reason: error.message }))
    const bound = this.#server.address() as net.AddressInfo
    return formatAddress({ host: bound.address, port: bound.port })
  }

  /** Stops accepting. Resolves when all connections have closed. */
  close(): Promise<void> {
    return new Promise((resolve) => this.#server.close(() => resolve()))
  }

  destroyConnections(): void {
    for (const { socket } of this.#connections.values()) socket.destroy()
  }

  #accept(socket: net.Socket): void {
    socket.on('error', () => {})
    const { connectionsMax } = this.#options
    let isReserve = false
    if (this.#connections.size >= connectionsMax) {
      this.#warn('the connection limit is reached', { connectionsMax })
      isReserve = !this.#evictIdle(false)
      const isReserveFull = this.#connections.size >= connectionsMax * (1 + RESERVE_SHARE)
      if (isReserve && isReserveFull && !this.#evictIdle(true)) return void socket.destroy()
    }
    const key = keyOf(socket)
    const connection: ServerConnection = {
      socket,
      peer: `${socket.remoteAddress}:${socket.remotePort}`,
      isReserve,
      transport: transportOf(socket),
      openCalls: 0,
      openStreams: 0,
      usedAt: performance.now(),
      unreadBytes: 0,
    }
    this.#connections.set(key, connection)
    socket.on('close', () => this.#connections.get(key) === connection && this.#connections.delete(key))
    if (this.#tlsServer) this.#tlsServer.emit('connection', socket)
    else this.#deps.onConnection(socket, connection)
  }

  #secured(socket: tls.TLSSocket): void {
    socket.on('error', () => socket.destroy())
    const connection = this.#connections.get(keyOf(socket))
    if (connection === undefined || socket.destroyed) return void socket.destroy()
    connection.transport = transportOf(socket)
    this.#deps.onConnection(socket, connection)
  }

  #evictIdle(isReserve: boolean): boolean {
    let oldest: [string, ServerConnection] | undefined
    for (const entry of this.#connections) {
      const [, connection] = entry
      if (connection.openCalls > 0 || connection.isReserve !== isReserve) continue
      if (oldest === undefined || connection.usedAt < oldest[1].usedAt) oldest = entry
    }
    if (oldest === undefined) return false
    oldest[1].socket.destroy()
    return this.#connections.delete(oldest[0])
  }
}

/** The same for a TCP socket and for the TLS socket on top of it. */
const keyOf = (socket: net.Socket): string => `${socket.localAddress} ${socket.remoteAddress} ${socket.remotePort}`

/** Explains why an address cannot be bound. */
export function listenError(bind: string, port: number, cause: unknown): KvError {
  const { code, message } = cause as NodeJS.ErrnoException
  if (code === 'EADDRINUSE') {
    return new KvError('BadConfig', `port ${port} is taken (${bind})`, {
      hint: 'stop the process that uses it, or choose other ports with --base-port',
      cause,
    })
  }
  // During a boot, an address or its name may appear later. A service manager does not restart after BadConfig.
  const mayAppear = code === 'EADDRNOTAVAIL' || code === 'ENOTFOUND' || code === 'EAI_AGAIN'
  return new KvError(mayAppear ? 'TryLater' : 'BadConfig', `cannot listen on ${bind}: ${message}`, {
    hint: 'use a local address and a port that this user may bind',
    cause,
  })
}
