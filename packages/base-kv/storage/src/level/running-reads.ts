/**
 * Tells a read that has stalled, as on a bad sector, from those of a disk that is merely saturated. The reads of a saturated
 * disk are slow because they share it, so each is charged only its share of the time that passes.
 */

/** A read has stalled once it has been charged this much. A get reads a few blocks, but a scan may skip deleted keys for seconds. */
const CHARGE_MS_MAX = { get: 1_000, other: 5_000 }
/** No saturation explains a get of this age. */
const GET_AGE_MS_MAX = 5_000

export interface RunningRead {
  readonly isGet: boolean
  readonly startMs: number
  /** What a read would have been charged before this one began. */
  readonly startChargeMs: number
}

export class RunningReads {
  readonly #nowMs: () => number
  /** The oldest first. */
  readonly #reads = new Set<RunningRead>()
  /** What a read that had always been running would have been charged until `#chargedAtMs`. */
  #chargeMs = 0
  #chargedAtMs = 0

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  /** The age of the oldest read that has stalled; 0 if none has. */
  get stalledMs(): number {
    if (this.#reads.size === 0) return 0
    const nowMs = this.#charge()
    for (const { isGet, startMs, startChargeMs } of this.#reads) {
      const ageMs = nowMs - startMs
      const isCharged = this.#chargeMs - startChargeMs >= (isGet ? CHARGE_MS_MAX.get : CHARGE_MS_MAX.other)
      if (isCharged || (isGet && ageMs >= GET_AGE_MS_MAX)) return ageMs
    }
    return 0
  }

  begin(isGet: boolean): RunningRead {
    const startMs = this.#charge()
    const read: RunningRead = { isGet, startMs, startChargeMs: this.#chargeMs }
    this.#reads.add(read)
    return read
  }

  end(read: RunningRead): void {
    this.#charge()
    this.#reads.delete(read)
  }

  /** @returns the current time */
  #charge(): number {
    const nowMs = this.#nowMs()
    if (this.#reads.size > 0) this.#chargeMs += (nowMs - this.#chargedAtMs) / this.#reads.size
    this.#chargedAtMs = nowMs
    return nowMs
  }
}
