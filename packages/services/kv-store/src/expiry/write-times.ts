/**
 * How long ago, at least, a replica's keys were written, in monotonic time. It is learned from the replica's own counter
 * and from other replicas, so that a restart or a snapshot does not start short TTLs again.
 */
import { v1 } from '@base-kv/protocol'
import { clip, holds, type Mark, type Span, spanId, toBoundary, toSpan } from '../spans.ts'
import { MONOTONIC_TTL_MAX_MS } from './quorum-clock.ts'

/** Every write and renewal in the span up to `counter` was requested before `atMs`. */
export interface Checkpoint extends Mark {
  readonly atMs: number
}

/** One per second of the longest such TTL, for several spans. */
const CHECKPOINTS_MAX = 256

export class WriteTimes {
  readonly #span: Span
  /** Oldest first. */
  #checkpoints: Checkpoint[] = []
  #counterMax = 0
  #recorded = 0

  constructor(span: Span) {
    this.#span = span
  }

  get checkpoints(): readonly Checkpoint[] {
    return this.#checkpoints
  }

  /** Notes the replica's own counter. */
  record(counter: number, nowMs: number): void {
    if (counter === this.#recorded) return
    this.#recorded = counter
    this.add([{ ...this.#span, counter, atMs: nowMs }], nowMs)
  }

  add(checkpoints: readonly Checkpoint[], nowMs: number): void {
    const all = [...this.#checkpoints, ...clip(checkpoints, this.#span)].sort((a, b) => a.atMs - b.atMs)
    const kept: Checkpoint[] = []
    const latest = new Map<string, Checkpoint>()
    for (const checkpoint of all) {
      const id = spanId(checkpoint)
      const earlier = latest.get(id)
      if (earlier && earlier.counter >= checkpoint.counter) continue
      // Beyond the longest TTL that depends on them, ages make no difference.
      if (earlier && nowMs - checkpoint.atMs > MONOTONIC_TTL_MAX_MS) kept.splice(kept.indexOf(earlier), 1)
      latest.set(id, checkpoint)
      kept.push(checkpoint)
      this.#counterMax = Math.max(this.#counterMax, checkpoint.counter)
    }
    this.#checkpoints = kept.slice(-CHECKPOINTS_MAX)
  }

  /** The earliest time by which this expiry version of the key is known to have been requested. */
  sinceMs(key: string, version: number, nowMs: number): number {
    if (version > this.#counterMax) return nowMs
    return requestedBy(this.#checkpoints, key, version) ?? nowMs
  }

  encode(nowMs: number): Uint8Array {
    const checkpoints = this.#checkpoints.map((one) => ({
      span: toBoundary(one),
      counter: one.counter,
      ageMs: Math.floor(Math.min(nowMs - one.atMs, 2 * MONOTONIC_TTL_MAX_MS)),
    }))
    return v1.CounterAges.encode({ checkpoints }).finish()
  }
}

/** As `WriteTimes.sinceMs`; undefined if the version is later than all checkpoints. */
export const requestedBy = (checkpoints: readonly Checkpoint[], key: string, version: number): number | undefined =>
  checkpoints.find((one) => one.counter >= version && holds(one, key))?.atMs

/** The time in transit makes the checkpoints later, which is safe. */
export const decodeCheckpoints = (bytes: Uint8Array, nowMs: number): Checkpoint[] =>
  v1.CounterAges.decode(bytes).checkpoints.map(({ span, counter, ageMs }) => ({
    ...toSpan(span),
    counter: counter ?? 0,
    atMs: nowMs - (ageMs ?? 0),
  }))
