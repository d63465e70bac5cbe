import type { HostId } from '@base-kv/base'

/**
 * - alive: not known to have failed a probe
 * - suspect: failed a probe; becomes dead unless it refutes the suspicion in time
 * - dead: did not refute in time; can return with a higher incarnation
 * - left: announced its departure, or another process has its address. Final, because host IDs are never reused.
 */
export type MemberState = 'alive' | 'suspect' | 'dead' | 'left'

export interface Member {
  readonly host: HostId
  /** `host:port`. */
  readonly address: string
  /** Raised only by the member itself, to refute a suspicion. */
  readonly incarnation: number
  readonly state: MemberState
}

/** A gossiped update about a member. */
export interface Update extends Member {
  /** The originator, or in a sync the table's sender. A suspicion is confirmed at most once by each member. */
  readonly from: HostId
}
