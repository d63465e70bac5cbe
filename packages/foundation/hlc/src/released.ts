import type { HlcTimestamp } from './hybrid-clock.ts'

/** @deprecated Use `HlcTimestamp`. */
export type HlcStamp = HlcTimestamp
