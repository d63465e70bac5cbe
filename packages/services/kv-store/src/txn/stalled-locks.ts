/** The locks of a range that have been held for so long that their transaction probably waits for an unavailable range. */
import { firstIndex, holds, type Span } from '../spans.ts'
import type { Intent, TxnTable } from './txn-table.ts'
import { keysOf, writtenKeys } from './txn.ts'

const STALLED_AFTER_MS = 1_000
const OBSERVE_EVERY_MS = 100

export class StalledLocks {
  readonly #txns: TxnTable
  readonly #firstSeenMs = new WeakMap<Intent, number>()
  #observedMs = Number.NEGATIVE_INFINITY
  #keys = new Set<string>()
  #spans: Span[] = []
  /** Sorted. */
  #exclusive: string[] = []

  constructor(txns: TxnTable) {
    this.#txns = txns
  }

  /** Called only while requests wait, so a lock's age counts from then. */
  observe(nowMs: number): void {
    if (nowMs - this.#observedMs < OBSERVE_EVERY_MS) return
    this.#observedMs = nowMs
    const stalled = this.#txns.intents.filter((intent) => {
      const sinceMs = this.#firstSeenMs.get(intent) ?? nowMs
      this.#firstSeenMs.set(intent, sinceMs)
      return nowMs - sinceMs >= STALLED_AFTER_MS
    })
    this.#keys = new Set(stalled.flatMap(({ txn }) => keysOf(txn)))
    this.#spans = stalled.flatMap(({ txn }) => txn.spans)
    this.#exclusive = stalled.flatMap(({ txn }) => writtenKeys(txn)).sort()
  }

  has(key: string): boolean {
    return this.#keys.has(key) || this.#spans.some((span) => holds(span, key))
  }

  blocksScan({ start, end }: Span): boolean {
    const next = this.#exclusive[firstIndex(this.#exclusive, (key) => key >= start)]
    return next !== undefined && next < end
  }
}
