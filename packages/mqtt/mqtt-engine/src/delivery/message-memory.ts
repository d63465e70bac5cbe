/**
 * Bounds the messages that wait in a broker's memory. If all clients together exceed the bound, the one that holds the most gives
 * memory back, so that slow clients cost a prompt one nothing. A message that is being written can be given back only by closing
 * the connection, so large messages stay in their queues while sockets hold most of the budget.
 */
import { readFileSync } from 'node:fs'
import { totalmem } from 'node:os'
import { getHeapStatistics } from 'node:v8'
import { assert, usableMemoryBytes } from '@base-kv/base'
import { bufferedBytes, LARGE_MESSAGE_BYTES } from '../packets/message-limits.ts'
import type { Packet } from '../packets/packet.ts'
import { newReservations } from '../call-limits.ts'

const MIB = 1024 * 1024
/** What may wait for one client when a QoS 0 message is added. */
export const UNSENT_BYTES_MAX = 32 * MIB
/** The same for a QoS 1 or 2 message that is not in a queue. */
export const BURST_BYTES_MAX = 160 * MIB
export const BURST_MESSAGES_MAX = 200_000

/** The messages take more memory than is counted for them, and so does garbage. */
const MEMORY_SHARE = 1 / 4
const HEAP_SHARE = 1 / 2
/** The part of the budget that is divided among the clients for their prefetch buffers. */
const PREFETCH_SHARE = 1 / 4
/** The rest, which sockets may hold before large messages stay in their queues. */
const SOCKET_SHARE = 1 - PREFETCH_SHARE
/** Less than that, so that sockets which outlast their drain timeout leave room for the others. */
const STALLED_SHARE = 1 / 2
/** Bounds the large reads and writes in flight, which are copied several times and delay the other calls to their node. */
const RESERVED_SHARE = 1 / 8
const RESERVED_BYTES_MAX = 16 * MIB
/** Clients give back this much more than necessary, so that the next message does not search them all again. */
const SHED_SHARE = 1 / 16
/** The subscribers of a message share its payload, so each further one costs only an object. */
const COPY_BYTES = 160

export interface MemoryHolder {
  /** As if it shared no payload that it has yet to write. */
  readonly heldBytes: number
  /** Lowers `heldBytes`, if necessary by closing the connection. */
  shed(): void
}

interface HeldPayload {
  copies: number
  readonly bytes: number
  /** The number of sockets that are writing it, if it is large. */
  writers: number
}

