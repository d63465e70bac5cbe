/** Bounds the request and response bodies that a node holds for HTTP clients, as its gRPC server does. */
import type { ServerResponse } from 'node:http'
import { KvError } from '@base-kv/base'

const BYTES_MAX = 128 * 1024 * 1024
/** Smaller bodies are bounded by the number of connections. */
export const SMALL_BYTES = 16 * 1024
/** A connection that holds part of the budget is closed after this time without traffic. */
const STALL_MS = 30_000

export class ByteBudget {
  readonly #bytesMax: number
  #bytes = 0

  constructor(bytesMax = BYTES_MAX) {
    this.#bytesMax = bytesMax
  }

  /**
   * Counts `bytes` until the response has ended.
   * @param isRequired true if refusing is no longer possible
   */
  reserve(bytes: number, response: ServerResponse, isRequired = false): KvError | undefined {
    return this.open(response)(bytes, isRequired)
  }

  /**
   * Like `reserve`, for a body that grows.
   * @returns a function that takes its size so far
   */
  open(response: ServerResponse): (bytes: number, isRequired?: boolean) => KvError | undefined {
    let held = 0
    return (bytes, isRequired = false) => {
      if (bytes <= SMALL_BYTES || response.destroyed) return undefined
      if (!isRequired && this.#bytes - held + bytes > this.#bytesMax)
        return new KvError('TryLater', 'this node holds too many large requests and responses', {
          hint: 'reduce concurrency',
        })
      if (held === 0) response.setTimeout(STALL_MS).once('close', () => (this.#bytes -= held))
      this.#bytes += bytes - held
      held = bytes
      return undefined
    }
  }
}
