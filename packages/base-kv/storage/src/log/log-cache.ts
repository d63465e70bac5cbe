/** Bounds the cached entries of all logs together. The oldest durable entries are evicted first. */
import { SlidingList } from '@base-kv/base/internal'
import type { RangeLog } from './range-log.ts'

interface DurablePrefix {
  readonly log: RangeLog
  readonly upTo: number
}

const SWEEP_MIN = 1024

export class LogCache {
  readonly #bytesMax: number
  readonly #counted = new WeakMap<RangeLog, number>()
  #bytes = 0
  readonly #evictable = new SlidingList<DurablePrefix>()
  /** Queue length at which forgotten logs and entries are swept out. */
  #sweepAt = SWEEP_MIN

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  /** Call after anything that changed the log's tail. */
  count(log: RangeLog): void {
    this.#bytes += log.tailBytes - (this.#counted.get(log) ?? 0)
    this.#counted.set(log, log.tailBytes)
  }

  /** Makes the entries up to `upTo` evictable, now that they are durable. */
  markDurable(log: RangeLog, upTo: number): void {
    this.#evictable.push({ log, upTo })
    while (this.#bytes > this.#bytesMax) {
      const oldest = this.#evictable.shift()
      if (!oldest) break
      oldest.log.trimTail(oldest.upTo)
      this.count(oldest.log)
    }
    if (this.#evictable.length >= this.#sweepAt) this.#sweep()
  }

  #sweep(): void {
    const items = this.#evictable.slice(0)
    this.#evictable.clear()
    for (const item of items) {
      if (item.upTo >= item.log.tailFrom && item.log.tailBytes > 0) this.#evictable.push(item)
    }
    this.#sweepAt = Math.max(SWEEP_MIN, 2 * this.#evictable.length)
  }
}
