/**
 * A leader's flow control for writes to watched keys. It parks them while they could push out of the history an event
 * that a watch which keeps up has not received. Every reason to wait has a time limit. Nothing here is replicated.
 */
import type { KvError } from '@base-kv/base'
import { Blocked } from '@base-kv/server'
import { KvCommand } from '../kv-commands.ts'
import { firstIndex, type Mark, type Span } from '../spans.ts'
import type { Intent } from '../txn/txn-table.ts'
import { bothBranches } from '../txn/txn.ts'
import { type Estimate, estimateCommand, estimateWrites } from './event-estimate.ts'
import { HOLDER_TIMEOUT_MS } from './feed-admission.ts'
import { historyLimits } from './history-limits.ts'
import type { HistoryEvent } from './history.ts'
import type { PolledRange } from './poll.ts'
import { WaitCredit } from './wait-credit.ts'

export interface BackpressureDeps {
  readonly range: PolledRange
  willRecord(key: string): boolean
  retryParked(): void
}

/** What all watchers of a range together can cost the writers of their keys, and the writers of other keys. */
const CREDIT_MS = 5_000
const UNRELATED_CREDIT_MS = 500
/** Writers wait this long for a holder that does not advance, or for an intent. The serving node gives up sooner. */
const WAIT_MAX_MS = 2_500
/** After this time a proposed command is assumed to be lost. */
const PROPOSED_TIMEOUT_MS = 5_000
/** For this long after its first event, a new leader admits only `historyLimits.takeoverBytes`. */
const TAKEOVER_MS = 500
/** By then, the long polls at the previous leader have timed out. */
const TAKEOVER_WITHIN_MS = 6_000

/** Time limits pass without an event, so a measurement of the backlog expires. */
const BACKLOG_VALID_MS = 25

const WAITING = new Blocked('the write is waiting for watchers to receive earlier changes')

/** A holder with a watch that keeps up. */
interface Reader {
  readonly span: Span
  /** Its slowest watch has received the changes up to this counter. */
  slowest: number
  /** There is no event in its span after `slowest` up to this counter. */
  quietUntil: number
  /** There is no event in its span after this counter. */
  lastEvent: number
  /** When it first held up a write since it last advanced. */
  blockingSinceMs: number | null
  seenMs: number
}

function holdsAny({ start, end }: Span, sortedKeys: readonly string[]): boolean {
  const next = sortedKeys[firstIndex(sortedKeys, (key) => key >= start)]
  return next !== undefined && next < end
}

export class Backpressure {
  readonly #deps: BackpressureDeps
  readonly #readers = new Map<string, Reader>()
  /** The readers with `lastEvent` above `slowest`. */
  readonly #lagging = new Set<Reader>()
  /** In log order, and bounded by the window. */
  readonly #proposed: (Estimate & { readonly kind: number; readonly atMs: number })[] = []
  #proposedBytes = 0
  readonly #intents = new WeakMap<Intent, { readonly bytes: number; readonly sinceMs: number }>()
  /** The unread history and the intents, as last measured. */
  #backlog: { readonly unreadBytes: number; readonly intentBytes: number; readonly untilMs: number } | null = null
  readonly #credit = new WaitCredit(CREDIT_MS)
  readonly #unrelatedCredit = new WaitCredit(UNRELATED_CREDIT_MS)
  readonly #takeover: { untilMs: number; bytes: number }
  #hasParked = false
  #parkedMs = Number.NEGATIVE_INFINITY

  /** @param sinceMs when this replica began to lead */
  constructor(sinceMs: number, deps: BackpressureDeps) {
    this.#deps = deps
    this.#takeover = { untilMs: deps.range.state.feeds.size > 0 ? sinceMs + TAKEOVER_WITHIN_MS : 0, bytes: 0 }
  }

  /** Whether writes have had to wait lately. */
  isHolding(nowMs: number): boolean {
    return nowMs - this.#parkedMs < WAIT_MAX_MS
  }

  /** A holder is about to register a feed. Its watch will need the events from now on. */
  expect(holder: string, span: Span, nowMs: number): void {
    if (!this.#readers.has(holder)) this.report(holder, { ...span, counter: this.#deps.range.state.counter }, nowMs)
  }

  /** @param slowest the holder's span in this range, and how far its slowest watch has read */
  report(holder: string, { start, end, counter }: Mark, nowMs: number): void {
    const reader = this.#readers.get(holder) ?? {
      span: { start, end },
      slowest: counter,
      quietUntil: counter,
      lastEvent: this.#deps.range.state.counter,
      blockingSinceMs: null,
      seenMs: nowMs,
    }
    this.#readers.set(holder, reader)
    reader.seenMs = nowMs
    if (counter !== reader.slowest) {
      reader.slowest = reader.quietUntil = counter
      reader.blockingSinceMs = null
    }
    this.#update(reader, nowMs)
  }

  /** A poll of the holder has found no event after `counter`. */
  quiet(holder: string, counter: number, nowMs: number): void {
    const reader = this.#readers.get(holder)
    if (!reader || reader.lastEvent <= counter) return
    reader.lastEvent = counter
    this.#update(reader, nowMs)
  }

  forget(holder: string, nowMs: number): void {
    const reader = this.#readers.get(holder)
    if (!reader) return
    this.#readers.delete(holder)
    reader.lastEvent = 0
    this.#update(reader, nowMs)
  }

