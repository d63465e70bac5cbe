/**
 * An operator's change must not wait for cool-downs that earlier settings caused. Each store waives those of the ranges
 * it leads, and gossips up to what time, so that all nodes plan alike without agreeing on when the change was made.
 */
import type { RangeId, StoreId } from '@base-kv/base'
import { type Command, type EffectiveRoute, rangesOf } from '@base-kv/landscape'
import type { Timestamps } from './balancer.ts'

/** The key of the waiver for ranges that have none of their own. */
const ALL = '*'
/** The result of a command is in its own store's landscape within this time. */
const VISIBLE_WITHIN_MS = 5_000
/** Bounds the size of the gossiped report. */
const RANGES_MAX = 64

export class Waivers {
  #changedMs = Number.NEGATIVE_INFINITY
  /** Balancers date an event by the evaluation that first sees it, so the waiver must include the next evaluation. */
  #awaitsEvaluation = false
  readonly #untilMs = new Map<string, number>()
  /** Commands in flight, and those whose result may not be visible yet. */
  readonly #commands = new Map<RangeId, { readonly issuedMs: number; readonly endedMs: number | null }>()

  /** When this store last learned of an operator's change. */
  get changedMs(): number {
    return this.#changedMs
  }

  operatorChanged(nowMs: number): void {
    this.#changedMs = nowMs
    this.#awaitsEvaluation = true
    this.#untilMs.clear()
    this.#forgetVisible(nowMs)
    // A command in flight keeps its protection until it ends: its new replica may be fetching the data.
    for (const [range, { issuedMs, endedMs }] of [...this.#commands].slice(-RANGES_MAX))
      this.#untilMs.set(range, endedMs === null ? issuedMs : nowMs + VISIBLE_WITHIN_MS)
  }

  evaluated(nowMs: number): void {
    if (this.#awaitsEvaluation) this.#untilMs.set(ALL, nowMs)
    this.#awaitsEvaluation = false
    this.#forgetVisible(nowMs)
  }

  /** @param nowMs the time of the evaluation that issues the command */
  issued(command: Command, nowMs: number): void {
    for (const range of rangesOf(command)) {
      this.#commands.delete(range)
      this.#commands.set(range, { issuedMs: nowMs, endedMs: null })
      if ((this.#untilMs.get(range) ?? nowMs) > nowMs) this.#untilMs.set(range, nowMs)
    }
  }

  /** A command that was issued under the earlier settings causes no cool-down either. */
  ended(command: Command, nowMs: number): void {
    for (const range of rangesOf(command)) {
      const issuedMs = this.#commands.get(range)?.issuedMs ?? nowMs
      this.#commands.set(range, { issuedMs, endedMs: nowMs })
      if (issuedMs < this.#changedMs) this.#untilMs.set(range, nowMs + VISIBLE_WITHIN_MS)
    }
  }

  /** For the gossiped report. */
  at(nowMs: number): Timestamps {
    const times = new Map(this.#untilMs)
    return this.#awaitsEvaluation ? times.set(ALL, nowMs) : times
  }

  #forgetVisible(nowMs: number): void {
    for (const [range, { endedMs }] of this.#commands) {
      if (endedMs !== null && nowMs - endedMs >= VISIBLE_WITHIN_MS) this.#commands.delete(range)
    }
  }
}

/** Each range's waiver, according to its leader. */
export function waiversByRange(
  route: EffectiveRoute,
  reports: ReadonlyMap<StoreId, { readonly waivers?: Timestamps }>,
): Map<RangeId, number> {
  const byRange = new Map<RangeId, number>()
  for (const { store, range } of route) {
    const waivers = reports.get(store.id)?.waivers
    const untilMs = waivers?.get(range.id) ?? waivers?.get(ALL)
    if (untilMs !== undefined) byRange.set(range.id, untilMs)
  }
  return byRange
}
