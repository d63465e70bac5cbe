/**
 * The admin HTTP server: listening, limits and uniform error responses.
 *
 * It listens before the node's stores are open, so that liveness probes succeed during a long log replay. Until then,
 * routes that need the stores return 503.
 */
import { isUtf8 } from 'node:buffer'
import { createServer } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import type { AddressInfo, Socket } from 'node:net'
import { fastify, type FastifyInstance, type FastifyReply, type FastifyRequest } from 'fastify'
import type { AccessControl, Credentials } from '@base-kv/access'
import { type Clock, forService, KvError, type KvErrorCode, type Log, nearest } from '@base-kv/base'
import { HybridClock, hlcToBigint } from '@base-kv/hlc'
import { createTlsServer, formatAddress, listenError, parseAddress, type TlsOptions } from '@base-kv/rpc'
import type { AdminNode } from './admin-node.ts'
import { addDashboardRoutes } from './dashboard-routes.ts'
import { Drain, Stopping } from './drain.ts'
import type { Endpoint } from './endpoint.ts'
import { endpoints } from './endpoints.ts'
import { appliedOf } from './keys/applied.ts'
import { addKeyRoutes, isKeyRequest, keyRoutes, type KeyRoutesOptions } from './keys/add-key-routes.ts'
import { hideKey } from './keys/parameters.ts'
import { limitConnections } from './limit-connections.ts'
import { type AdminAnswer, type AdminCall, type HttpAnswer, LocalExchange } from './local-exchange.ts'
import { registerOpenApi } from './openapi.ts'
import { HttpError, PROBLEM_TYPE, problemOf } from './problem.ts'
import { requestIdOf } from './request-arguments.ts'
import { RouteGuard } from './route-guard.ts'
import { addRoute, sendJson } from './route.ts'
import { sampleHistory } from './sample-history.ts'
import { OBJECT_HINT, validatorCompiler } from './validation.ts'

const BODY_BYTES_MAX = 256 * 1024
/** Room for the longest key, percent-encoded. */
const HEADER_BYTES_MAX = 64 * 1024
const CONNECTIONS_MAX = 1_024
/** Time allowed for receiving a whole request. */
const REQUEST_WITHIN_MS = 30_000
/** Longer than the 60 s for which load balancers reuse an idle connection. Fastify applies none of its own to this server. */
const KEEP_ALIVE_MS = 72_000
/** How long a stopping node keeps serving the requests in flight. */
const DRAIN_MS = 2_000
/** How long the server then waits for their error responses to be sent. */
const ANSWERS_END_MS = 1_000
const OPENAPI_HINT = 'GET /openapi.json describes the API'

export interface AdminServerOptions {
  readonly bind: string
  /** Serves HTTPS. Without access control, a remote caller then needs a client certificate. */
  readonly tls?: TlsOptions
  /** The public host names under which callers without credentials are served. Default: none. */
  readonly hostNames?: readonly string[]
  readonly connectionsMax?: number
  /** Who may use the key routes. Default: callers on this machine. */
  readonly keys?: KeyRoutesOptions
}

export interface AdminServerDeps {
  readonly log: Log
  readonly clock: Clock
  readonly node: AdminNode
  readonly access?: AccessControl
}

export interface AdminServer {
  /** `host:port` that it listens on. */
  readonly address: string
  /**
   * Serves a request that came over gRPC, with the credentials of that call.
   * @throws KvError BadRequest for an invalid method or path, TryLater during shutdown
   */
  call(request: AdminCall, credentials?: Credentials): Promise<AdminAnswer>
  /** Refuses new requests, ends watches, and waits briefly for the other requests. Call it while the node still serves. */
  drain?(): Promise<void>
  close(): Promise<void>
}

/** The admin API without a socket. */
export interface LocalAdminServer extends Omit<AdminServer, 'address'> {
  /** Serves a request as if an HTTP client on this machine had sent it. */
  request(request: AdminCall, headers: Readonly<Record<string, string>>): Promise<HttpAnswer>
}

interface AdminApp {
  readonly app: FastifyInstance
  readonly guard: RouteGuard
  readonly drain: Drain
}

/** @throws KvError BadConfig: port taken, certificates that cannot be used */
export async function startAdminServer(options: AdminServerOptions, deps: AdminServerDeps): Promise<AdminServer> {
  const built = await buildApp(options, deps)
  const { app } = built
  const { host, port } = parseAddress(options.bind)
  try {
    await app.listen({ host, port })
  } catch (cause) {
    await app.close()
    throw listenError(options.bind, port, cause)
  }
  const { address, port: bound } = app.server.address() as AddressInfo
  const { request: _, ...server } = serve(built, deps)
  return { address: formatAddress({ host: address, port: bound }), ...server }
}

