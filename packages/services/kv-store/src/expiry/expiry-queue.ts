/**
 * The expiring keys that a store knows of. All replicas fill it, and it is indexed by key, so timers survive failover,
 * split and merge. An outdated timer is harmless: the expire command names the version.
 */
import { holds, type Span } from '../spans.ts'
import type { Lifetime } from '../state/entry.ts'
import { MONOTONIC_TTL_MAX_MS } from './quorum-clock.ts'

export interface Timer extends Lifetime {
  readonly key: string
  readonly version: number
  /** Monotonic time by which the request that wrote or renewed the key had been sent. */
  readonly sinceMs: number
  /** The size of the value, which the expire command has to read. */
  readonly valueBytes: number
}

export const SLOT_MS = 100

/** Each class has its own budget, so that a million cache entries cannot delay a lock. */
type TimerClass = 'short' | 'long' | 'leased'

const classOf = ({ lease, ttlMs }: Timer): TimerClass =>
  lease ? 'leased' : ttlMs > MONOTONIC_TTL_MAX_MS ? 'long' : 'short'

const weightOf = ({ key }: Timer): number => 1 + (key.length >> 8)

export class ExpiryQueue {
  readonly #weightMax: number
  readonly #timers = new Map<string, { readonly timer: Timer; readonly slot: number }>()
  readonly #slots = new Map<number, Set<Timer>>()
  readonly #weights = { short: 0, long: 0, leased: 0 }
  /** All earlier slots are empty. */
  #nextSlot: number

  constructor(timersPerClassMax: number, nowMs: number) {
    this.#weightMax = timersPerClassMax
    this.#nextSlot = Math.floor(nowMs / SLOT_MS)
  }

  get size(): number {
    return this.#timers.size
  }

  get(key: string): Timer | undefined {
    return this.#timers.get(key)?.timer
  }

  /**
   * Replaces the key's timer.
   * @returns false if there is no room
   */
  set(timer: Timer, dueMs: number): boolean {
    this.delete(timer.key)
    if (this.#weights[classOf(timer)] + weightOf(timer) > this.#weightMax) return false
    this.#weights[classOf(timer)] += weightOf(timer)
    const slot = Math.max(Math.ceil(dueMs / SLOT_MS), this.#nextSlot)
    this.#timers.set(timer.key, { timer, slot })
    this.#slots.set(slot, (this.#slots.get(slot) ?? new Set<Timer>()).add(timer))
    return true
  }

  delete(key: string): void {
    const queued = this.#timers.get(key)
    if (!queued) return
    this.#timers.delete(key)
    this.#weights[classOf(queued.timer)] -= weightOf(queued.timer)
    const slot = this.#slots.get(queued.slot)
    slot?.delete(queued.timer)
    if (slot?.size === 0) this.#slots.delete(queued.slot)
  }

  deleteSpan(span: Span): void {
    for (const key of this.#timers.keys()) if (holds(span, key)) this.delete(key)
  }

  /** The oldest due timers. They stay due until they are set again or deleted. */
  due(nowMs: number, countMax: number): Timer[] {
    const due: Timer[] = []
    for (let slot = this.#nextSlot; slot * SLOT_MS <= nowMs; slot++) {
      if (due.length === 0) this.#nextSlot = slot
      for (const timer of this.#slots.get(slot) ?? []) if (due.push(timer) >= countMax) return due
    }
    return due
  }
}
