/** Runs an HTTP request against a handler in this process, over an in-memory connection. Fastify's `inject` is a test helper. */
import {
  createServer,
  type IncomingHttpHeaders,
  type IncomingMessage,
  METHODS,
  request,
  type RequestListener,
  type Server,
} from 'node:http'
import { Duplex } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { KvError, limits } from '@base-kv/base'

const ORIGIN = 'http://localhost'
/** The path comes from a gRPC message, and percent-encoding can triple its length. */
const HEADER_BYTES_MAX = 4 * limits.requestBytesMax

export interface AdminCall {
  readonly method: string
  /** Including the query string. */
  readonly path: string
  /** JSON; empty: none. */
  readonly body: Uint8Array
}

export interface AdminAnswer {
  readonly status: number
  readonly body: Uint8Array
}

export interface HttpAnswer extends AdminAnswer {
  readonly headers: IncomingHttpHeaders
}

export class LocalExchange {
  /** Never listens. */
  readonly #server: Server

  constructor(handler: RequestListener) {
    this.#server = createServer({ maxHeaderSize: HEADER_BYTES_MAX, keepAliveTimeout: 0 }, handler)
  }

  /** @throws KvError BadRequest if the method or the path cannot be expressed in HTTP */
  async send(call: AdminCall, headers: Readonly<Record<string, string>>): Promise<AdminAnswer> {
    const { status, body } = await this.request(call, headers)
    return { status, body }
  }

  /** As `send`, but also returns the response headers. */
  async request(call: AdminCall, headers: Readonly<Record<string, string>>): Promise<HttpAnswer> {
    const target = { method: methodOf(call), path: pathOf(call) }
    const client = new Connection()
    const server = new Connection(client)
    this.#server.emit('connection', server)
    try {
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        // With keep-alive, a response that comes before the body has been read does not close the connection.
        const framing = { connection: 'keep-alive', 'content-length': call.body.length }
        request({ ...target, headers: { ...headers, ...framing }, createConnection: () => client }, resolve)
          .on('error', reject)
          .end(call.body)
      })
      return { status: response.statusCode ?? 500, headers: response.headers, body: await buffer(response) }
    } finally {
      client.destroy()
    }
  }
}

function methodOf({ method }: AdminCall): string {
  const name = method.toUpperCase()
  // CONNECT would take over the connection instead of reaching the handler.
  if (METHODS.includes(name) && name !== 'CONNECT') return name
  throw new KvError('BadRequest', 'the HTTP method is not supported', { hint: 'use GET, POST, PUT or DELETE' })
}

function pathOf({ path }: AdminCall): string {
  // A URL parser would take what follows two slashes for a host name.
  const target = path.startsWith('//') ? ORIGIN + path : path
  try {
    const { pathname, search } = new URL(target, ORIGIN)
    if (!pathname.startsWith('/')) throw new Error('the URL has no absolute path')
    return pathname + search
  } catch (cause) {
    throw new KvError('BadRequest', 'the path is not valid', { hint: 'GET /openapi.json describes the API', cause })
  }
}

/** One end of an in-memory connection. Unlike those of `stream.duplexPair`, it has the members of a socket that a server uses. */
class Connection extends Duplex {
  /** The gRPC server has checked the caller's certificate, so the checks for remote HTTP clients do not apply. */
  readonly remoteAddress = '127.0.0.1'
  #peer: Connection | undefined

  constructor(peer?: Connection) {
    super()
    this.#peer = peer
    if (peer) peer.#peer = this
  }

  /** A response sets its socket's idle timeout. This peer always reads, so it needs none. */
  setTimeout(): this {
    return this
  }

  override _read(): void {}

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    // Deferred, as on a socket: the HTTP parsers must not run inside each other.
    process.nextTick(() => {
      this.#peer?.push(chunk)
      done()
    })
  }

  override _final(done: () => void): void {
    this.#peer?.push(null)
    done()
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#peer?.destroy()
    done(error)
  }
}