  sweep(nowMs: number): void {
    for (const [holder, { seenMs }] of this.#readers) if (nowMs - seenMs > HOLDER_TIMEOUT_MS) this.forget(holder, nowMs)
  }

  /** The events of one applied entry. */
  recorded(events: readonly HistoryEvent[]): void {
    const first = events[0]
    const last = events.at(-1)
    if (!first || !last || this.#readers.size === 0) return
    const keys = events.map(({ key }) => key).sort()
    for (const reader of this.#readers.values()) {
      if (!holdsAny(reader.span, keys)) continue
      if (!this.#lagging.has(reader)) reader.quietUntil = first.position - 1
      reader.lastEvent = last.position
      this.#lagging.add(reader)
    }
    this.#backlog = null
  }

  /** @returns why a valid command should not be logged now */
  admit(kind: number, body: Uint8Array, nowMs: number): KvError | null {
    const takeover = this.#takeover
    const isTakeover = nowMs < takeover.untilMs
    if (this.#readers.size === 0 && !isTakeover) return null
    const estimate = estimateCommand(kind, body, this.#deps.willRecord)
    if (!estimate) return null
    // Expiry is counted, but must stay on time.
    const mayWait = kind !== KvCommand.expire
    if (mayWait && isTakeover && takeover.bytes >= historyLimits.takeoverBytes) return WAITING
    if (mayWait && this.#readers.size > 0 && this.#mustWait(estimate, nowMs)) return this.#park(nowMs)
    this.#credit.earn(estimate.bytes, nowMs)
    if (isTakeover && takeover.bytes === 0) takeover.untilMs = nowMs + TAKEOVER_MS
    takeover.bytes += estimate.bytes
    this.#proposed.push({ ...estimate, kind, atMs: nowMs })
    this.#proposedBytes += estimate.bytes
    return null
  }

  /** A command is being applied. Those that were admitted before it and are still listed never reached the log. */
  applying(kind: number, body: Uint8Array): void {
    this.#backlog = null
    if (this.#proposed.length === 0) return
    const key = estimateCommand(kind, body, this.#deps.willRecord)?.key
    if (key !== undefined) this.#settle(1 + this.#proposed.findIndex((one) => one.kind === kind && one.key === key))
  }

  #mustWait({ keys, bytes }: Estimate, nowMs: number): boolean {
    const { upcomingBytes, unreadBytes } = this.#measure(nowMs)
    if (upcomingBytes + unreadBytes < historyLimits.windowBytes) return false
    if (upcomingBytes >= historyLimits.windowBytes) return true
    const sorted = keys.toSorted()
    const watching = [...this.#lagging].filter(({ span }) => holdsAny(span, sorted))
    if (upcomingBytes + this.#unreadBytes(watching, nowMs) >= historyLimits.windowBytes)
      return this.#credit.tryWait(nowMs)
    return upcomingBytes + unreadBytes + bytes > historyLimits.unrelatedBytes && this.#unrelatedCredit.tryWait(nowMs)
  }

  #settle(count: number): void {
    for (let left = count; left > 0; left--) this.#proposedBytes -= this.#proposed.shift()?.bytes ?? 0
  }

  #park(nowMs: number): KvError {
    this.#hasParked = true
    this.#parkedMs = nowMs
    for (const reader of this.#lagging) reader.blockingSinceMs ??= nowMs
    return WAITING
  }

  #update(reader: Reader, nowMs: number): void {
    if (reader.lastEvent > reader.slowest) this.#lagging.add(reader)
    else if (this.#lagging.delete(reader)) reader.blockingSinceMs = null
    else return
    this.#backlog = null
    if (!this.#hasParked) return
    const { upcomingBytes, unreadBytes } = this.#measure(nowMs)
    if (upcomingBytes + unreadBytes > historyLimits.windowBytes / 2) return
    this.#hasParked = false
    this.#credit.endWait(nowMs)
    this.#unrelatedCredit.endWait(nowMs)
    this.#deps.retryParked()
  }

  #measure(nowMs: number): { upcomingBytes: number; unreadBytes: number } {
    this.#settle(firstIndex(this.#proposed, ({ atMs }) => nowMs - atMs < PROPOSED_TIMEOUT_MS))
    if (!this.#backlog || nowMs >= this.#backlog.untilMs) {
      const unreadBytes = this.#unreadBytes([...this.#lagging], nowMs)
      this.#backlog = { unreadBytes, intentBytes: this.#intentBytes(nowMs), untilMs: nowMs + BACKLOG_VALID_MS }
    }
    return { upcomingBytes: this.#proposedBytes + this.#backlog.intentBytes, unreadBytes: this.#backlog.unreadBytes }
  }

  #unreadBytes(lagging: readonly Reader[], nowMs: number): number {
    const awaited = lagging.filter(({ blockingSinceMs }) => nowMs - (blockingSinceMs ?? nowMs) < WAIT_MAX_MS)
    if (awaited.length === 0) return 0
    return this.#deps.range.state.history.bytesAfter(
      awaited.map(({ span, quietUntil }) => ({ ...span, counter: quietUntil })),
    )
  }

  /** A committed transaction cannot wait, so its events are counted from its prepare on. */
  #intentBytes(nowMs: number): number {
    let total = 0
    for (const intent of this.#deps.range.state.txns.intents) {
      const known = this.#intents.get(intent) ?? {
        bytes: estimateWrites(bothBranches(intent.txn), this.#deps.willRecord)?.bytes ?? 0,
        sinceMs: nowMs,
      }
      this.#intents.set(intent, known)
      if (nowMs - known.sinceMs < WAIT_MAX_MS) total += known.bytes
    }
    return total
  }
}
