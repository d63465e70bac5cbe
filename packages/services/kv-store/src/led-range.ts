import type { RangeReader } from '@base-kv/range'
import type { QuorumClock } from './expiry/quorum-clock.ts'
import type { RenewalGrace } from './expiry/renewal-grace.ts'
import type { WriteAges } from './expiry/write-ages.ts'
import type { Span } from './spans.ts'
import type { KvState } from './state/kv-state.ts'

/** The part of a replica that expiry uses. */
export interface ExpiringReplica {
  readonly span: Span
  readonly state: KvState
  readonly reader: RangeReader
  readonly ages: WriteAges
}

/** What a node keeps about a range while it leads it. */
export interface LedRange {
  readonly replica: ExpiringReplica
  readonly grace: RenewalGrace
  readonly clock: QuorumClock
}
