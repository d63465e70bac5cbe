/** Upper bounds of the buckets. */
export const LATENCY_BOUNDS_MS: readonly number[] = [
  0.1,
  0.25,
  0.5,
  1,
  2.5,
  5,
  10,
  25,
  50,
  100,
  250,
  500,
  1_000,
  2_500,
  5_000,
  10_000,
  Infinity,
]

/** Counts durations in fixed buckets. Recording allocates nothing, so it can run on every request. */
export class LatencyHistogram {
  /** One count for each of `LATENCY_BOUNDS_MS`; not cumulative. */
  readonly counts: number[] = LATENCY_BOUNDS_MS.map(() => 0)
  sumMs = 0

  record(durationMs: number): void {
    let bucket = 0
    while (durationMs > (LATENCY_BOUNDS_MS[bucket] as number)) bucket++
    this.counts[bucket] = (this.counts[bucket] as number) + 1
    this.sumMs += durationMs
  }
}
