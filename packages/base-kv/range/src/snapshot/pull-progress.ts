/** Measures how much of a snapshot has arrived, and how fast, for the replica's statistics. */
import type { RangeStatistics } from '@base-kv/landscape'

/** Shorter copies are not reported. */
const REPORTED_AFTER_MS = 1_000
/** The rate is the mean over one to two such periods, because it changes with the load and with other copies. */
const PERIOD_MS = 15_000

interface Mark {
  readonly atMs: number
  readonly bytes: number
}

export class PullProgress {
  /** The key and value bytes that have arrived, including those of earlier pulls that this one has resumed. */
  bytes = 0
  #older: Mark
  #newer: Mark

  constructor(nowMs: number) {
    this.#older = this.#newer = { atMs: nowMs, bytes: 0 }
  }

  statistics(nowMs: number): RangeStatistics {
    const { bytes } = this
    if (nowMs - this.#newer.atMs >= PERIOD_MS) [this.#older, this.#newer] = [this.#newer, { atMs: nowMs, bytes }]
    const elapsedMs = nowMs - this.#older.atMs
    if (elapsedMs < REPORTED_AFTER_MS) return {}
    return { copiedBytes: bytes, copyBytesPerSecond: Math.round((1_000 * (bytes - this.#older.bytes)) / elapsedMs) }
  }
}
