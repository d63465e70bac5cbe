/**
 * A server's handlers, by method path ("/basekv.v1.KV/Put"). Requests and replies are encoded messages, so a node that
 * only forwards a request never decodes it.
 */
import type { KvError } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'

/** What a connection proves about its client. */
export interface Transport {
  /** The connection uses TLS or comes from a loopback address. */
  readonly isConfidential: boolean
  /** Set only for a verified client certificate; empty unless that has exactly one common name. */
  readonly commonName?: string
  /** The subject alternative names of a verified client certificate. */
  readonly dnsNames?: readonly string[]
  readonly uris?: readonly string[]
}

/** The remaining checks for a call that access control has admitted. */
export interface Permit {
  /** The server runs this on the request of a unary or server-streaming call, before the handler. */
  checkRequest?(request: Buffer): KvError | undefined
  /** The Pipeline handler runs this on each operation. */
  checkOperation?(op: v1.RawPipelineOp.$Properties): KvError | undefined
  /** Why the stream must end now; see `RpcServer.recheckPermits`. */
  recheck?(): KvError | undefined
  /**
   * Calls `end` when the caller's token stops being valid.
   * @returns stops watching
   */
  watch?(end: (reason: KvError) => void): () => void
  /** The caller may not read all keys of the store, so a description must not contain any. */
  hidesKeys?: boolean
  /** Owns the call's idempotency key. */
  owner?: string
}

/** One call as its handler sees it. */
export interface CallContext {
  readonly path: string
  /** The client's `host:port`. */
  readonly peer: string
  readonly transport: Transport
  readonly permit?: Permit | undefined
  /** The client has disconnected or its deadline has passed, so the reply will not be read. */
  readonly cancelled: boolean
  /** Milliseconds until the caller's deadline; Infinity without one. */
  remainingMs(): number
  /** The first metadata value with this lower-case name. */
  get(name: string): string | undefined
  /**
   * The metadata `store-name` or `store_name`, else "kv.store". Once a handler has called this, the reply names the
   * store.
   */
  storeName(): string
  /**
   * Whether a reply of this size fits the budget for unread replies. Handlers that return large replies to small
   * requests must check it, or clients that do not read could exhaust the memory.
   */
  hasRoomFor(bytes: number): boolean
  /**
   * Calls `run` once if the client disconnects, the deadline passes, a message cannot be read or the handler throws.
   * Never called after the handler's reply, `end` or `fail`.
   */
  onCancel(run: () => void): void
}

/** To be called exactly once; later calls are ignored. A reply after cancellation is dropped. */
export type UnaryReply = (error: KvError | null, response?: Uint8Array) => void

/** The handler owns `request`, which is never overwritten. An exception becomes an error reply. */
export type UnaryHandler = (request: Buffer, call: CallContext, reply: UnaryReply) => void

/** The output of a streaming handler. Calls after `end`, `fail` or cancellation are ignored. */
export interface ReplyStream {
  /** @returns false as backpressure: wait for `drained` before writing more */
  write(response: Uint8Array): boolean
  /** Also resolves if the call is cancelled; check `call.cancelled`. */
  drained(): Promise<void>
  end(): void
  fail(error: KvError): void
  /**
   * The server is stopping: answer the requests in flight, then `end`. Streams that outlast the grace period are reset.
   */
  onShutdown: () => void
}

export type ServerStreamHandler = (request: Buffer, call: CallContext, stream: ReplyStream) => void | Promise<void>

export interface BidiStream extends ReplyStream {
  /** Set it before the handler returns. Messages arrive in order; `pause` applies backpressure to the client. */
  onMessage: (request: Buffer) => void
  /** The bytes that have arrived, including those of an incomplete message. */
  readonly receivedBytes: number
  /** The client has half-closed the stream. */
  onEnd: () => void
  pause(): void
  resume(): void
}

export type BidiHandler = (call: CallContext, stream: BidiStream) => void

export interface ServiceTable {
  /** Largest request message of this table's methods; default: the server's `requestBytesMax`. */
  readonly requestBytesMax?: number
  readonly unary?: Readonly<Record<string, UnaryHandler>>
  readonly serverStream?: Readonly<Record<string, ServerStreamHandler>>
  readonly bidi?: Readonly<Record<string, BidiHandler>>
}
