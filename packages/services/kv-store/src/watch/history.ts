/**
 * A range's recent changes to watched keys, in pages. A page counts only for its span: a split copies pages to both
 * halves and clips their spans, so a later merge does not duplicate events.
 *
 * Invariant: the pages whose span holds a given key are listed in order of position.
 */
import { v1 } from '@base-kv/protocol'
import type { ServiceRecords } from '@base-kv/range'
import { keyBytes } from '@base-kv/storage'
import { EMPTY } from '../kv-commands.ts'
import {
  byKey,
  clip,
  END,
  firstIndex,
  holds,
  type Mark,
  overlaps,
  type Span,
  toBoundary,
  toKey,
  toSpan,
} from '../spans.ts'
import { listedRecord, RecordName } from '../state/records.ts'
import { historyLimits } from './history-limits.ts'

export interface HistoryEvent {
  readonly key: string
  readonly value: Uint8Array | null
  readonly revision: number
  readonly expired: boolean
  /** The range counter when the change was applied. */
  readonly position: number
}

/** The events of the span of `mark` up to its counter, ordered by position and then by key. */
export interface HistoryPart {
  readonly mark: Mark
  readonly events: readonly HistoryEvent[]
}

interface Page extends Span {
  readonly number: number
  /** The position of the last event. */
  last: number
  bytes: number
}

export const eventBytes = ({ key, value }: Pick<HistoryEvent, 'key' | 'value'>): number =>
  32 + key.length + (value?.length ?? 0)

export const eventToWire = (event: HistoryEvent): v1.WatchEvent.$Properties => ({ ...event, key: keyBytes(event.key) })

const encodeEvents = (events: readonly HistoryEvent[]): Uint8Array =>
  v1.WatchPage.encode({ events: events.map(eventToWire) }).finish()

const costOf = (pages: readonly Page[]): number =>
  pages.reduce(
    (sum, { bytes, start, end }) => sum + Math.max(bytes, historyLimits.pageCostMinBytes) + start.length + end.length,
    0,
  )

