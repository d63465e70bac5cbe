/**
 * Bounds the messages that wait in a broker's memory. If all clients together exceed the bound, the one that holds the most gives
 * memory back, so that slow clients cost a prompt one nothing.
 */
import { totalmem } from 'node:os'
import { getHeapStatistics } from 'node:v8'

const MIB = 1024 * 1024
/** What may wait for one client when a QoS 0 message is added. */
export const UNSENT_BYTES_MAX = 32 * MIB
/** The same for a QoS 1 or 2 message that is not in a queue. */
export const BURST_BYTES_MAX = 160 * MIB
export const BURST_MESSAGES_MAX = 200_000

/** The messages take more memory than is counted for them, and so does garbage. */
const MEMORY_SHARE = 1 / 4
const HEAP_SHARE = 1 / 2
/** The part of the budget that is divided among the clients for reading ahead in their queues. */
const READ_AHEAD_SHARE = 1 / 4

export interface MemoryHolder {
  readonly heldBytes: number
  /** Lowers `heldBytes`, if necessary by closing the connection. */
  shed(): void
}

export class MemoryBudget {
  readonly #bytesMax: number
  /** The last known `heldBytes` of the clients that hold any. */
  readonly #held = new Map<MemoryHolder, number>()
  #bytes = 0

  /** @param limitBytes the memory limit of the process */
  constructor(limitBytes = Math.min(totalmem(), process.constrainedMemory() || Infinity)) {
    this.#bytesMax = Math.min(MEMORY_SHARE * limitBytes, HEAP_SHARE * getHeapStatistics().heap_size_limit)
  }

  /** What one client may read ahead. */
  get readAheadBytes(): number {
    return (READ_AHEAD_SHARE * this.#bytesMax) / (this.#held.size + 1)
  }

  /** Call it when `heldBytes` has risen, and when the connection has closed. */
  update(holder: MemoryHolder): void {
    this.#refresh(holder)
    while (this.#bytes > this.#bytesMax) {
      let [largest, bytes] = [holder, 0]
      for (const entry of this.#held) if (entry[1] > bytes) [largest, bytes] = entry
      if (largest.heldBytes >= bytes) largest.shed()
      this.#refresh(largest)
    }
  }

  #refresh(holder: MemoryHolder): void {
    const bytes = holder.heldBytes
    this.#bytes += bytes - (this.#held.get(holder) ?? 0)
    if (bytes > 0) this.#held.set(holder, bytes)
    else this.#held.delete(holder)
  }
}
