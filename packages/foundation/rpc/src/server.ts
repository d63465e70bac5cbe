/** The gRPC server, on grpc-js. Handlers receive and return encoded messages. */
import { KvError, limits, PendingMap } from '@base-kv/base'
import grpc from '@grpc/grpc-js'
import type { Http2Session, IncomingHttpHeaders, ServerHttp2Session, ServerHttp2Stream } from 'node:http2'
import { asBuffer } from './as-buffer.ts'
import { ConnectionPings } from './connection-pings.ts'
import { createInjector } from './grpc-internals.ts'
import { healthService } from './health.ts'
import { Listener, type ServerConnection } from './listener.ts'
import { checkMetadata, hideInvalidHeaders, takeTimeout } from './metadata.ts'
import { type Method, methodTable, type MethodTable } from './method-table.ts'
import { reflectionService } from './reflection.ts'
import { ServerBudget } from './server-budget.ts'
import { type IncomingCall, ServerCall } from './server-call.ts'
import type { RpcServer, RpcServerLimits, RpcServerOptions } from './server-types.ts'

const MIB = 1024 * 1024
const defaultLimits: RpcServerLimits = {
  requestBytesMax: limits.requestBytesMax,
  callsPerConnectionMax: 4096,
  callsMax: 16_384,
  connectionsMax: 4096,
  pingTimeoutMs: 10_000,
  stallTimeoutMs: 15_000,
  unreadBytesMax: limits.unreadBytesMax,
  bufferedRequestBytesMax: 128 * MIB,
}
const STREAM_WINDOW_BYTES = MIB
const CONNECTION_WINDOW_BYTES = 8 * MIB
/** Calls that every connection may have open even when the server is at `callsMax`. */
const CALLS_PER_CONNECTION_MIN = 4
/**
 * HTTP/2 offers no other backpressure for unary calls, and all that arrive together are dispatched in one event-loop
 * tick. Thousands per connection would delay Raft heartbeats past the election timeout.
 */
const CALLS_PER_CONNECTION_INITIAL = 256
const UNLIMITED = 2 ** 32 - 1

/** @throws KvError BadConfig: the port is taken, the address is invalid or the certificates cannot be used */
export async function startRpcServer(options: RpcServerOptions): Promise<RpcServer> {
  const serverLimits = { ...defaultLimits, ...options.limits }
  const health = healthService()
  const methods = methodTable([...options.services, health.table, reflectionService()], serverLimits.requestBytesMax)
  const server = new GrpcServer(options, serverLimits, methods)
  let closed: Promise<void> | undefined
  return {
    address: await server.listen(),
    setHealth: (service, serving) => health.set(service, serving),
    recheckPermits: () => server.recheckPermits(),
    close: (graceMs) => (closed ??= server.close(graceMs)),
  }
}

class GrpcServer {
  readonly #options: RpcServerOptions
  readonly #limits: RpcServerLimits
  readonly #server: grpc.Server
  readonly #listener: Listener
  readonly #budget: ServerBudget
  readonly #pings: ConnectionPings
  readonly #sessions = new Map<Http2Session, ServerConnection>()
  readonly #calls = new PendingMap<number, ServerCall>()
  #nextCallId = 0
  /** The HTTP/2 stream that grpc-js is dispatching; it runs the interceptor in the same event. */
  #incoming: IncomingCall | undefined
  #stallTimer: NodeJS.Timeout | undefined
  #isClosing = false
  #onIdle: (() => void) | undefined

  constructor(options: RpcServerOptions, serverLimits: RpcServerLimits, methods: MethodTable) {
    this.#options = options
    this.#limits = serverLimits
    this.#budget = new ServerBudget(serverLimits)
    this.#pings = new ConnectionPings(
      serverLimits.pingTimeoutMs,
      (session) => this.#sessions.get(session)?.openCalls !== 0,
    )
    this.#server = new grpc.Server({
      'grpc.enable_channelz': 0,
      'grpc.max_receive_message_length': Math.max(...[...methods.values()].map((method) => method.requestBytesMax)),
      interceptors: [
        ({ path }, call) =>
          new grpc.ServerInterceptingCall(call, { start: () => this.#serve(methods.get(path) as Method, call) }),
      ],
    })
    // The interceptor serves each call itself and never starts the registered handler.
    for (const { path, kind } of methods.values()) this.#server.register(path, () => {}, asBuffer, asBuffer, kind)

