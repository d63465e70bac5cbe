/**
 * Bounds the log that a store keeps for lagging followers, so that a sick node cannot fill healthy disks. A follower whose
 * entries are dropped receives a snapshot instead. The same limits say when the writes are outrunning a copy.
 */
import type { RangeId } from '@base-kv/base'
import { logBytesMaxOf } from '@base-kv/range'
import type { StoreContext } from '../store-context.ts'

const CHECK_MS = 250
/** The share of the space above the low-space threshold that one store may use. A node has up to four. */
const FREE_SHARE = 0.1
/** A log is kept up to this size even if a snapshot of the range would be smaller. */
const RANGE_BYTES_MIN = 32 * 1024 * 1024
/** A range's copies become urgent at this share of a limit, so that they end before the entries after them are dropped. */
const URGENT_SHARE = 0.5

/** Beyond this, a snapshot is cheaper than the log. */
const rangeBytesMaxOf = (dataBytes: number | undefined): number =>
  dataBytes === undefined ? Infinity : Math.min(logBytesMaxOf(dataBytes), Math.max(RANGE_BYTES_MIN, 2 * dataBytes))

export class LogRetention {
  readonly #context: StoreContext
  readonly #dataBytes: (range: RangeId) => number | undefined
  #checkedMs = Number.NEGATIVE_INFINITY
  readonly #nearLimit = new Set<RangeId>()

  constructor(context: StoreContext, dataBytes: (range: RangeId) => number | undefined) {
    this.#context = context
    this.#dataBytes = dataBytes
  }

  /** Whether the range's log has filled half of a limit at which it is dropped. */
  isNearLimit(range: RangeId): boolean {
    return this.#nearLimit.has(range)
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
    // The writes during a copy can be as large as its range, and the size limit of ranges leaves that much room. A smaller
    // bound would make a large range's copy start again for ever. The log still leaves as much space as it takes.
    const forCopyBytes = Math.min(largestBytes, spareBytes)
    const budget = Math.max(0, forCopyBytes, Math.min(logBytesMaxOf(largestBytes), FREE_SHARE * spareBytes))
    this.#nearLimit.clear()
    // The largest first, so that the fewest ranges need a snapshot.
    for (const { id, driver, bytes } of retaining.sort((a, b) => b.bytes - a.bytes)) {
      const share = Math.max(total / budget, bytes / rangeBytesMaxOf(this.#dataBytes(id)))
      if (share > URGENT_SHARE) this.#nearLimit.add(id)
      if (share <= 1) continue
      // A snapshot in transit is useless without the entries after it, so those go only to save the disk.
      driver.dropRetained(total > Math.max(forCopyBytes, 2 * FREE_SHARE * spareBytes) ? 'all' : 'forFollowers')
      total -= bytes - driver.retainedBytes
    }
  }
}
