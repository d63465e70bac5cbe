/**
 * Which feeds of a range have connected watches, as its leader knows from their polls. The leader drops other feeds to
 * make room, and refuses a new feed if there are none. Nothing here is replicated.
 */
import type { KvError } from '@base-kv/base'
import { Blocked } from '@base-kv/server'
import { retryLater } from '../caller.ts'
import { clip, holds, type Span, spanId } from '../spans.ts'
import { type Feed, type FeedExtent, fullness, keyBytesOf, tooManyFeeds } from './feeds.ts'
import type { PolledRange } from './poll.ts'

export type DropFeed = (feed: Feed) => Promise<unknown>

/** A connected holder polls or reports about every 5 s. A new leader takes all feeds for connected this long. */
export const HOLDER_TIMEOUT_MS = 15_000
/** Above this fullness, feeds are dropped once their watches have had time to reconnect. */
const SPARE_ABOVE = 3 / 4
const RECONNECT_MS = 15_000
/** When a new feed takes the range above the first, any feed without a watch is dropped, down to the second. */
const URGENT_ABOVE = 15 / 16
const URGENT_TARGET = 7 / 8
const URGENT_INTERVAL_MS = 50
const DROPS_MAX = 1_024
/** After this time a proposed registration is assumed to be lost. */
const PROPOSED_TIMEOUT_MS = 10_000

interface Presence {
  /** When each holder times out. */
  readonly holders: Map<string, number>
  /** The time until which the feed has, or had, holders that are not in `holders`. */
  heldUntilMs: number
}

export class FeedAdmission {
  readonly #range: PolledRange
  /** Holders that polled an earlier leader have polled this one by then. */
  readonly #knownAtMs: number
  readonly #presence = new Map<string, Presence>()
  /** New feeds that are proposed but not applied. */
  readonly #proposed = new Map<string, FeedExtent & { readonly untilMs: number }>()
  #drop: DropFeed | null = null
  #dropping = 0
  #urgentAtMs = Number.NEGATIVE_INFINITY

  /** @param sinceMs when this replica began to lead */
  constructor(range: PolledRange, sinceMs: number) {
    this.#range = range
    this.#knownAtMs = sinceMs + HOLDER_TIMEOUT_MS
  }

  /** Whether the range has no feed, applied or proposed. */
  get isEmpty(): boolean {
    return this.#range.state.feeds.size === 0 && this.#proposed.size === 0
  }

  /** Whether a write of the key, if it is proposed now, will be recorded. */
  willRecord(key: string): boolean {
    const { state, span } = this.#range
    if (!holds(span, key)) return false
    if (state.feeds.watches(key)) return true
    for (const { watched } of this.#proposed.values()) if (holds(watched, key)) return true
    return false
  }

  seen(watched: Span, holder: string, nowMs: number): void {
    const id = spanId(watched)
    if (!this.#range.state.feeds.has(watched) && !this.#proposed.has(id)) return
    const presence = this.#presence.get(id) ?? { holders: new Map<string, number>(), heldUntilMs: this.#knownAtMs }
    presence.holders.set(holder, nowMs + HOLDER_TIMEOUT_MS)
    this.#presence.set(id, presence)
  }

  released(watched: Span, holder: string, nowMs: number): void {
    const presence = this.#presence.get(spanId(watched))
    if (presence?.holders.delete(holder)) presence.heldUntilMs = Math.max(presence.heldUntilMs, nowMs)
  }

  /** @returns why a registration should not be logged now */
  admit(watched: Span, holder: string, nowMs: number): KvError | null {
    const { state, span } = this.#range
    const id = spanId(watched)
    if (!state.feeds.has(watched) && !this.#proposed.has(id)) {
      const feed = { watched, floors: clip([watched], span), untilMs: nowMs + PROPOSED_TIMEOUT_MS }
      const needed = state.feeds.fullnessWith([...this.#proposed.values(), feed])
      if (needed > URGENT_ABOVE && nowMs - this.#urgentAtMs >= URGENT_INTERVAL_MS) {
        this.#urgentAtMs = nowMs
        this.#trim(URGENT_TARGET, nowMs)
      }
      if (needed > 1) return this.#refusal(nowMs)
      this.#proposed.set(id, feed)
      this.#presence.set(id, { holders: new Map(), heldUntilMs: nowMs })
    }
    this.seen(watched, holder, nowMs)
    return null
  }

  /** A registration is being applied. */
  applying(watched: Span): void {
    this.#proposed.delete(spanId(watched))
  }

  sweep(drop: DropFeed, nowMs: number): void {
    this.#drop = drop
    for (const [id, { untilMs }] of this.#proposed) if (untilMs <= nowMs) this.#proposed.delete(id)
    const existing = new Set(this.#range.state.feeds.all.map(({ watched }) => spanId(watched)))
    for (const [id, presence] of this.#presence) {
      if (!existing.has(id) && !this.#proposed.has(id)) this.#presence.delete(id)
      for (const [holder, untilMs] of presence.holders) {
        if (untilMs > nowMs) continue
        presence.holders.delete(holder)
        presence.heldUntilMs = Math.max(presence.heldUntilMs, untilMs)
      }
    }
    this.#trim(SPARE_ABOVE, nowMs - RECONNECT_MS)
  }

  #refusal(nowMs: number): KvError {
    const hasIdle = this.#range.state.feeds.all.some((feed) => this.#heldUntilMs(feed) <= nowMs)
    return hasIdle ? new Blocked('the range is making room for another watch') : tooManyFeeds()
  }

  #heldUntilMs({ watched }: Feed): number {
    const presence = this.#presence.get(spanId(watched))
    return presence ? Math.max(presence.heldUntilMs, ...presence.holders.values()) : this.#knownAtMs
  }

  /** Drops feeds that have had no holder since `idleSinceMs`, the longest idle first, until the fullness is `target`. */
  #trim(target: number, idleSinceMs: number): void {
    const { feeds } = this.#range.state
    const drop = this.#drop
    if (!drop || this.#dropping > 0 || feeds.fullnessWith([]) <= target) return
    const all = feeds.all.map((feed) => ({ feed, heldUntilMs: this.#heldUntilMs(feed) }))
    const idle = all.filter(({ heldUntilMs }) => heldUntilMs <= idleSinceMs)
    let bytes = all.reduce((sum, { feed }) => sum + keyBytesOf(feed), 0)
    for (const { feed } of idle.sort((a, b) => a.heldUntilMs - b.heldUntilMs).slice(0, DROPS_MAX)) {
      if (fullness(all.length - this.#dropping, bytes) <= target) return
      bytes -= keyBytesOf(feed)
      this.#dropping++
      // Deferred, because the range may be in the middle of a proposal.
      void Promise.resolve(feed)
        .then(drop)
        .catch(retryLater)
        .finally(() => this.#dropping--)
    }
  }
}
