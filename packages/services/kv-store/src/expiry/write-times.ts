/**
 * How long ago, at least, a replica's keys were written, in monotonic time. It is learned from the replica's own counter
 * and from other replicas, so that a restart or a snapshot does not start short TTLs again.
 */
import { v1 } from '@base-kv/protocol'
import { clip, firstIndex, holds, type Mark, type Span, spanId, toBoundary, toSpan } from '../spans.ts'
import { SLOT_MS } from './agenda.ts'
import { MONOTONIC_TTL_MAX_MS } from './quorum-clock.ts'

/** Every write and renewal in the span up to `counter` was requested before `atMs`. */
export interface Checkpoint extends Mark {
  readonly atMs: number
}

/** Other replicas get one checkpoint for each such period. */
const SHARED_PERIOD_MS = 1_000
/** A write that is older than any short TTL seems younger by at most this share of its age. */
const AGE_ERROR_MAX = 1 / 16
const THIN_EVERY_MS = 10_000

export class WriteTimes {
  readonly #span: Span
  /** For the replica's own span. Invariant: in each of these lists, both counters and times rise. */
  #own: Checkpoint[] = []
  /** For parts of that span, from before a merge, by `spanId`. */
  #parts = new Map<string, readonly Checkpoint[]>()
  #thinnedMs = Number.NEGATIVE_INFINITY

  constructor(span: Span) {
    this.#span = span
  }

  get checkpoints(): readonly Checkpoint[] {
    return [this.#own, ...this.#parts.values()].flat()
  }

  /** The present knowledge, which later calls do not change. */
  copy(): WriteTimes {
    const copy = new WriteTimes(this.#span)
    copy.#own = [...this.#own]
    copy.#parts = new Map(this.#parts)
    return copy
  }

  /** Notes the replica's own counter. The writes of one slot share a checkpoint. */
  record(counter: number, nowMs: number): void {
    const own = this.#own
    const last = own.at(-1)
    if (last && last.counter >= counter) return
    if (last && Math.ceil(last.atMs / SLOT_MS) === Math.ceil(nowMs / SLOT_MS)) own.pop()
    own.push({ start: this.#span.start, end: this.#span.end, counter, atMs: nowMs })
    if (nowMs - this.#thinnedMs < THIN_EVERY_MS) return
    this.#thinnedMs = nowMs
    this.#own = thinned(own, nowMs)
    for (const [id, part] of this.#parts)
      if (isOld(requestedBy(own, part.at(-1)?.counter ?? 0) ?? nowMs, nowMs)) this.#parts.delete(id)
  }

  add(checkpoints: readonly Checkpoint[], nowMs: number): void {
    const all = [...this.checkpoints, ...clip(checkpoints, this.#span)].sort((a, b) => a.atMs - b.atMs)
    const lists = new Map<string, Checkpoint[]>()
    for (const checkpoint of all) {
      const list = lists.getOrInsert(spanId(checkpoint), [])
      if ((list.at(-1)?.counter ?? 0) < checkpoint.counter) list.push(checkpoint)
    }
    for (const [id, list] of lists) lists.set(id, thinned(list, nowMs))
    this.#own = lists.get(spanId(this.#span)) ?? []
    lists.delete(spanId(this.#span))
    this.#parts = lists
  }

  /** The earliest time by which this expiry version of the key is known to have been requested. */
  sinceMs(key: string, version: number, nowMs: number): number {
    let sinceMs = requestedBy(this.#own, version) ?? nowMs
    for (const part of this.#parts.values())
      if (part[0] && holds(part[0], key)) sinceMs = Math.min(sinceMs, requestedBy(part, version) ?? nowMs)
    return sinceMs
  }

  encode(nowMs: number): Uint8Array {
    const ageOf = ({ atMs }: Checkpoint): number => Math.floor(Math.min(nowMs - atMs, 2 * MONOTONIC_TTL_MAX_MS))
    const periodOf = (one: Checkpoint): number => Math.floor((nowMs - ageOf(one)) / SHARED_PERIOD_MS)
    const checkpoints = [this.#own, ...this.#parts.values()]
      .flatMap((list) => [...new Map(list.map((one) => [periodOf(one), one])).values()])
      .map((one) => ({
        span: toBoundary(one),
        counter: one.counter,
        ageMs: ageOf(one),
      }))
    return v1.CounterAges.encode({ checkpoints }).finish()
  }
}

/** Beyond the longest short TTL, ages matter only while a wall clock is wrong. */
const isOld = (atMs: number, nowMs: number): boolean => nowMs - atMs > MONOTONIC_TTL_MAX_MS

/** Leaves out old checkpoints, so that their number grows only with the logarithm of their age. The next one then dates their writes. */
function thinned(list: readonly Checkpoint[], nowMs: number): Checkpoint[] {
  const kept: Checkpoint[] = []
  for (const checkpoint of list) {
    const { atMs } = checkpoint
    const before = kept.at(-2)
    if (before && isOld(atMs, nowMs) && atMs - before.atMs <= AGE_ERROR_MAX * (nowMs - atMs)) kept.pop()
    kept.push(checkpoint)
  }
  return kept
}

const requestedBy = (list: readonly Checkpoint[], version: number): number | undefined =>
  list[firstIndex(list, ({ counter }) => counter >= version)]?.atMs

/** The time in transit makes the checkpoints later, which is safe. */
export const decodeCheckpoints = (bytes: Uint8Array, nowMs: number): Checkpoint[] =>
  v1.CounterAges.decode(bytes).checkpoints.map(({ span, counter, ageMs }) => ({
    ...toSpan(span),
    counter: counter ?? 0,
    atMs: nowMs - (ageMs ?? 0),
  }))
