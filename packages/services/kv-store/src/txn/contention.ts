/** What a coordinator has learned about lock conflicts. It affects only how fast transactions commit. */
import type { Clock } from '@base-kv/base'
import { anchorsOf, type Txn } from './txn.ts'

const CONTENDED_MS = 10_000
const CONTENDED_KEYS_MAX = 4096
/** A transaction that meets no conflict holds a lock for three log rounds, each of which may be forwarded. */
const WAIT_ROUNDS = 10
const WAIT_MIN_MS = 20
const WAIT_MAX_MS = 1_000
/** The weight of a new sample in the moving average. */
const SAMPLE_WEIGHT = 0.25

export class Contention {
  readonly #clock: Clock
  /** When each key stops being contended, oldest first. */
  readonly #untilMs = new Map<string, number>()
  #roundMs = 10

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** How long a prepare may wait for a lock out of key order. A deadlock lasts this long. */
  get shortWaitMs(): number {
    return Math.ceil(Math.min(WAIT_MAX_MS, Math.max(WAIT_MIN_MS, WAIT_ROUNDS * this.#roundMs)))
  }

  /** Records the duration of a command that waited for no lock. */
  recordRound(durationMs: number): void {
    this.#roundMs += SAMPLE_WEIGHT * (durationMs - this.#roundMs)
  }

  /** A refusal does not name the locked key, so all keys of the part become contended. */
  recordConflict(part: Txn): void {
    const untilMs = this.#clock.monotonicMs() + CONTENDED_MS
    for (const key of anchorsOf(part)) {
      this.#untilMs.delete(key)
      this.#untilMs.set(key, untilMs)
    }
    this.#evict()
  }

  isContended(part: Txn): boolean {
    if (this.#untilMs.size === 0) return false
    this.#evict()
    return anchorsOf(part).some((key) => this.#untilMs.has(key))
  }

  #evict(): void {
    const nowMs = this.#clock.monotonicMs()
    for (const [key, untilMs] of this.#untilMs) {
      if (untilMs > nowMs && this.#untilMs.size <= CONTENDED_KEYS_MAX) return
      this.#untilMs.delete(key)
    }
  }
}
