import type { KvError, Log } from '@base-kv/base'
import type { CallContext, Permit, ServiceTable } from './service-table.ts'
import type { TlsOptions } from './tls-options.ts'

export interface RpcServerOptions {
  /** `host:port`; port 0 picks a free port. */
  readonly bind: string
  /** Enables TLS. A client certificate that `ca` did not sign is always rejected. */
  readonly tls?: TlsOptions
  /** Whether a TLS client may connect without a certificate. Default: `required` (mutual TLS). */
  readonly clientCertificate?: 'required' | 'optional'
  readonly services: readonly ServiceTable[]
  /** Runs before `admit`, which waits for the returned promise. The promise must not reject. */
  readonly verify?: (call: CallContext) => Promise<void> | undefined
  /** Runs before any request is read, also for health and reflection. An error refuses the call. */
  readonly admit?: (call: CallContext) => KvError | Permit | undefined
  /** Observes every error status that a call ends with. */
  readonly onFailure?: (error: KvError) => void
  readonly log: Log
  readonly limits?: Partial<RpcServerLimits>
}

export interface RpcServerLimits {
  /** Size of a request message, unless its service table sets another. */
  readonly requestBytesMax: number
  /** A connection starts with 256, and gets more as it opens streaming calls. */
  readonly callsPerConnectionMax: number
  /** Open calls on all connections. Calls between nodes are never refused. */
  readonly callsMax: number
  /** A quarter as many again are reserved for other nodes. */
  readonly connectionsMax: number
  /** Time for a client to answer a ping, not counting the time to download what was sent before it. */
  readonly pingTimeoutMs: number
  /** When memory is short, a call that holds some and makes no progress for this long is reset. */
  readonly stallTimeoutMs: number
  /** Replies that clients have not taken yet; handlers check it with `CallContext.hasRoomFor`. */
  readonly unreadBytesMax: number
  /** Requests that are partly received or not yet answered. */
  readonly bufferedRequestBytesMax: number
}

export interface RpcServer {
  /** The bound `host:port`. */
  readonly address: string
  /** Sets a grpc.health.v1 status; "" is the whole node. A service is unknown until it is set. */
  setHealth(service: string, serving: boolean): void
  /** Ends the open streams whose permit no longer holds. */
  recheckPermits?(): void
  /** Refuses new calls, gives open ones `graceMs` to finish, then drops them. */
  close(graceMs: number): Promise<void>
}
