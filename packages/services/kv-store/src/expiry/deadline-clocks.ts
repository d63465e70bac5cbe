/**
 * Finds the long TTLs that end long before the time of day reaches their deadlines, because the clock that set them was ahead
 * or has been set back. It follows each such clock by its offset from the monotonic clock. With right clocks, it finds nothing.
 */
import type { TimedKey } from './deadlines.ts'

/** Readings of one clock differ by less than this, although they arrive with different delays. */
export const CLOCK_TOLERANCE_MS = 1_000
const CLOCKS_MAX = 16

interface DeadlineClock {
  readonly offsetMs: number
  /** The earliest and the latest deadline that it has set. */
  firstMs: number
  lastMs: number
  /** Its earlier deadlines have been examined. */
  fromMs: number
}

export class DeadlineClocks {
  #clocks: DeadlineClock[] = []

  note({ ttlMs, deadlineMs }: TimedKey, nowMs: number, wallMs: number): void {
    const startMs = deadlineMs - ttlMs
    // An older write does not tell what its clock shows now.
    if (startMs < wallMs - CLOCK_TOLERANCE_MS) return
    const offsetMs = startMs - nowMs
    const known = this.#clocks.find((one) => Math.abs(one.offsetMs - offsetMs) <= CLOCK_TOLERANCE_MS)
    if (known) {
      known.firstMs = Math.min(known.firstMs, deadlineMs)
      known.lastMs = Math.max(known.lastMs, deadlineMs)
    } else if (this.#clocks.length < CLOCKS_MAX)
      this.#clocks.push({ offsetMs, firstMs: deadlineMs, lastMs: deadlineMs, fromMs: startMs })
  }

  /** @returns the first and last deadline that each clock ahead of `wallMs` has reached since the previous call */
  takeReached(nowMs: number, wallMs: number): (readonly [number, number])[] {
    this.#clocks = this.#clocks.filter(({ lastMs }) => lastMs >= wallMs)
    return this.#clocks.flatMap((clock) => {
      const reachedMs = Math.floor(nowMs + clock.offsetMs)
      const [firstMs, lastMs] = [Math.max(clock.fromMs, clock.firstMs), Math.min(reachedMs, clock.lastMs)]
      clock.fromMs = reachedMs + 1
      return reachedMs > wallMs + CLOCK_TOLERANCE_MS && firstMs <= lastMs ? [[firstMs, lastMs] as const] : []
    })
  }

  /** Makes the next call return all deadlines that have been reached. */
  rewind(): void {
    for (const clock of this.#clocks) clock.fromMs = 0
  }
}
