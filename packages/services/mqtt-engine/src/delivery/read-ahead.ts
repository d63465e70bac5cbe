/**
 * Prefetches the next messages of a session's queue. Reading them does not change the queue. It saves writes at QoS 1, and
 * keeps the messages of a burst that a queue with `dropOldest` drops before they are sent.
 */
import { SlidingList } from '@base-kv/base/internal'
import type { ExchangeRecord } from './exchange-record.ts'
import type { Link } from '../host.ts'
import { retryWhileOpen } from '../retry.ts'
import type { AttachedQueue } from '../sessions/session-life.ts'
import type { Fetched, StoredQueue } from './stored-queue.ts'

/** No further page is read while either is reached. */
const PREFETCHED_MESSAGES = 500
const PREFETCHED_BYTES = 2 * 1024 * 1024
/** The record covers this many messages beyond a page, so that small pages do not cost a write each. */
const RECORDED_BEYOND = 1_000
/** With `dropOldest`, memory holds this multiple of the queue's capacity, which bounds how far a slow client lags. */
const KEPT_QUEUES = 10
/** With `dropOldest`, reads must keep up with all publishers, although a page holds few large messages. */
const CONCURRENT_PAGES = 16

export interface ReadAheadDeps {
  readonly link: Link
  readonly queue: StoredQueue
  readonly record: ExchangeRecord
  readonly attached: AttachedQueue
  /** Whether the client's memory budget has room, and fewer than this many messages wait in it. */
  hasMemory(messagesMax: number): boolean
  /** A read has ended. */
  pageRead(): void
}

/**
 * Whether a message may be sent before the store knows of it. If the broker then fails, a QoS 1 message is simply sent
 * again. A QoS 2 message could reach a second member of its group, and one with an expiry might not be resent.
 */
export const needsNoWrite = ({ stored }: Pick<Fetched, 'stored'>): boolean => stored.qos === 1 && !stored.messageExpiry

export class ReadAhead {
  readonly #deps: ReadAheadDeps
  readonly #prefetched = new SlidingList<Fetched>()
  #bytes = 0
  /** The sequence number after the last message that was read or delivered. */
  #next: number
  /** The estimated end of the queue when a read last found nothing. */
  #emptyAtEnd = -1
  /** The estimated number of messages in a full page. */
  #pageLength = Infinity
  #isReading = false
  /** None of the latest messages needed a write, so the next ones probably need none. */
  #isUseful = false

  constructor(deps: ReadAheadDeps) {
    this.#deps = deps
    this.#next = deps.attached.start
  }

  get count(): number {
    return this.#prefetched.length
  }

  get bytes(): number {
    return this.#bytes
  }

  /** The next message of the queue, if it is prefetched and can be sent without a write. */
  get first(): Fetched | undefined {
    const first = this.#prefetched.at(0)
    return first?.origin && needsNoWrite(first) ? first : undefined
  }

  /** Whether the next message of the queue is being read. */
  get isAwaited(): boolean {
    return this.#isReading && this.#prefetched.length === 0
  }

  get isIdle(): boolean {
    return !this.#isReading && this.#prefetched.length === 0
  }

  removeFirst(): void {
    this.#bytes -= this.#prefetched.shift()?.bytes ?? 0
  }

  /**
   * Removes the prefetched messages that the queue has dropped.
   * @param start the first sequence number that a write has found in the queue
   * @returns those that no connection has sent
   */
  takeDropped(start: number): Fetched[] {
    if (!this.#deps.attached.dropsOldest) return []
    const dropped: Fetched[] = []
    for (let one; (one = this.#prefetched.at(0)) && one.sequence < start; this.removeFirst())
      if (!one.isResent) dropped.push(one)
    return dropped
  }

  /**
   * Notes the messages that a write has returned.
   * @param next the sequence number after them
   */
  delivered(messages: readonly Fetched[], next: number): void {
    while ((this.#prefetched.at(0)?.sequence ?? next) < next) this.removeFirst()
    this.#next = Math.max(this.#next, next)
    if (messages.length > 0) this.#isUseful = messages.every(needsNoWrite)
  }

  /**
   * Reads a page if one write could not deliver the rest.
   * @param end the estimated end of the queue
   */
  fill(end: number, window: number): void {
    const { length } = this.#prefetched
    if (!this.#isUseful || this.#isReading || length >= PREFETCHED_MESSAGES || this.#bytes >= PREFETCHED_BYTES) return
    if (end - this.#next > window) this.#read(end).catch(this.#fail)
  }

  /**
   * Reads a page if a backlog has formed in a queue that drops its oldest messages.
   * @param end the estimated end of the queue
   */
  keepBacklog(end: number): void {
    const { link, attached, hasMemory } = this.#deps
    if (this.#isReading || end === this.#emptyAtEnd) return
    const unread = end - this.#next
    const hasBacklog = unread + this.count > Math.min(link.receiveMax, attached.capacity / 4)
    if (unread > 0 && hasBacklog && hasMemory(KEPT_QUEUES * attached.capacity)) this.#read(end).catch(this.#fail)
  }

  readonly #fail = (thrown: unknown): void => this.#deps.link.fail(thrown)

  /** Reads the next messages. Concurrent pages start at estimated positions, so those after a gap are discarded. */
  async #peek(end: number): Promise<Fetched[]> {
    const { queue, attached } = this.#deps
    let next = this.#next
    if (!attached.dropsOldest) return queue.peek(next)
    const starts = [next]
    for (let at = next + this.#pageLength; at < end && starts.length < CONCURRENT_PAGES; at += this.#pageLength)
      starts.push(at)
    const pages = await Promise.all(starts.map(async (start) => ({ start, page: await queue.peek(start) })))
    const messages: Fetched[] = []
    for (const { start, page } of pages) {
      if (start > next) break
      messages.push(...page.filter(({ sequence }) => sequence >= next))
      next = (messages.at(-1)?.sequence ?? next - 1) + 1
      if (page.length > this.#pageLength || (page.length > 0 && next < end)) this.#pageLength = page.length
    }
    return messages
  }

  async #read(end: number): Promise<void> {
    const { link, record } = this.#deps
    this.#isReading = true
    const [page] = await Promise.all([
      retryWhileOpen(link.client, () => this.#peek(end)),
      // The first page would otherwise wait for this write after it has been read.
      this.#isUseful && this.#next >= record.unmarkedEnd && record.saveUnmarkedEnd(this.#next + RECORDED_BEYOND),
    ])
    if (link.client.closed) return
    if (page.length === 0) this.#emptyAtEnd = end
    const last = page.findLast(needsNoWrite)?.sequence ?? -1
    // If this broker dies, the next one must know which messages need the DUP flag [MQTT-3.3.1-1].
    if (last >= record.unmarkedEnd) await record.saveUnmarkedEnd(last + RECORDED_BEYOND)
    this.#isReading = false
    this.#isUseful = page.length > 0 && page.every(needsNoWrite)
    for (const one of page) {
      // A write may have delivered it meanwhile.
      if (one.sequence < this.#next) continue
      this.#prefetched.push(one)
      this.#bytes += one.bytes
      this.#next = one.sequence + 1
    }
    this.#deps.pageRead()
  }
}
