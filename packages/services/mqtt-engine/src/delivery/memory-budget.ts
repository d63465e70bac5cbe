/**
 * Bounds the messages that wait in a broker's memory. Each client has an allowance that no other can take. For a burst at
 * QoS 1 or 2 it may borrow from a pool, but no more than it leaves there, so that a slow client cannot empty the pool.
 */

/** The allowance of a clean session, and every client's limit at QoS 0. Queues and retained messages have windows instead. */
export const UNSENT_BYTES_MAX = 32 * 1024 * 1024
/** The allowance of a persistent session, which also has its queue. */
const PERSISTENT_BYTES_MAX = UNSENT_BYTES_MAX / 2
export const POOL_BYTES = 256 * 1024 * 1024
/** A small message takes much more memory than its size. */
const UNSENT_MESSAGES_MAX = 200_000

/** Shared by the clients of one broker. */
export interface MemoryPool {
  freeBytes: number
}

/** Belongs to one connection. */
export class MemoryBudget {
  readonly #pool: MemoryPool
  readonly #allowanceBytes: number
  #borrowedBytes = 0

  constructor({ isPersistent }: { readonly isPersistent: boolean }, pool: MemoryPool) {
    this.#allowanceBytes = isPersistent ? PERSISTENT_BYTES_MAX : UNSENT_BYTES_MAX
    this.#pool = pool
  }

  /** @param bytes the size of all that waits for the client now */
  use(bytes: number): void {
    const borrowedBytes = Math.max(0, bytes - this.#allowanceBytes)
    this.#pool.freeBytes += this.#borrowedBytes - borrowedBytes
    this.#borrowedBytes = borrowedBytes
  }

  /** @param messages the number that wait for the client now */
  hasRoom(messages: number): boolean {
    return this.#borrowedBytes === 0 || (this.#borrowedBytes < this.#pool.freeBytes && messages < UNSENT_MESSAGES_MAX)
  }
}
