import type { Clock } from '@base-kv/base'

/** The system's monotonic clock. All processes on the machine share it, so their histories can be merged. */
export const sharedClock: Clock = {
  monotonicMs: () => Number(process.hrtime.bigint()) / 1e6,
  wallMs: () => Date.now(),
}
