import { errorCodes, type KvErrorCode } from '@base-kv/base'
import type { Reading } from '@base-kv/http'

/** Counts errors by code. Every series starts at 0, because `rate()` misses the first increment of a new one. */
export class ErrorCounts {
  readonly #counts = new Map(Object.keys(errorCodes).map((code) => [code, 0]))
  total = 0

  record(code: KvErrorCode): void {
    this.total++
    this.#counts.set(code, (this.#counts.get(code) ?? 0) + 1)
  }

  readings(labels: Reading['labels'] = {}): Reading[] {
    return [...this.#counts].map(([code, value]) => ({ labels: { ...labels, code }, value }))
  }
}
