/** The servers that accept MQTT connections. */
import { once } from 'node:events'
import http from 'node:http'
import https from 'node:https'
import net, { type Server, type Socket } from 'node:net'
import tls from 'node:tls'
import { KvError, type Log } from '@base-kv/base'
import { createTlsServer, listenError, parseAddress, type TlsOptions } from '@base-kv/rpc'
import type { Protocol } from './config.ts'
import { serveWebSockets, type WebSocketDeps } from './websocket.ts'

/** Finds dead peers that have turned MQTT's own keep-alive off. */
const SOCKET_OPTIONS = { noDelay: true, keepAlive: true, keepAliveInitialDelay: 60_000 }
/** `Admission` limits the time until CONNECT, so Node's own limits on the handshakes must not end a connection first. */
const NO_HTTP_TIMEOUTS = { headersTimeout: 0, requestTimeout: 0 }
const NO_TLS_TIMEOUT = { handshakeTimeout: 2 ** 31 - 1 }
/** Room for a storm of reconnects after another broker has failed. */
const BACKLOG = 4_096

export interface ListenerDeps extends WebSocketDeps {
  readonly log: Log
  /** Required for `tls` and `wss`. */
  readonly certificate: TlsOptions | undefined
  /** Undefined: none is requested, since that would make browsers prompt for one. */
  readonly clientCertificate?: 'required' | 'optional' | undefined
  accept(socket: Socket): void
}

export function createListener(protocol: Protocol, deps: ListenerDeps): Server {
  const serve = (socket: Socket): void => void (socket.destroyed || deps.serve(socket, socket))
  const secure = <T extends tls.Server>(create: (options: tls.TlsOptions) => T): T => {
    const { certificate, clientCertificate, log } = deps
    return createTlsServer(
      certificate as TlsOptions,
      log,
      (options) => create({ ...options, ...SOCKET_OPTIONS, ...NO_TLS_TIMEOUT }),
      clientCertificate ?? 'none',
    )
  }
  const accepting = <T extends Server>(server: T): T => server.on('connection', (socket: Socket) => deps.accept(socket))
  if (protocol === 'tcp') return accepting(net.createServer(SOCKET_OPTIONS)).on('connection', serve)
  if (protocol === 'tls') return accepting(secure((options) => tls.createServer(options, serve)))
  const server =
    protocol === 'ws'
      ? http.createServer({ ...SOCKET_OPTIONS, ...NO_HTTP_TIMEOUTS })
      : secure((options) => https.createServer({ ...options, ...NO_HTTP_TIMEOUTS }))
  serveWebSockets(server, deps)
  return accepting(server)
}

/**
 * @param key the setting that gave the address
 * @throws KvError BadConfig, or TryLater if this machine does not have the address
 */
export async function listen(server: Server, key: string, bind: string): Promise<void> {
  const { host, port } = parseAddress(bind)
  await once(server.listen({ host, port, backlog: BACKLOG }), 'listening').catch((cause: unknown) => {
    const { code, message } = listenError(bind, port, cause)
    throw new KvError(code, `${key}: ${message}`, {
      hint: `set ${key} to a local address with a free port that this user may bind`,
      cause,
    })
  })
}

/**
 * Finds a taken port before the wait for the cluster, without accepting clients yet.
 * @throws KvError BadConfig
 */
export async function checkAddress(key: string, bind: string): Promise<void> {
  const server = net.createServer((socket) => socket.destroy())
  await listen(server, key, bind)
  await once(server.close(), 'close')
}
