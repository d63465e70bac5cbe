/**
 * Tells a read that has stalled, as on a bad sector, from those of a disk that is merely saturated. The reads of a saturated
 * disk are slow because they share it, so each is charged only its share of the time that passes.
 */

/** A get reads a few blocks. It has stalled once it has been charged this much. */
const GET_CHARGE_MS_MAX = 1_000
/**
 * Any read has stalled at this age, as has a flush. No lower limit suits a scan: on a healthy disk, it may skip
 * deleted keys for seconds.
 */
const AGE_MS_MAX = 5_000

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
      if (ageMs >= AGE_MS_MAX || (isGet && this.#chargeMs - startChargeMs >= GET_CHARGE_MS_MAX)) return ageMs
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