export class MessageMemory {
  /** The accounts that are not empty. */
  accounts = 0
  /** For calls that end whatever any client does. They must never wait for `deliveries`, which can wait for them. */
  readonly calls = newReservations(() => this.#reservedBytesMax)
  /** For reading a queued message and handing it to its socket. */
  readonly deliveries = newReservations(() =>
    Math.min(this.#reservedBytesMax, SOCKET_SHARE * this.#bytesMax - this.#writingBytes),
  )
  /** The open connections. */
  readonly #holders = new Set<MemoryHolder>()
  readonly #bytesMax: number
  readonly #payloads = new WeakMap<object, HeldPayload>()
  #bytes = 0
  #writingBytes = 0

  /** @param limitBytes the memory limit of the process */
  constructor(limitBytes = usableMemoryBytes({ readFileSync, totalmem })) {
    this.#bytesMax = Math.min(MEMORY_SHARE * limitBytes, HEAP_SHARE * getHeapStatistics().heap_size_limit)
  }

  addHolder(holder: MemoryHolder): void {
    this.#holders.add(holder)
  }

  /** Call it after closing the holder's accounts. */
  removeHolder(holder: MemoryHolder): void {
    this.#holders.delete(holder)
    const isEmpty = this.accounts === 0 && this.#bytes === 0 && this.#writingBytes === 0
    assert(isEmpty || this.#holders.size > 0, 'no message is counted once the last connection has closed')
  }

  /** What one client may prefetch. */
  get prefetchBytes(): number {
    return (PREFETCH_SHARE * this.#bytesMax) / (this.accounts + 1)
  }

  /** Call it after messages were added, when their holders can safely lose them. */
  enforce(): void {
    if (this.#bytes <= this.#bytesMax) return
    const isOver = (): boolean => this.#bytes > (1 - SHED_SHARE) * this.#bytesMax
    while (isOver()) {
      // Among equals the newest connection comes first, or devices that reconnect would keep ending each other's transfers.
      const ranked = [...this.#holders]
        .reverse()
        .filter((one) => one.heldBytes > 0)
        .sort((a, b) => b.heldBytes - a.heldBytes)
      if (ranked.length === 0) return
      for (const [at, one] of ranked.entries()) {
        if (!isOver() || (ranked[at - 1]?.heldBytes ?? 0) > one.heldBytes) break
        one.shed()
      }
    }
  }

  /** Whether a live message may be held for a client, instead of being read from its queue later. */
  admits(packet: Packet, bytes: number): boolean {
    if (bytes <= LARGE_MESSAGE_BYTES || this.#payloads.has(keyOf(packet))) return true
    return this.#bytes + bytes <= SOCKET_SHARE * this.#bytesMax
  }

  /** Whether a socket that makes no progress may keep this many bytes. */
  mayStall(bytes: number): boolean {
    return bytes <= LARGE_MESSAGE_BYTES || this.#writingBytes <= STALLED_SHARE * this.#bytesMax
  }

  /** The size of a payload, divided among the clients that hold it. */
  shareOf(payload: object): number {
    const held = this.#payloads.get(payload)
    return held ? held.bytes / held.copies : 0
  }

  /** @param bytes the size of the message, which counts if no copy of it is held yet */
  count(payload: object, copies: number, isWriting: boolean, bytes = 0): void {
    let held = this.#payloads.get(payload)
    if (!held) {
      this.#payloads.set(payload, (held = { copies: 0, bytes: bytes - COPY_BYTES, writers: 0 }))
      this.#bytes += held.bytes
    }
    held.copies += copies
    this.#bytes += copies * COPY_BYTES
    if (isWriting && held.bytes > LARGE_MESSAGE_BYTES) this.#countWriters(held, copies)
    if (held.copies > 0) return
    this.#payloads.delete(payload)
    this.#bytes -= held.bytes
  }

  get #reservedBytesMax(): number {
    return Math.min(RESERVED_BYTES_MAX, RESERVED_SHARE * this.#bytesMax)
  }

  #countWriters(held: HeldPayload, change: number): void {
    if (held.writers === 0) this.#writingBytes += held.bytes
    held.writers += change
    if (held.writers > 0) return
    this.#writingBytes -= held.bytes
    this.deliveries.grant()
  }
}

const keyOf = (packet: Packet): object => (typeof packet.payload === 'object' ? packet.payload : packet)

/** Messages that one client holds. */
export class MemoryAccount {
  /** As if it shared no payload. */
  bytes = 0
  readonly #budget: MessageMemory
  readonly #isWriting: boolean
  readonly #copies = new Map<object, number>()
  #isClosed = false

  /** @param isWriting whether the messages are those that a socket is writing */
  constructor(budget: MessageMemory, { isWriting = false } = {}) {
    this.#budget = budget
    this.#isWriting = isWriting
  }

  /** With each payload divided among the clients that hold it. It takes time in proportion to the number of messages. */
  get sharedBytes(): number {
    let bytes = 0
    for (const key of this.#copies.keys()) bytes += this.#budget.shareOf(key)
    return bytes
  }

  /** Does nothing after `close`. */
  add(packet: Packet): void {
    if (this.#isClosed) return
    const [key, bytes] = [keyOf(packet), bufferedBytes(packet)]
    if (this.#copies.size === 0) this.#budget.accounts++
    this.#copies.set(key, (this.#copies.get(key) ?? 0) + 1)
    this.#budget.count(key, 1, this.#isWriting, bytes)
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
    this.#budget.count(key, -1, this.#isWriting)
    this.bytes -= bufferedBytes(packet)
  }

  clear(): void {
    if (this.#copies.size > 0) this.#budget.accounts--
    for (const [key, copies] of this.#copies) this.#budget.count(key, -copies, this.#isWriting)
    this.#copies.clear()
    this.bytes = 0
  }

  close(): void {
    this.clear()
    this.#isClosed = true
  }
}
