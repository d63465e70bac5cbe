/**
 * Tracks high-fan-out filters, as published topics match them. Such a filter gets a range of its own, so that its matches do
 * not delay others. Its routes are never split.
 */
import { entityText, type PathText, pathOf } from '@base-kv/topics'
import type { Route } from './route-record.ts'

/** Default number of receivers at which a filter has a high fan-out. */
export const HIGH_FAN_OUT_RECEIVERS = 5_000

export class HighFanOutFilters {
  readonly #size: number
  /** Filter keys, as Latin-1, recorded since the last `rotate` and in the period before it. */
  #now = new Set<string>()
  #before = new Set<string>()

  constructor(size: number) {
    this.#size = size
  }

  record(tenant: string, filter: PathText, receivers: number): void {
    if (receivers >= this.#size) this.#now.add(entityText(tenant, filter))
  }

  /** Records the high-fan-out filters among a topic's routes, which may be in any order. */
  recordRoutes(tenant: string, routes: readonly Route[]): void {
    if (routes.length < this.#size) return
    const counts = new Map<string, number>()
    for (const { filter } of routes) counts.set(filter ?? '', (counts.get(filter ?? '') ?? 0) + 1)
    for (const [filter, count] of counts) this.record(tenant, pathOf(filter), count)
  }

  /** Forgets the filters that no topic has matched since the previous call. */
  rotate(): void {
    this.#before = this.#now
    this.#now = new Set()
  }

  clear(): void {
    this.#now.clear()
    this.#before.clear()
  }

  get keys(): Uint8Array[] {
    return [...new Set([...this.#now, ...this.#before])].map((text) => Buffer.from(text, 'latin1'))
  }
}