/** Serves the same routes as `startAdminServer`, but only to callers in this process. */
export async function startLocalAdminServer(deps: AdminServerDeps): Promise<LocalAdminServer> {
  const built = await buildApp({}, deps)
  await built.app.ready()
  return serve(built, deps)
}

async function buildApp(
  {
    tls,
    hostNames = [],
    connectionsMax = CONNECTIONS_MAX,
    keys = { callers: 'local' },
  }: Omit<AdminServerOptions, 'bind'>,
  deps: AdminServerDeps,
): Promise<AdminApp> {
  const { log, clock } = deps
  const requestIds = new HybridClock({}, { clock })
  const app = fastify({
    bodyLimit: BODY_BYTES_MAX,
    forceCloseConnections: 'idle',
    // Its response is no problem document, and would end an EventSource permanently.
    return503OnClosing: false,
    rewriteUrl: ({ url = '' }) => hideKey(url),
    genReqId: (raw) => requestIdOf(raw) ?? String(hlcToBigint(requestIds.now())),
    serverFactory: (handler) => {
      const server = tls
        ? createTlsServer(tls, log, (options) =>
            createSecureServer({ ...options, maxHeaderSize: HEADER_BYTES_MAX }, handler),
          )
        : createServer({ maxHeaderSize: HEADER_BYTES_MAX }, handler)
      limitConnections(server, connectionsMax)
      server.requestTimeout = REQUEST_WITHIN_MS
      server.keepAliveTimeout = KEEP_ALIVE_MS
      return server
    },
    clientErrorHandler: refuseMalformed,
    // A malformed URL is reported before any hook runs.
    frameworkErrors: (thrown, request, reply) => sendProblem(thrown, request, echoRequestId(request, reply), log),
  })
  const served = [...endpoints, await registerOpenApi(app)]
  const guard = new RouteGuard(deps.access, served, {
    hasTls: tls !== undefined,
    hasAccessControl: deps.access?.isEnabled ?? false,
    hostNames,
    keyCallers: keys.callers,
  })
  const drain = new Drain()
  app.addHook('onRequest', (request, reply, done) => {
    if (drain.hasBegun && request.routeOptions.url !== '/healthz') return refuseWhileStopping(request, reply, done)
    drain.track(reply.raw)
    const verifying = guard.verify(request)
    if (verifying) void verifying.then(() => done())
    else done()
  })
  app.addHook('onRequest', (request, reply, done) => {
    echoRequestId(request, reply)
    // Parse every body as JSON: `curl -d` labels it as a form.
    request.raw.headers['content-type'] = 'application/json'
    const refusal = guard.check(request, !request.is404 && isKeyRequest(request))
    done(refusal ?? (request.is404 ? noRoute([...served, ...keyRoutes], request, reply) : undefined))
  })
  app.removeAllContentTypeParsers()
  app.addContentTypeParser('application/json', { parseAs: 'buffer' }, (_request, body: Buffer, done) => {
    try {
      if (!isUtf8(body)) throw new Error('invalid UTF-8')
      done(null, body.length === 0 ? null : JSON.parse(body.toString()))
    } catch (cause) {
      const message = `the body is not valid JSON: ${(cause as Error).message}`
      done(new KvError('BadRequest', message, { hint: OBJECT_HINT, cause }))
    }
  })
  app.setValidatorCompiler(validatorCompiler())
  // Response schemas are documentation. Fastify's default serializer would silently drop fields that they omit.
  app.setSerializerCompiler(() => JSON.stringify)
  app.setErrorHandler((thrown, request, reply) => sendProblem(thrown, request, reply, log))
  for (const endpoint of served) addRoute(app, endpoint, { node: deps.node, log, guard })
  addDashboardRoutes(app)
  const { bodyBytesMax } = keys
  await addKeyRoutes(app, { node: deps.node, clock, guard, drain, bodyBytesMax, watchesMax: connectionsMax / 2 })
  return { app, guard, drain }
}

