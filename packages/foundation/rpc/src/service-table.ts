/**
 * What a server offers: plain tables from method path ("/basekv.v1.KV/Put") to handler. Requests and replies are the
 * encoded messages as they stand on the wire; whoever needs them decoded does it, and a node that only passes a request
 * on never does.
 */
import type { KvError } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'

/** What a connection proves about its client. */
export interface Transport {
  /** The connection uses TLS or comes from a loopback address. */
  readonly isConfidential: boolean
  /** Set only for a verified client certificate; empty unless that has exactly one common name. */
  readonly commonName?: string
}

/** The remaining checks for a call that access control has admitted. */
export interface Permit {
  /** The server runs this on the request of a unary or server-streaming call, before the handler. */
  checkRequest?(request: Buffer): KvError | undefined
  /** The Pipeline handler runs this on each operation. */
  checkOperation?(op: v1.RawPipelineOp.$Properties): KvError | undefined
  /** Why the stream must end now; see `RpcServer.recheckPermits`. */
  recheck?(): KvError | undefined
}

/** One call as its handler sees it. */
export interface CallContext {
  readonly path: string
  /** Where the caller sits, `host:port`. */
  readonly peer: string
  readonly transport: Transport
  readonly permit?: Permit | undefined
  /** The caller has gone, or its deadline has passed: nobody will read the reply. */
  readonly cancelled: boolean
  /** Milliseconds until the caller's deadline; Infinity without one. */
  remainingMs(): number
  /** One metadata value (lower-case name); of several the first. */
  get(name: string): string | undefined
  /** The metadata `store-name` or `store_name`, else "kv.store". Once a handler has asked, the answer names the store. */
  storeName(): string
  /**
   * Whether an answer of so many bytes may still be left to its reader. To be asked by whoever gives large answers to small
   * questions: callers who ask and do not read would fill the memory.
   */
  hasRoomFor(bytes: number): boolean
  /**
   * Calls `run` once when the call ends without its handler's doing: the caller has gone, the deadline has passed, a message
   * cannot be read, the handler threw. Never after a reply, `end` or `fail` of the handler.
   */
  onCancel(run: () => void): void
}

/** To be called exactly once; later calls are ignored. A reply after cancellation is dropped. */
export type UnaryReply = (error: KvError | null, response?: Uint8Array) => void

/** `request` belongs to the handler: nobody writes into it later. What is thrown is answered as an error. */
export type UnaryHandler = (request: Buffer, call: CallContext, reply: UnaryReply) => void

/** Where a streaming handler writes. After `end`, `fail` or cancellation everything is ignored. */
export interface ReplyStream {
  /** @returns false when the caller reads slower than this: wait for `drained` before writing more. */
  write(response: Uint8Array): boolean
  /** Resolves when there is room again, and also when the call was cancelled (look at `call.cancelled`). */
  drained(): Promise<void>
  end(): void
  fail(error: KvError): void
  /** The server stops: answer what is under way, then `end`. Who does not is cut off when the grace is over. */
  onShutdown: () => void
}

export type ServerStreamHandler = (request: Buffer, call: CallContext, stream: ReplyStream) => void | Promise<void>

export interface BidiStream extends ReplyStream {
  /** To be set before the handler returns. One message after another; `pause` stops them, the caller is held back. */
  onMessage: (request: Buffer) => void
  /** The caller has said everything. */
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
