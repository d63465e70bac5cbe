/**
 * Bounds the log that a store keeps for lagging followers, so that a sick node cannot fill healthy disks. A follower whose
 * entries are dropped receives a snapshot instead.
 */
import type { RangeId } from '@base-kv/base/internal'
import { logBytesMaxOf } from '@base-kv/range/internal'
import type { StoreContext } from '../store-context.ts'

const CHECK_MS = 250
/** The share of the space above the low-space threshold that one store may use. A node has up to four. */
const FREE_SHARE = 0.1
/** A log is kept up to this size even if a snapshot of the range would be smaller. */
const RANGE_BYTES_MIN = 32 * 1024 * 1024

export class LogRetention {
  readonly #context: StoreContext
  readonly #dataBytes: (range: RangeId) => number | undefined
  #checkedMs = Number.NEGATIVE_INFINITY

  constructor(context: StoreContext, dataBytes: (range: RangeId) => number | undefined) {
    this.#context = context
    this.#dataBytes = dataBytes
  }

  tick(nowMs: number): void {
    if (nowMs - this.#checkedMs < CHECK_MS) return
    this.#checkedMs = nowMs
    const { ranges, storage } = this.#context
    const retaining = []
    for (const { id, driver } of ranges.values()) {
      const bytes = driver.retainedBytes
      if (bytes > 0) retaining.push({ id, driver, bytes })
    }
    let total = retaining.reduce((sum, { bytes }) => sum + bytes, 0)
    const { freeBytes, lowBelowBytes = 0, low } = storage.space
    const spareBytes = low ? 0 : freeBytes - lowBelowBytes
    const largestBytes = Math.max(0, ...retaining.map(({ id }) => this.#dataBytes(id) ?? 0))
    const budget = Math.min(logBytesMaxOf(largestBytes), FREE_SHARE * spareBytes)
    // The largest first, so that the fewest ranges need a snapshot.
    for (const { id, driver, bytes } of retaining.sort((a, b) => b.bytes - a.bytes)) {
      const isWorthless = bytes > Math.max(RANGE_BYTES_MIN, 2 * (this.#dataBytes(id) ?? Number.POSITIVE_INFINITY))
      if (total <= budget && !isWorthless) continue
      // A snapshot in transit is useless without the entries after it, so those go only to save the disk.
      driver.dropRetained(total > 2 * FREE_SHARE * spareBytes ? 'all' : 'forFollowers')
      total -= bytes - driver.retainedBytes
    }
  }
}
