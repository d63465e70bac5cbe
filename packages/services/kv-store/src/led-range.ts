import type { QuorumClock } from './expiry/quorum-clock.ts'

/** What a node keeps about a range while it leads it. */
export interface LedRange {
  /** Monotonic time at which the leadership was first noticed. */
  readonly sinceMs: number
  readonly clock: QuorumClock
}
