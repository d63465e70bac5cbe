import type { KvError, Log } from '@base-kv/base'
import type { ClientTlsOptions } from './tls-options.ts'

/** Supplies the current bearer token. It is called often, so it should keep a token until shortly before that expires. */
export type TokenFunction = () => string | Promise<string>

export interface ChannelOptions {
  readonly tls?: ClientTlsOptions
  /** The host name from which the caller resolved the address. The peer's certificate may name either. */
  readonly resolvedFrom?: string | undefined
  /** Bearer token for every call. It is sent only over TLS or to a loopback address. */
  readonly token?: string
  /** Replaces `token`, and is asked before each call. */
  readonly currentToken?: TokenFunction
  /**
   * The caller is a node, which may make every call. A denial therefore means that its certificate has lost that role.
   * Absent in a client.
   */
  readonly isNode?: boolean
  readonly log?: Log
  /** The connection is replaced after this long with open calls and no progress. Default 2,000. */
  readonly stuckMs?: number
  /** How long the peer may take to answer a dial; default `stuckMs`. */
  readonly connectTimeoutMs?: number
  /** Maximum size of a received message. Default `limits.raftFrameBytesMax`. */
  readonly replyBytesMax?: number
  /** The HTTP/2 flow-control window. Default 1 MiB; bulk connections use 4 MiB. */
  readonly windowBytes?: number
}

export interface CallOptions {
  /** Relative timeout. Without it, a call waits until the connection breaks or the watchdog drops it. */
  readonly deadlineMs?: number
  readonly metadata?: Readonly<Record<string, string>>
  readonly signal?: AbortSignal
}

/**
 * One HTTP/2 connection to one address, established on first use and again after a failure.
 *
 * Every failure is a KvError with a reliable `applied`. Unless the server sent the code, it is "no" (`Unreachable`)
 * only if no byte of the request can have reached the server. Otherwise the call fails with `OutcomeUnknown`,
 * `DeadlineExceeded` or `Cancelled`. The channel never retries.
 */
export interface RpcChannel {
  readonly address: string
  unary(path: string, request: Uint8Array, options?: CallOptions): Promise<Buffer>
  /** Applies backpressure. Leaving the loop cancels the call. */
  serverStream(path: string, request: Uint8Array, options?: CallOptions): AsyncIterable<Buffer>
  bidi(path: string, events: BidiEvents, options?: CallOptions): ClientBidi
  /** Fails the calls in flight. */
  close(): void
}

/** Creates a channel. Tests substitute an in-memory implementation. */
export type ChannelOpener = (address: string, options: ChannelOptions) => RpcChannel

export interface BidiEvents {
  onMessage(reply: Buffer): void
  /** The server has accepted the call and sent its headers. */
  onOpen?(): void
  /** The send queue has drained after `write` returned false. */
  onDrain?(): void
  /** Called once, with undefined if the status is OK. */
  onEnd(error: KvError | undefined): void
}

export interface ClientBidi {
  /** Bytes passed to `write` that have not reached the socket. */
  readonly queuedBytes: number
  /**
   * Rises while the connection has a backlog that the peer is taking. No message may be delivered meanwhile.
   * Absent if the transport has no socket.
   */
  readonly sendProgress?: number
  /** Always queues the bytes. After false, wait for `onDrain`; the caller must bound `queuedBytes`. */
  write(request: Uint8Array): boolean
  /** Half-closes the stream. */
  end(): void
  cancel(): void
  pause(): void
  resume(): void
}
