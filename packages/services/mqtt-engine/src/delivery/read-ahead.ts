/** Prefetches the next messages of a session's queue. Reading them does not change the queue. */
import { SlidingList } from '@base-kv/base/internal'
import type { ExchangeRecord } from './exchange-record.ts'
import type { Link } from '../host.ts'
import { retryWhileOpen } from '../retry.ts'
import type { Fetched, StoredQueue } from './stored-queue.ts'

/** No further page is read while either is reached. */
const PREFETCHED_MESSAGES = 500
const PREFETCHED_BYTES = 2 * 1024 * 1024
/** The record covers this many messages beyond a page, so that small pages do not cost a write each. */
const RECORDED_BEYOND = 1_000

export interface ReadAheadDeps {
  readonly link: Link
  readonly queue: StoredQueue
  readonly record: ExchangeRecord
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
  #next = 0
  #isReading = false
  /** None of the latest messages needed a write, so the next ones probably need none. */
  #isUseful = false

  constructor(deps: ReadAheadDeps) {
    this.#deps = deps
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
    if (end - this.#next > window) this.#read().catch((thrown: unknown) => this.#deps.link.fail(thrown))
  }

  async #read(): Promise<void> {
    const { link, queue, record } = this.#deps
    this.#isReading = true
    const [page] = await Promise.all([
      retryWhileOpen(link.client, () => queue.peek(this.#next)),
      // The first page would otherwise wait for this write after it has been read.
      this.#next >= record.unmarkedEnd && record.saveUnmarkedEnd(this.#next + RECORDED_BEYOND),
    ])
    if (link.client.closed) return
    const last = page.at(-1)?.sequence ?? -1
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