export class History {
  readonly #records: ServiceRecords
  readonly #onDropped: (span: Span, events: readonly HistoryEvent[]) => void
  #pages: Page[]
  /** The last page, while it takes more events. */
  #open: { readonly page: Page; readonly events: HistoryEvent[] } | null = null
  readonly #index = {
    bytes: 1024,
    encode: () => {
      const pages = this.#pages.map((page) => ({ ...page, span: toBoundary(page) }))
      return v1.HistoryIndex.encode({ pages, open: this.#open !== null }).finish()
    },
  }

  constructor(records: ServiceRecords, onDropped: (span: Span, events: readonly HistoryEvent[]) => void) {
    this.#records = records
    this.#onDropped = onDropped
    const { pages, open } = v1.HistoryIndex.decode(records.get(RecordName.history) ?? EMPTY)
    this.#pages = pages.map(({ span, number, last, bytes }) => ({
      ...toSpan(span),
      number: number ?? 0,
      last: last ?? 0,
      bytes: bytes ?? 0,
    }))
    const page = this.#pages.at(-1)
    if (open && page) this.#open = { page, events: this.#eventsOf(page) }
  }

  /** What the pages count towards the size limit. */
  get bytes(): number {
    return costOf(this.#pages)
  }

  /** The part of `bytes` that must be kept so that no event after any of `marks` is dropped. */
  bytesAfter(marks: readonly Mark[]): number {
    const lowest = marks.reduce((min, { counter }) => Math.min(min, counter), Infinity)
    const first = this.#pages.findIndex(
      (page) => page.last > lowest && marks.some((mark) => page.last > mark.counter && overlaps(page, mark)),
    )
    return first < 0 ? 0 : costOf(this.#pages.slice(first))
  }

  /** `boundary` is that of the range. */
  append(event: HistoryEvent, boundary: Span): void {
    const { page, events } = (this.#open ??= { page: this.#addPage({ ...boundary, last: 0, bytes: 0 }), events: [] })
    // A small value is a view of a much larger buffer, which the open page would retain. A large one closes the page.
    const { value } = event
    events.push(value && value.length < historyLimits.pageBytes ? { ...event, value: new Uint8Array(value) } : event)
    page.last = event.position
    page.bytes += eventBytes(event)
    this.#records.putLate(RecordName.page + page.number, {
      bytes: Math.max(historyLimits.pageBytes, page.bytes),
      encode: () => encodeEvents(events),
    })
    this.#save()
    if (page.bytes < historyLimits.pageBytes) return
    this.#open = null
    this.#trim(this.#pages, historyLimits.bytesMax)
  }

  /**
   * Reads about `bytesMax` of the events after `from`. The part starts where `from` does, but may be narrower, or end
   * before `counter`.
   * @throws KvError Corrupt
   */
  read(from: Mark, counter: number, bytesMax: number): HistoryPart {
    const newer = this.#pages.filter((page) => page.last > from.counter && overlaps(page, from))
    // The two sides of a merge counted independently, so a part must not cross the edge of a page.
    const edges = newer.map((page) => (page.start > from.start ? page.start : page.end))
    const span = { start: from.start, end: edges.reduce((a, b) => (a < b ? a : b), from.end) }
    const events: HistoryEvent[] = []
    let bytes = 0
    for (const page of newer.filter((one) => overlaps(one, span))) {
      const all = this.#eventsOf(page)
      for (const event of all.slice(firstIndex(all, ({ position }) => position > from.counter))) {
        if (!holds(span, event.key)) continue
        if (bytes >= bytesMax && event.position !== events.at(-1)?.position) {
          return fit({ ...span, counter: event.position - 1 }, events, bytesMax)
        }
        events.push(event)
        bytes += eventBytes(event)
      }
    }
    return fit({ ...span, counter }, events, bytesMax)
  }

  /**
   * The position of the last event after `from`, or else its counter.
   * @throws KvError Corrupt
   */
  lastPosition(from: Mark): number {
    let last = from.counter
    for (const page of this.#pages.toReversed()) {
      if (page.last <= last || !overlaps(page, from)) continue
      const event = this.#eventsOf(page).findLast(({ key }) => holds(from, key) && holds(page, key))
      last = Math.max(last, event?.position ?? 0)
    }
    return last
  }

  clear(): void {
    if (this.#pages.length === 0) return
    for (const { number } of this.#pages) this.#records.delete(RecordName.page + number)
    this.#pages = []
    this.#open = null
    this.#save()
  }

  divide(key: string, right: History): void {
    if (this.#pages.length === 0) return
    right.#copy(this, clip(this.#pages, { start: key, end: END }))
    for (const { start, number } of this.#pages) if (start >= key) this.#records.delete(RecordName.page + number)
    this.#pages = clip(this.#pages, { start: '', end: key })
    this.#open = null
    this.#save()
  }

  /** If both histories do not fit, each keeps its newest pages. */
  absorb(right: History): void {
    const own = [...this.#pages]
    this.#open = null
    const copied = this.#copy(right, right.#pages)
    const { bytesMax } = historyLimits
    this.#trim(own, Math.max(bytesMax / 2, bytesMax - costOf(copied)))
    this.#trim(copied, Math.max(bytesMax / 2, bytesMax - costOf(own)))
  }

  #copy(source: History, pages: readonly Page[]): Page[] {
    this.#save()
    return pages.map((page) => {
      const copy = this.#addPage(page)
      this.#records.put(RecordName.page + copy.number, listedRecord(source.#records, RecordName.page + page.number))
      return copy
    })
  }

  #addPage(content: Omit<Page, 'number'>): Page {
    const page = { ...content, number: (this.#pages.at(-1)?.number ?? 0) + 1 }
    this.#pages.push(page)
    return page
  }

  /** Drops the oldest of `pages` until the rest fit. */
  #trim(pages: readonly Page[], costMax: number): void {
    let cost = costOf(pages)
    for (const page of pages) {
      if (cost <= costMax) return
      cost -= costOf([page])
      this.#onDropped(
        page,
        this.#eventsOf(page).filter(({ key }) => holds(page, key)),
      )
      this.#records.delete(RecordName.page + page.number)
      this.#pages = this.#pages.filter((other) => other !== page)
    }
  }

  #eventsOf(page: Page): HistoryEvent[] {
    if (page === this.#open?.page) return this.#open.events
    return v1.WatchPage.decode(listedRecord(this.#records, RecordName.page + page.number)).events.map((event) => ({
      key: toKey(event.key),
      value: event.value ?? null,
      revision: event.revision ?? 0,
      expired: event.expired ?? false,
      position: event.position ?? 0,
    }))
  }

  #save(): void {
    this.#records.putLate(RecordName.history, this.#index)
  }
}

/** A part ends between two positions. If the first position alone is too large, the part's span is narrowed instead. */
function fit(mark: Mark, events: HistoryEvent[], bytesMax: number): HistoryPart {
  events.sort((a, b) => a.position - b.position || byKey(a, b))
  let bytes = 0
  for (const [index, event] of events.entries()) {
    const { position, key } = event
    if (index > 0 && bytes >= bytesMax) {
      const earlier = events.filter((other) => other.position < position)
      if (earlier.length > 0) return { mark: { ...mark, counter: position - 1 }, events: earlier }
      return { mark: { start: mark.start, end: key, counter: position }, events: events.slice(0, index) }
    }
    bytes += eventBytes(event)
  }
  return { mark, events }
}
