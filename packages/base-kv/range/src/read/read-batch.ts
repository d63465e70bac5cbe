/** Linearizable reads of one range whose leadership check the store sends, together with those of its other ranges. */
import type { RangeId, Term } from '@base-kv/base'
import type { Member } from '@base-kv/raft'

/** The store must settle each batch once: with a call of `confirm` that returns true, or with `fallBack`. */
export interface ReadBatch {
  readonly range: RangeId
  readonly leader: Member
  readonly term: Term
  /** Includes the leader, unless it is being removed. */
  readonly voters: readonly Member[]
  /**
   * Reports the members that followed `leader` in `term` at some time after the batch was taken.
   * @returns whether they make a quorum with the leader, in which case the reads are served
   */
  confirm(followers: readonly Member[]): boolean
  /** Leaves the reads to the range's own ReadIndex round. */
  fallBack(): void
}
