import type { QuorumClock } from './expiry/quorum-clock.ts'
import type { RenewalGrace } from './expiry/renewal-grace.ts'
import type { KvReplica } from './kv-replica.ts'

/** What a node keeps about a range while it leads it. */
export interface LedRange {
  readonly replica: KvReplica
  readonly grace: RenewalGrace
  readonly clock: QuorumClock
}