function serve({ app, guard, drain }: AdminApp, deps: AdminServerDeps): LocalAdminServer {
  const stopSampling = sampleHistory(deps)
  const exchange = new LocalExchange((request, response) => app.routing(request, response))
  return {
    request: (request, headers) => exchange.request(request, headers),
    async call(request, credentials) {
      if (drain.hasBegun) throw new Stopping()
      return guard.tunnel(credentials, (headers) => exchange.send(request, headers))
    },
    drain: () => drain.run(DRAIN_MS),
    async close() {
      void drain.run(0)
      stopSampling()
      const cut = setTimeout(() => app.server.closeAllConnections(), ANSWERS_END_MS)
      await app.close()
      clearTimeout(cut)
    },
  }
}

/** After the body, the client is told to reconnect, so that it does not send its next request on a connection that is about to close. */
function refuseWhileStopping(request: FastifyRequest, reply: FastifyReply, refuse: (error: KvError) => void): void {
  request.raw.resume().once('end', () => {
    echoRequestId(request, reply).header('connection', 'close')
    refuse(new Stopping())
  })
}

const echoRequestId = ({ id }: FastifyRequest, reply: FastifyReply): FastifyReply =>
  reply.headers({ req_id: id, 'req-id': id })

/** The error for an unknown path, or for a method that a known path does not support. */
function noRoute(
  served: readonly Pick<Endpoint, 'method' | 'path'>[],
  { url, method }: FastifyRequest,
  reply: FastifyReply,
): KvError {
  const [path = ''] = url.split('?')
  const methods = served
    .filter((endpoint) => endpoint.path === path)
    .flatMap((endpoint) => (endpoint.method === 'GET' && path !== '/watch' ? ['GET', 'HEAD'] : [endpoint.method]))
  if (methods.length > 0) {
    reply.header('allow', methods.join(', '))
    return new HttpError(405, 'BadRequest', `${path} does not support ${method}`, {
      hint: `use ${methods.join(' or ')}`,
    })
  }
  const isStatus = path === '/status' || path === '/cluster/status'
  const meant = isStatus ? '/cluster/health' : nearest(path, new Set(served.map((endpoint) => endpoint.path)))
  return new KvError('NotFound', `unknown path ${path}`, { hint: meant ? `did you mean ${meant}?` : OPENAPI_HINT })
}

function sendProblem(thrown: unknown, request: FastifyRequest, reply: FastifyReply, log: Log): void {
  const problem = problemOf(fromFastify(thrown, request), request.id)
  problem.hint = forService(problem.hint, reply.getHeader('store_name'))
  if (isKeyRequest(request)) problem.applied = appliedOf(request, problem.code as KvErrorCode)
  if (problem.status === 401) reply.header('www-authenticate', 'Bearer realm="base-kv"')
  if (problem.status === 500) {
    log.error('an admin request failed', { asked: `${request.method} ${request.url}`, error: problem.detail })
  }
  // Closing while the body is still arriving could discard the response, so keep the connection and drain the body.
  if (!(thrown instanceof Stopping)) reply.removeHeader('connection')
  sendJson(reply.status(problem.status), PROBLEM_TYPE, problem)
}

/** Keeps the status of errors raised by Fastify itself, such as 413. */
function fromFastify(thrown: unknown, { routeOptions }: FastifyRequest): unknown {
  if (thrown instanceof KvError || !(thrown instanceof Error)) return thrown
  const { statusCode = 500 } = thrown as { statusCode?: number }
  if (statusCode === 413) {
    return new HttpError(413, 'BadRequest', `the body is larger than ${routeOptions.bodyLimit} bytes`, {
      hint: 'send a smaller body',
      cause: thrown,
    })
  }
  return statusCode < 500
    ? new HttpError(statusCode, 'BadRequest', thrown.message, { hint: OPENAPI_HINT, cause: thrown })
    : thrown
}

/** Answers input that the HTTP parser rejected. There is no reply object, so this writes to the socket. */
function refuseMalformed(error: Error & { code?: string }, socket: Socket): void {
  if (socket.writable && error.code !== 'ECONNRESET') {
    const status = error.code === 'HPE_HEADER_OVERFLOW' ? 431 : error.code === 'ERR_HTTP_REQUEST_TIMEOUT' ? 408 : 400
    const problem = problemOf(new HttpError(status, 'BadRequest', `invalid HTTP request: ${error.message}`), '')
    const body = JSON.stringify({ ...problem, applied: 'no' })
    const head = [`HTTP/1.1 ${status} ${problem.title}`, `content-type: ${PROBLEM_TYPE}`, 'connection: close']
    socket.end([...head, `content-length: ${Buffer.byteLength(body)}`, '', body].join('\r\n'))
  } else socket.destroy()
}
