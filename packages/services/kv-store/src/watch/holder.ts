/**
 * The watches of one span on one node. To the leaders they are a single holder of the feed: its polls and reports show
 * that it is connected, and how far its slowest watch has read.
 */
import type { Clock } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import { type Mark, type Span, spanId, toBoundary } from '../spans.ts'
import type { RangeCalls } from './range-calls.ts'

export interface HoldersDeps {
  readonly ranges: RangeCalls
  readonly clock: Clock
}

/** The watches that poll one range and keep up. */
interface Readers {
  /** Their number at each counter. */
  readonly counts: Map<number, number>
  /** The lowest counter as last sent to the leader. */
  reported: number
}

export class Holders {
  readonly #deps: HoldersDeps
  readonly #bySpan = new Map<string, Holder>()
  #created = 0

  constructor(deps: HoldersDeps) {
    this.#deps = deps
  }

  /** Adds a watch, which must call `leave` once. */
  join(watched: Span): Holder {
    const { ranges, clock } = this.#deps
    const name = spanId(watched)
    // The clock reading distinguishes nodes and their restarts.
    const holder =
      this.#bySpan.get(name) ??
      new Holder(`${clock.monotonicMs()}/${++this.#created}`, watched, ranges, () => this.#bySpan.delete(name))
    this.#bySpan.set(name, holder)
    holder.watches++
    return holder
  }
}

export class Holder {
  readonly id: string
  watches = 0
  readonly #watched: Span
  readonly #ranges: RangeCalls
  readonly #onEmpty: () => void
  readonly #readers = new Map<string, Readers>()

  constructor(id: string, watched: Span, ranges: RangeCalls, onEmpty: () => void) {
    this.id = id
    this.#watched = watched
    this.#ranges = ranges
    this.#onEmpty = onEmpty
  }

  /** Records how far one watch has read in one range. null: it does not ask writers to wait for it. */
  move(from: Mark | null, to: Mark | null): void {
    if (to) this.#count(to, 1)
    if (from) this.#count(from, -1)
  }

  /** Polls the range of `key` for the watch that reads `span`. */
  poll(key: string, span: Span, request: v1.WatchPoll.$Properties): Promise<v1.WatchPolled> {
    const before = this.#readers.get(spanId(span))?.reported
    const own = this.#describe(span)
    return this.#ranges.poll(key, { ...request, ...own }, () => {
      if (own.slowest && own.slowest !== before) this.report(span)
    })
  }

  /** Reports the same progress to the leader as a poll would. */
  report(span: Span): void {
    this.#ranges.report(span, this.#describe(span))
  }

  /** Reports only if the slowest watch of `span` has changed. */
  reportChange(span: Span): void {
    const readers = this.#readers.get(spanId(span))
    if (!readers || slowestOf(readers) !== readers.reported) this.report(span)
  }

  /**
   * @param spans those that the watch was polling
   * @param willResume the client is expected to reconnect, so the leaders are left to time the holder out
   */
  leave(spans: readonly Span[], willResume: boolean): void {
    if (--this.watches === 0) this.#onEmpty()
    if (willResume) return
    if (this.watches > 0) for (const span of spans) this.reportChange(span)
    else this.#ranges.report(this.#watched, { watched: toBoundary(this.#watched), holder: this.id, released: true })
  }

  #describe(span: Span): v1.WatchPoll.$Properties {
    const readers = this.#readers.get(spanId(span))
    if (readers) readers.reported = slowestOf(readers)
    return { watched: toBoundary(this.#watched), holder: this.id, slowest: readers?.reported ?? 0 }
  }

  #count(mark: Mark, change: number): void {
    const name = spanId(mark)
    const readers = this.#readers.get(name) ?? { counts: new Map<number, number>(), reported: 0 }
    const count = (readers.counts.get(mark.counter) ?? 0) + change
    if (count > 0) readers.counts.set(mark.counter, count)
    else readers.counts.delete(mark.counter)
    if (readers.counts.size > 0) this.#readers.set(name, readers)
    else this.#readers.delete(name)
  }
}

const slowestOf = ({ counts }: Readers): number => Math.min(...counts.keys())
