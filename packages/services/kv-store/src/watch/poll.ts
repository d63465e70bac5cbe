/** A leader's answer to a watch poll. Events, counter, boundary and read view are all taken in one synchronous step. */
import { KvError, limits } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { RangeReader } from '@base-kv/range'
import { outside } from '../kv-commands.ts'
import {
  clip,
  holds,
  type Mark,
  markToWire,
  setMark,
  type Span,
  successor,
  toBoundary,
  toKey,
  toMark,
  toSpan,
} from '../spans.ts'
import { FIRST_META } from '../state/entry.ts'
import type { KvState } from '../state/kv-state.ts'
import type { Answer } from '../waiters.ts'
import { UNSCANNED } from './cursor.ts'
import { eventBytes, eventToWire, type HistoryPart } from './history.ts'

export interface PolledRange {
  readonly state: KvState
  readonly reader: RangeReader
  readonly span: Span
}

export interface PollResult {
  readonly parts: readonly HistoryPart[]
  readonly complete: boolean
  /** The span to scan for initial keys. */
  readonly scan?: Span
}

export const hasEvents = ({ parts }: PollResult): boolean => parts.some(({ events }) => events.length > 0)

const historyLost = (why: string) => new KvError('HistoryLost', `the watch cannot continue without a gap: ${why}`)

export class Poll {
  /** The polled keys inside this range. */
  readonly span: Span
  /** A poll that extends into another range returns immediately, so that the caller can poll that range too. */
  readonly mayWait: boolean
  readonly #range: PolledRange
  readonly #epoch: string
  readonly #watched: Span
  readonly #marks: readonly Mark[]
  /** Absent while the watcher is catching up, which is not load. */
  readonly #query: RangeReader | undefined

  /** @throws KvError BadVersion, HistoryLost */
  constructor(request: v1.WatchPoll, range: PolledRange, epoch: string, query?: RangeReader) {
    const marks = request.marks.map(toMark)
    const start = marks[0]?.start
    if (start === undefined || !holds(range.span, start)) throw outside()
    if (request.epoch && request.epoch !== epoch)
      throw historyLost('its cursor is from another cluster, or from before a restore')
    this.#range = range
    this.#epoch = epoch
    this.#query = request.wait ? query : undefined
    this.#watched = toSpan(request.watched)
    this.#marks = clip(marks, range.span)
    this.span = { start, end: this.#marks.at(-1)?.end ?? start }
    this.mayWait = request.wait && !request.immediate && this.span.end === marks.at(-1)?.end
  }

  /**
   * @param quietUntil a counter up to which the span is known to have no undelivered events
   * @throws KvError HistoryLost, Corrupt
   */
  read(quietUntil = 0): PollResult {
    return this.#readPage(this.#marks, quietUntil)
  }

  /** Like `read`, but continues with further pages while they fit in `bytesMax`. */
  readPages(bytesMax: number): PollResult {
    const parts: HistoryPart[] = []
    let bytes = 0
    for (let marks = this.#marks; bytes < bytesMax;) {
      const page = this.#readPage(marks, 0)
      for (const { events } of page.parts) for (const event of events) bytes += eventBytes(event)
      if (parts.length > 0 && bytes > bytesMax) break
      parts.push(...page.parts)
      if (page.complete || page.scan) return { ...page, parts }
      marks = page.parts.reduce((all, { mark }) => setMark(all, mark), marks)
    }
    return { parts, complete: false }
  }

  /**
   * The answer to a fence.
   * @throws KvError HistoryLost, Corrupt
   */
  undelivered(): Uint8Array {
    this.#checkHistory(this.#marks)
    const undelivered = this.#marks.flatMap((mark) => {
      const counter = this.#range.state.history.lastPosition(mark)
      return counter > mark.counter ? markToWire({ ...mark, counter }) : []
    })
    return v1.WatchPolled.encode({ undelivered, boundary: toBoundary(this.#range.span), complete: true }).finish()
  }

  #checkHistory(marks: readonly Mark[]): void {
    const { counter, feeds } = this.#range.state
    for (const mark of marks) {
      if (mark.counter > counter) throw historyLost('its cursor is ahead of the range')
      const from = mark.counter === UNSCANNED ? { ...mark, counter } : mark
      if (!feeds.isCompleteAfter(this.#watched, from))
        throw historyLost('the changes after its cursor are no longer recorded')
    }
  }

  #readPage(marks: readonly Mark[], quietUntil: number): PollResult {
    this.#checkHistory(marks)
    const { counter, history } = this.#range.state
    const parts: HistoryPart[] = []
    let room: number = limits.scanPageBytes
    // The oldest first, so that busy keys cannot starve the others.
    for (const mark of marks.filter((one) => one.counter !== UNSCANNED).sort((a, b) => a.counter - b.counter)) {
      for (let { start } = mark; start < mark.end;) {
        const part = history.read({ start, end: mark.end, counter: Math.max(mark.counter, quietUntil) }, counter, room)
        parts.push(part)
        for (const event of part.events) room -= eventBytes(event)
        if (room <= 0 || part.mark.counter < counter) return { parts, complete: false }
        start = part.mark.end
      }
    }
    const scan = marks.find((mark) => mark.counter === UNSCANNED)
    return scan ? { parts, complete: false, scan } : { parts, complete: true }
  }

  /** Whether initial keys are requested. */
  get scans(): boolean {
    return this.#marks.some(({ counter }) => counter === UNSCANNED)
  }

  /** The lowest counter of the polled keys. */
  get from(): number {
    return this.#marks.reduce((min, { counter }) => Math.min(min, counter), Infinity)
  }

  /** Call in the same step as `read`. */
  answer({ parts, complete, scan }: PollResult): Answer {
    const encode = (all: readonly HistoryPart[]) =>
      v1.WatchPolled.encode({
        parts: all.map(({ mark, events }) => ({ mark: markToWire(mark), events: events.map(eventToWire) })),
        boundary: toBoundary(this.#range.span),
        epoch: this.#epoch,
        complete,
      }).finish()
    if (scan) return this.#scan(scan).then((part) => encode([...parts, part]))
    const reply = encode(parts)
    if (parts.some(({ events }) => events.length > 0)) this.#query?.notified?.(toBoundary(this.span), reply.length)
    return reply
  }

  async #scan(span: Span): Promise<HistoryPart> {
    const { counter } = this.#range.state
    await using view = this.#range.reader.readView()
    await using iterator = view.scan('user', toBoundary(span))
    const events = (await iterator.next()).map(([key, value, { revision } = FIRST_META]) => ({
      key: toKey(key),
      value,
      revision,
      expired: false,
      position: UNSCANNED,
    }))
    const last = events.at(-1)
    return { mark: { start: span.start, end: last ? successor(last.key) : span.end, counter }, events }
  }
}
