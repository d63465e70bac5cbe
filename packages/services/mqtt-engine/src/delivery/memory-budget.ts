/**
 * Bounds the messages that wait in a broker's memory. If all clients together exceed the bound, the one that holds the most gives
 * memory back, so that slow clients cost a prompt one nothing.
 */
import { totalmem } from 'node:os'
import { getHeapStatistics } from 'node:v8'
import { bufferedBytes } from '../packets/message-limits.ts'
import type { Packet } from '../packets/packet.ts'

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
/** Clients give back this much more than necessary, so that the next message does not search them all again. */
const SHED_SHARE = 1 / 16
/** The subscribers of a message share its payload, so each further one costs only an object. */
const COPY_BYTES = 160

export interface MemoryHolder {
  /** As if it shared no payload. */
  readonly heldBytes: number
  /** Lowers `heldBytes`, if necessary by closing the connection. */
  shed(): void
}

export class MemoryBudget {
  /** The open connections. */
  readonly holders = new Set<MemoryHolder>()
  /** The accounts that are not empty. */
  accounts = 0
  readonly #bytesMax: number
  readonly #payloads = new WeakMap<object, { copies: number; readonly bytes: number }>()
  #bytes = 0

  /** @param limitBytes the memory limit of the process */
  constructor(limitBytes = Math.min(totalmem(), process.constrainedMemory() || Infinity)) {
    this.#bytesMax = Math.min(MEMORY_SHARE * limitBytes, HEAP_SHARE * getHeapStatistics().heap_size_limit)
  }

  /** What one client may read ahead. */
  get readAheadBytes(): number {
    return (READ_AHEAD_SHARE * this.#bytesMax) / (this.accounts + 1)
  }

  /** Call it after messages were added, when their holders can safely lose them. */
  enforce(): void {
    if (this.#bytes <= this.#bytesMax) return
    const isOver = (): boolean => this.#bytes > (1 - SHED_SHARE) * this.#bytesMax
    while (isOver()) {
      const ranked = [...this.holders].filter((one) => one.heldBytes > 0).sort((a, b) => b.heldBytes - a.heldBytes)
      if (ranked.length === 0) return
      for (const [at, one] of ranked.entries()) {
        if (!isOver() || (ranked[at - 1]?.heldBytes ?? 0) > one.heldBytes) break
        one.shed()
      }
    }
  }

  /** @param bytes the size of the message, which counts if no copy of it is held yet */
  count(payload: object, copies: number, bytes = 0): void {
    const known = this.#payloads.get(payload) ?? { copies: 0, bytes: bytes - COPY_BYTES }
    if (known.copies === 0) {
      this.#payloads.set(payload, known)
      this.#bytes += known.bytes
    }
    known.copies += copies
    this.#bytes += copies * COPY_BYTES - (known.copies === 0 ? known.bytes : 0)
  }
}

const keyOf = (packet: Packet): object => (typeof packet.payload === 'object' ? packet.payload : packet)

/** Messages that one client holds. */
export class MemoryAccount {
  /** As if it shared no payload. */
  bytes = 0
  readonly #budget: MemoryBudget
  readonly #copies = new Map<object, number>()

  constructor(budget: MemoryBudget) {
    this.#budget = budget
  }

  add(packet: Packet): void {
    const [key, bytes] = [keyOf(packet), bufferedBytes(packet)]
    if (this.#copies.size === 0) this.#budget.accounts++
    this.#copies.set(key, (this.#copies.get(key) ?? 0) + 1)
    this.#budget.count(key, 1, bytes)
    this.bytes += bytes
  }

  /** Does nothing after `clear`. */
  remove(packet: Packet): void {
    const key = keyOf(packet)
    const copies = this.#copies.get(key)
    if (copies === undefined) return
    if (copies > 1) this.#copies.set(key, copies - 1)
    else this.#copies.delete(key)
    if (this.#copies.size === 0) this.#budget.accounts--
    this.#budget.count(key, -1)
    this.bytes -= bufferedBytes(packet)
  }

  clear(): void {
    if (this.#copies.size > 0) this.#budget.accounts--
    for (const [key, copies] of this.#copies) this.#budget.count(key, -copies)
    this.#copies.clear()
    this.bytes = 0
  }
}
