/** The spans whose changes a range records, and from which counter on its history of each is complete. */
import { KvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { replayLevels, type ServiceRecords } from '@base-kv/range'
import { EMPTY } from '../kv-commands.ts'
import {
  byKey,
  clip,
  compareText,
  END,
  firstIndex,
  type Mark,
  markToWire,
  setMark,
  type Span,
  spanId,
  tiles,
  toBoundary,
  toMark,
  toSpan,
} from '../spans.ts'
import { RecordName } from '../state/records.ts'
import type { HistoryEvent } from './history.ts'

/** Shared by all watchers of the same span. */
export interface Feed {
  /** May extend beyond the range. */
  readonly watched: Span
  readonly keepMs: number
  readonly refreshedAt: number
  /** Inside the range. Every change of these keys after these counters is in the history. */
  readonly floors: readonly Mark[]
}

// Apply depends on these bounds, so changing them needs a new range level.
const FEEDS_MAX = 4096
const KEY_BYTES_MAX = 2 * 1024 * 1024

/** What the size of a feed depends on. */
export interface FeedExtent {
  readonly watched: Span
  readonly floors: readonly Span[]
}

export const keyBytesOf = ({ watched, floors }: FeedExtent): number =>
  floors.reduce((sum, { start, end }) => sum + start.length + end.length, watched.start.length + watched.end.length)

/** The share of a range's capacity that `count` feeds take. Above 1 they do not fit. */
export const fullness = (count: number, keyBytes: number): number =>
  Math.max(count / FEEDS_MAX, keyBytes / KEY_BYTES_MAX)

export const tooManyFeeds = (): KvError =>
  new KvError(
    'TryLater',
    `the range has too many open watches: the limit is ${FEEDS_MAX} distinct spans, or about 1 MiB of their keys`,
    {
      hint: 'close some watches, watch a common prefix instead of many keys, or split the range',
      reason: 'tooManyFeeds',
    },
  )

export class Feeds {
  readonly #records: ServiceRecords
  readonly #level: () => number
  /** Least recently refreshed first. */
  readonly #feeds = new Map<string, Feed>()
  /** The sorted union of the watched spans; null when it must be rebuilt. */
  #union: Span[] | null = null

  constructor(records: ServiceRecords, level: () => number = () => 2) {
    this.#records = records
    this.#level = level
    for (const feed of v1.WatchFeeds.decode(records.get(RecordName.feeds) ?? EMPTY).feeds) {
      const watched = toSpan(feed.watched)
      const floors = (feed.floors ?? []).map(toMark)
      this.#feeds.set(spanId(watched), {
        watched,
        keepMs: feed.keepMs ?? 0,
        refreshedAt: feed.refreshedAt ?? 0,
        floors,
      })
    }
  }

  get size(): number {
    return this.#feeds.size
  }

  get all(): Feed[] {
    return [...this.#feeds.values()]
  }

  has(watched: Span): boolean {
    return this.#feeds.has(spanId(watched))
  }

  /** The `fullness` of the range if it also had these feeds. */
  fullnessWith(added: readonly FeedExtent[]): number {
    let bytes = 0
    for (const feed of this.#feeds.values()) bytes += keyBytesOf(feed)
    for (const feed of added) bytes += keyBytesOf(feed)
    return fullness(this.#feeds.size + added.length, bytes)
  }

  watches(key: string): boolean {
    if (this.#feeds.size === 0) return false
    const union = (this.#union ??= unionOf(this.all.map(({ watched }) => watched)))
    const span = union[firstIndex(union, ({ end }) => end > key)]
    return span !== undefined && span.start <= key
  }

  /** Whether the history holds every change after `mark`. */
  isCompleteAfter(watched: Span, mark: Mark): boolean {
    const floors = clip(this.#feeds.get(spanId(watched))?.floors ?? [], mark)
    return tiles(floors, mark) && floors.every(({ counter }) => counter <= mark.counter)
  }

  /** Starts recording at `from` where the feed does not yet, and postpones its end. */
  register(watched: Span, keepMs: number, from: Mark): void {
    this.#add({ watched, keepMs, refreshedAt: from.counter, floors: [from] })
    this.#evict()
  }

  /** Does nothing if the feed has been refreshed since. */
  drop(watched: Span, refreshedAt: number): void {
    if (this.#feeds.get(spanId(watched))?.refreshedAt !== refreshedAt) return
    this.#feeds.delete(spanId(watched))
    this.#union = null
    this.#save()
  }

  clear(): void {
    for (const { watched, refreshedAt } of this.all) this.drop(watched, refreshedAt)
  }

  /** Records that `events` of `span` have left the history. Feeds that had none of them keep their floors. */
  forget(span: Span, events: readonly HistoryEvent[]): void {
    const sorted = events.toSorted(byKey)
    const indexOf = (bound: string) => firstIndex(sorted, ({ key }) => key >= bound)
    for (const [id, feed] of this.#feeds) {
      const lost = sorted.slice(indexOf(feed.watched.start), indexOf(feed.watched.end))
      if (lost.length === 0) continue
      const last = lost.reduce((max, { position }) => Math.max(max, position), 0)
      const raised = clip(feed.floors, span).map((floor) => ({ ...floor, counter: Math.max(floor.counter, last) }))
      this.#feeds.set(id, { ...feed, floors: raised.reduce(setMark, feed.floors) })
      this.#save()
    }
  }

  divide(key: string, right: Feeds): void {
    const feeds = this.all
    this.clear()
    for (const feed of feeds) {
      this.#add({ ...feed, floors: clip(feed.floors, { start: '', end: key }) })
      right.#add({ ...feed, floors: clip(feed.floors, { start: key, end: END }) })
    }
  }

  absorb(right: Feeds): void {
    for (const feed of right.all) this.#add(feed)
    this.#evict()
  }

  #add(feed: Feed): void {
    if (feed.floors.length === 0) return
    const id = spanId(feed.watched)
    const known = this.#feeds.get(id) ?? feed
    if (!this.#feeds.delete(id)) this.#union = null
    this.#feeds.set(id, {
      watched: feed.watched,
      keepMs: Math.max(feed.keepMs, known.keepMs),
      refreshedAt: Math.max(feed.refreshedAt, known.refreshedAt),
      floors: known.floors.reduce(setMark, feed.floors),
    })
    this.#save()
  }

  /** A watcher of an evicted feed gets HistoryLost. The leader avoids this by admitting only feeds that fit. */
  #evict(): void {
    // From this level on, only the leader decides which feeds to drop, because apply cannot know which have watchers.
    if (this.#level() >= replayLevels.noFeedEviction) return
    let bytes = 0
    for (const feed of this.#feeds.values()) bytes += keyBytesOf(feed)
    for (const feed of this.#feeds.values()) {
      if (this.#feeds.size <= FEEDS_MAX && bytes <= KEY_BYTES_MAX) return
      bytes -= keyBytesOf(feed)
      this.drop(feed.watched, feed.refreshedAt)
    }
  }

  #save(): void {
    this.#records.putLate(RecordName.feeds, { bytes: 64 * this.#feeds.size, encode: () => this.#encode() })
  }

  #encode(): Uint8Array {
    const feeds = this.all.map((feed) => ({
      ...feed,
      watched: toBoundary(feed.watched),
      floors: feed.floors.map(markToWire),
    }))
    return v1.WatchFeeds.encode({ feeds }).finish()
  }
}

function unionOf(spans: readonly Span[]): Span[] {
  const union: { start: string; end: string }[] = []
  for (const span of spans.toSorted((a, b) => compareText(a.start, b.start))) {
    const last = union.at(-1)
    if (!last || last.end < span.start) union.push({ ...span })
    else if (last.end < span.end) last.end = span.end
  }
  return union
}
