/** Bounds the memory that clients can tie up in a server, across all connections. */
import { Semaphore } from '@base-kv/base'
import type { ServerConnection } from './listener.ts'
import { timers } from './real-timers.ts'
import type { RpcServerLimits } from './server-types.ts'

/** Messages up to this size always pass. The limit on calls bounds their total. */
const SMALL_MESSAGE_BYTES = 16 * 1024
/** While others have exhausted the reply budget, a connection may still use this share of it, up to a hard cap. */
const CONNECTION_SHARE = 1 / 16
const HARD_CAP_FACTOR = 3
const DECOMPRESSIONS_MAX = 8
/** A client that is slow to send its compressed request gives its slot up after this time. */
const DECOMPRESSION_LEASE_MS = 250

export class ServerBudget {
  /** Reply bytes that clients have not taken yet. */
  unreadBytes = 0
  /** Request bytes that are partly received, or that belong to unanswered unary calls. */
  requestBytes = 0
  /** The compressed requests that are being read. A small one can inflate a thousandfold. */
  readonly decompressions = new Semaphore({
    limit: DECOMPRESSIONS_MAX,
    lease: { durationMs: DECOMPRESSION_LEASE_MS, timers, isPerCall: true },
  })
  readonly #limits: RpcServerLimits

  constructor(limits: RpcServerLimits) {
    this.#limits = limits
  }

  /** Whether calls that make no progress should give their memory up. */
  get isUnderPressure(): boolean {
    const { unreadBytesMax, bufferedRequestBytesMax } = this.#limits
    return this.unreadBytes > unreadBytesMax / 2 || this.requestBytes > bufferedRequestBytesMax / 2
  }

  admitsReply(connection: ServerConnection, bytes: number): boolean {
    const { unreadBytesMax } = this.#limits
    const total = this.unreadBytes + bytes
    if (total <= unreadBytesMax) return true
    return connection.unreadBytes < unreadBytesMax * CONNECTION_SHARE && total <= unreadBytesMax * HARD_CAP_FACTOR
  }

  /** The last resort, for large replies of handlers that do not ask `admitsReply`. */
  mustDropReply(bytes: number): boolean {
    return bytes > SMALL_MESSAGE_BYTES && this.unreadBytes > this.#limits.unreadBytesMax * (HARD_CAP_FACTOR + 1)
  }

  admitsRequest(bytes: number): boolean {
    return bytes <= SMALL_MESSAGE_BYTES || this.requestBytes <= this.#limits.bufferedRequestBytesMax
  }
}
