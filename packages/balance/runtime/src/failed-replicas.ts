/**
 * Live stores whose new replica of a range led here failed to become a voter. The next attempt prefers another store.
 */
import type { RangeId, StoreId } from '@base-kv/base'

/** After this time the store may have been repaired. */
const FORGOTTEN_AFTER_MS = 600_000

export class FailedReplicas {
  /** When each store last failed, the most recent last. */
  readonly #failedMs = new Map<RangeId, Map<StoreId, number>>()

  failed(range: RangeId, stores: readonly StoreId[], nowMs: number): void {
    if (stores.length === 0) return
    const failedMs = this.#failedMs.getOrInsertComputed(range, () => new Map())
    for (const store of stores) {
      failedMs.delete(store)
      failedMs.set(store, nowMs)
    }
  }

  arrived(range: RangeId, voters: readonly StoreId[]): void {
    for (const store of voters) this.#failedMs.get(range)?.delete(store)
  }

  /** The failed stores of each range, the most recent last. */
  at(nowMs: number): ReadonlyMap<RangeId, readonly StoreId[]> {
    const all = new Map<RangeId, readonly StoreId[]>()
    for (const [range, failedMs] of this.#failedMs) {
      const stores = [...failedMs].filter(([, ms]) => nowMs - ms < FORGOTTEN_AFTER_MS).map(([store]) => store)
      if (stores.length > 0) all.set(range, stores)
    }
    return all
  }

  /** Time until the next failure is forgotten; null if there is none. */
  waitMs(nowMs: number): number | null {
    const leftMs = [...this.#failedMs.values()]
      .flatMap((failedMs) => [...failedMs.values()])
      .map((ms) => ms + FORGOTTEN_AFTER_MS - nowMs)
      .filter((ms) => ms > 0)
    return leftMs.length > 0 ? Math.min(...leftMs) : null
  }

  /** @param here ranges that the store hosts */
  prune(here: ReadonlySet<RangeId>, nowMs: number): void {
    for (const [range, failedMs] of this.#failedMs) {
      for (const [store, ms] of failedMs) if (nowMs - ms >= FORGOTTEN_AFTER_MS) failedMs.delete(store)
      if (failedMs.size === 0 || !here.has(range)) this.#failedMs.delete(range)
    }
  }
}
