/** Bounds the memory that clients can tie up in a server, across all connections. */
import type { ServerConnection } from './listener.ts'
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
  readonly #limits: RpcServerLimits
  readonly #waiting = new Set<() => void>()
  #decompressions = 0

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

  /**
   * Runs `read` when a decompression slot is free: a small compressed request can inflate a thousandfold.
   * @returns releases the slot, or leaves the queue
   */
  whenDecompressionAllowed(read: () => void): () => void {
    let lease: NodeJS.Timeout | undefined
    const start = (): void => {
      this.#waiting.delete(start)
      this.#decompressions++
      lease = setTimeout(release, DECOMPRESSION_LEASE_MS)
      read()
    }
    const release = (): void => {
      this.#waiting.delete(start)
      if (lease === undefined) return
      clearTimeout(lease)
      lease = undefined
      this.#decompressions--
      const [next] = this.#waiting
      next?.()
    }
    if (this.#decompressions < DECOMPRESSIONS_MAX) start()
    else this.#waiting.add(start)
    return release
  }
}