    const { injector, http2Server } = createInjector(this.#server, {
      settings: {
        initialWindowSize: STREAM_WINDOW_BYTES,
        maxConcurrentStreams: Math.min(CALLS_PER_CONNECTION_INITIAL, serverLimits.callsPerConnectionMax),
      },
      // By default, 1,000 cancelled or 100 rejected calls close the connection with every other call on it.
      streamResetBurst: UNLIMITED,
      streamResetRate: UNLIMITED,
      maxSessionRejectedStreams: UNLIMITED,
      maxSessionInvalidFrames: UNLIMITED,
    })
    http2Server.prependListener('stream', (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => {
      const connection = stream.session && this.#sessions.get(stream.session)
      this.#incoming = connection && {
        stream,
        connection,
        timeoutMs: takeTimeout(headers),
        headers: hideInvalidHeaders(headers),
      }
    })
    http2Server.on('sessionError', (error) => options.log.debug('a connection failed', { reason: error.message }))
    this.#listener = new Listener(
      { ...options, connectionsMax: serverLimits.connectionsMax },
      {
        log: options.log,
        onConnection: (socket, connection) => {
          const opened = (session: ServerHttp2Session): void => this.#opened(session, connection)
          http2Server.on('session', opened)
          injector.injectConnection(socket)
          http2Server.off('session', opened)
        },
      },
    )
  }

  async listen(): Promise<string> {
    const address = await this.#listener.listen(this.#options.bind)
    this.#stallTimer = setInterval(() => {
      for (const [, call] of this.#calls) call.resetIfStalled()
    }, this.#limits.stallTimeoutMs).unref()
    return address
  }

  recheckPermits(): void {
    for (const [, call] of this.#calls) call.recheckPermit()
  }

  async close(graceMs: number): Promise<void> {
    this.#isClosing = true
    clearInterval(this.#stallTimer)
    const closed = this.#listener.close()
    // Sends GOAWAY, so that clients take new calls elsewhere.
    this.#server.tryShutdown(() => {})
    for (const [, call] of this.#calls) call.shutdown()
    if (this.#calls.size > 0) {
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, graceMs)
        this.#onIdle = () => {
          clearTimeout(timer)
          // The last replies still have to be flushed.
          setImmediate(resolve)
        }
      })
    }
    for (const session of this.#sessions.keys()) session.destroy()
    this.#listener.destroyConnections()
    await closed
  }

  #opened(session: ServerHttp2Session, connection: ServerConnection): void {
    this.#sessions.set(session, connection)
    session.setLocalWindowSize(CONNECTION_WINDOW_BYTES)
    this.#pings.watch(session)
    session.on('close', () => {
      this.#pings.forget(session)
      this.#sessions.delete(session)
    })
    if (this.#isClosing) session.close()
  }

  #serve(method: Method, grpcCall: grpc.ServerInterceptingCallInterface): void {
    const incoming = this.#incoming
    this.#incoming = undefined
    // The stream or its connection closed before the call was dispatched.
    if (incoming === undefined || incoming.stream.closed) return void incoming?.stream.destroy()
    const { connection, headers } = incoming
    const overload = method.isInternal ? undefined : this.#overload(incoming)
    const id = this.#nextCallId++
    const call = new ServerCall(method, incoming, {
      call: grpcCall,
      budget: this.#budget,
      onFailure: this.#options.onFailure,
      onClosed: () => {
        connection.openCalls--
        if (method.kind !== 'unary') connection.openStreams--
        connection.usedAt = performance.now()
        this.#calls.take(id)
        if (this.#calls.size === 0) this.#onIdle?.()
      },
    })
    connection.openCalls++
    if (method.kind !== 'unary') this.#countStream(incoming)
    this.#calls.set(id, call)
    const refusal = overload ?? checkMetadata(headers)
    const verifying = refusal ? undefined : this.#options.verify?.(call)
    const start = (): void => call.start(refusal ?? this.#options.admit?.(call))
    if (verifying) void verifying.then(start)
    else start()
  }

  /** Long-lived streams, such as watches, must not use up the connection's allowance for other calls. */
  #countStream({ connection, stream }: IncomingCall): void {
    const { callsPerConnectionMax } = this.#limits
    const current = connection.callsMax ?? CALLS_PER_CONNECTION_INITIAL
    if (++connection.openStreams <= current / 2 || current >= callsPerConnectionMax) return
    connection.callsMax = Math.min(2 * current, callsPerConnectionMax)
    stream.session?.settings({ maxConcurrentStreams: connection.callsMax })
  }

  #overload({ connection, stream }: IncomingCall): KvError | undefined {
    const { connectionsMax, callsMax } = this.#limits
    if (connection.isReserve) {
      stream.session?.close()
      return new KvError('TryLater', `this node has reached its limit of ${connectionsMax} connections`, {
        hint: 'share connections between calls, or use another node',
      })
    }
    if (this.#calls.size < callsMax || connection.openCalls < CALLS_PER_CONNECTION_MIN) return undefined
    return new KvError('TryLater', `this node has reached its limit of ${callsMax} open calls`, {
      hint: 'send fewer at a time',
    })
  }
}
