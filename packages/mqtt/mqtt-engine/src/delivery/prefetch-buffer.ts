/**
 * Holds the next messages of a session's queue. Live messages fill it while their sequence numbers have no gap, and reads of the
 * queue fill it otherwise. Everything in it is in the queue too, so it can be emptied at any time.
 */
import { SlidingList } from '@base-kv/base'
import { withReservation } from '../call-limits.ts'
import type { Link } from '../host.ts'
import { MemoryAccount, type MessageMemory } from './message-memory.ts'
import { PACKET_BYTES } from '../packets/message-limits.ts'
import { retryWhileOpen } from '../retry.ts'
import type { Fetched, StoredQueue } from './stored-queue.ts'

const MESSAGES_MAX = 512
const BYTES_MAX = 2 * 1024 * 1024
/** A read covers what the client takes in this time at its recent pace, so that slow clients hold little. */
const READ_FOR_MS = 1_000
const READ_MESSAGES_MIN = 32

export interface PrefetchBufferDeps {
  readonly link: Link
  readonly queue: StoredQueue
  readonly memory: MessageMemory
  /** A read has ended. */
  pageRead(): void
  /** Resolves when the socket has been given as much of the page as it has room for. It does not wait for the client. */
  handedOver(): Promise<void>
}

export class PrefetchBuffer {
  readonly held: MemoryAccount
  /** The queue is known to have had the sequence numbers below this one. */
  end: number
  /** The read in flight. It never rejects. */
  reading: Promise<void> | null = null
  readonly #deps: PrefetchBufferDeps
  /** All unsent messages below `#readEnd`, in order. */
  readonly #ready = new SlidingList<Fetched>()
  /** The live messages above `#readEnd`, by their sequence numbers. */
  readonly #early = new Map<number, Fetched>()
  #readEnd: number
  #mayHaveGrown = false
  /** A read of a large message waits for its reservation. */
  #awaitsMemory = false
  /** The average size of the messages of the last page. */
  #messageBytes = PACKET_BYTES
  #lastRead: { readonly atMs: number; readonly next: number } | null = null

  constructor({ start, end }: { readonly start: number; readonly end: number }, deps: PrefetchBufferDeps) {
    this.#deps = deps
    this.held = new MemoryAccount(deps.memory)
    this.#readEnd = start
    this.end = end
  }

  get first(): Fetched | undefined {
    return this.#ready.at(0)
  }

  /** The sequence number from which the messages are unsent. */
  get next(): number {
    return this.first?.sequence ?? this.#readEnd
  }

  /** Whether the queue may have unsent messages. */
  get isBehind(): boolean {
    return this.#mayHaveGrown || this.reading !== null || this.next < this.end
  }

  firstOnes(count: number): readonly Fetched[] {
    return this.#ready.slice(0, Math.min(count, this.#ready.length))
  }

  /** The queue may have grown beyond `end`. */
  wake(): void {
    this.#mayHaveGrown = true
  }

  /**
   * Takes a live message, if it will be sent soon.
   * @param room the number of messages that the client can be sent now
   */
  offer(one: Fetched, room: number): void {
    this.end = Math.max(this.end, one.sequence + 1)
    const distance = one.sequence - this.next
    if (one.sequence < this.#readEnd || this.#early.has(one.sequence) || !this.#fits(one, distance, room)) return
    if (!this.#deps.memory.admits(one.stored, one.bytes)) return
    this.held.add(one.stored)
    this.#early.set(one.sequence, one)
    this.#skipTo(this.#readEnd)
  }

  /** Removes the messages below a sequence number. */
  removeBefore(sequence: number): void {
    for (let one; (one = this.first) && one.sequence < sequence; this.#ready.shift()) this.held.remove(one.stored)
    this.#skipTo(sequence)
  }

  clear(): void {
    this.#readEnd = this.next
    this.#ready.clear()
    this.#early.clear()
    this.held.clear()
  }

  /**
   * Starts to read a page, if the client needs one now or half of the space is free.
   * @param room as for `offer`
   */
  fill(room: number): void {
    if (this.reading || this.#awaitsMemory || !(this.#mayHaveGrown || this.#readEnd < this.end)) return
    const { link, queue, memory } = this.#deps
    const capacity = Math.floor(Math.min(MESSAGES_MAX, this.#bytesMax / this.#messageBytes, this.#paceMessages))
    const { length } = this.#ready
    const limit = length === 0 ? Math.max(room, capacity) : 2 * length <= capacity ? capacity - length : 0
    if (limit === 0 || (queue.largeBytes > 0 && !this.#fits({ bytes: queue.largeBytes }, length, room))) return
    this.#awaitsMemory = true
    const bytes = queue.largeBytes
    void withReservation(memory.deliveries, bytes, async () => {
      this.#awaitsMemory = false
      if (link.client.closed) return
      await (this.reading = this.#read(limit, room).catch((thrown: unknown) => link.fail(thrown)))
      if (bytes > 0) await this.#deps.handedOver()
    })
  }

  get #paceMessages(): number {
    if (!this.#lastRead) return Infinity
    const { atMs, next } = this.#lastRead
    return READ_MESSAGES_MIN + ((this.next - next) * READ_FOR_MS) / (1 + performance.now() - atMs)
  }

  get #bytesMax(): number {
    return Math.min(BYTES_MAX, this.#deps.memory.prefetchBytes)
  }

  /** @param distance the number of messages that will be sent before it */
  #fits({ bytes }: Pick<Fetched, 'bytes'>, distance: number, room: number): boolean {
    return distance < room || (distance < MESSAGES_MAX && this.held.bytes + bytes <= this.#bytesMax)
  }

  async #read(limit: number, room: number): Promise<void> {
    const { link, queue } = this.#deps
    const [from, endBefore] = [this.#readEnd, this.end]
    this.#mayHaveGrown = false
    this.#lastRead = { atMs: performance.now(), next: this.next }
    const { messages, end, isCut } = await retryWhileOpen(link.client, () => queue.read(from, limit))
    this.reading = null
    if (link.client.closed) return
    // After a recovery from quorum loss, sequence numbers can be used again. The next connection starts from the stored ones.
    if (end < endBefore) throw new Error(`the queue of client ${link.client.id} has lost messages`)
    this.end = Math.max(this.end, end)
    if (messages.length > 0) this.#messageBytes = messages.reduce((sum, one) => sum + one.bytes, 0) / messages.length
    // After `clear`, the page may no longer follow what is here.
    if (this.#readEnd >= from && (messages.length > 0 || !isCut)) this.#addPage(messages, room, end)
    this.#deps.pageRead()
  }

  #addPage(messages: readonly Fetched[], room: number, end: number): void {
    if (messages.length === 0) return this.#skipTo(end)
    for (const one of messages) {
      if (one.sequence < this.#readEnd) continue
      // A page that adds nothing would be read again at once.
      if (one !== messages[0] && !this.#fits(one, this.#ready.length, room)) return
      this.#ready.push(one)
      this.held.add(one.stored)
      this.#skipTo(one.sequence + 1)
    }
  }

  /** Notes that no further message is below `sequence`, and appends the live messages that then follow without a gap. */
  #skipTo(sequence: number): void {
    if (sequence > this.#readEnd) {
      for (const [passed, { stored }] of this.#early)
        if (passed < sequence && this.#early.delete(passed)) this.held.remove(stored)
      this.#readEnd = sequence
    }
    for (let one; (one = this.#early.get(this.#readEnd)); this.#early.delete(this.#readEnd++)) this.#ready.push(one)
  }
}
