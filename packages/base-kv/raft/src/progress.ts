/**
 * The leader's replication state for one member, including itself.
 *
 * - probe: the follower's last matching index is unknown. The leader sends one append and waits for the response.
 * - replicate: appends are pipelined, up to the in-flight window.
 * - snapshot: the next entry is compacted. The leader has offered a snapshot and sends no appends until it is
 *   installed.
 */
import { BURST_BYTES } from './catch-up-pace.ts'
import { Inflight } from './inflight.ts'
import type { Member, RaftOptions } from './types.ts'

export interface PeerProgress {
  readonly member: Member
  readonly self: boolean
  voter: boolean
  /**
   * The follower's durable log matches the leader's up to this index. Within a term it decreases only when the follower
   * restarts. Invariant: match < next <= last + 1.
   */
  match: number
  /** The next entry to send. */
  next: number
  state: 'probe' | 'replicate' | 'snapshot'
  /** In the probe state: an append is in flight. */
  paused: boolean
  readonly inflight: Inflight
  /** Bytes of committed entries that a busy leader may still send this follower; see CatchUpPace. */
  catchUpCredit: number
  /** Whether the latest commit did not need this voter; see spare-voters.ts. */
  isSpare: boolean
  /** The commit index last sent to the follower. */
  commitSent: number
  respondedMs: number
  /** Whether the follower has responded in this term, and has refused no shared heartbeat since. */
  isFollowing: boolean
  /** When the driver last took a shared heartbeat for the follower; see shared-heartbeats.ts. */
  sharedMs: number
  /** The follower's sync time, as of its last heartbeat response; null before the first. */
  syncMs: number | null
  /** When the follower last gained entries that were already committed, or reported that its snapshot is arriving. */
  catchingUpMs: number
  /** Whether the leader's current or last silence applies to the follower; see stuck-leader.ts. */
  isSilenced: boolean
  /** `match` at the last heartbeat response, or -1 if nothing was missing. No progress by the next suggests a lost append. */
  matchAtHeartbeat: number
  /** The latest heartbeat round that the follower acknowledged. */
  round: number
  /** In the snapshot state: the index offered, and when. */
  offered: number
  offeredMs: number
  /** The log index at which the follower agreed to hibernate, or -1. */
  sleepAckIndex: number
}

export function newPeer(
  member: Member,
  options: RaftOptions,
  at: { readonly self: boolean; readonly next: number; readonly nowMs: number },
): PeerProgress {
  return {
    member,
    self: at.self,
    voter: false,
    match: 0,
    next: at.next,
    state: 'probe',
    paused: false,
    inflight: new Inflight(options.inflightAppendsMax, options.inflightBytesMax),
    catchUpCredit: BURST_BYTES,
    isSpare: false,
    commitSent: 0,
    // A new member counts as active, or CheckQuorum could depose the leader before the first response arrives.
    respondedMs: at.nowMs,
    isFollowing: false,
    sharedMs: Number.NEGATIVE_INFINITY,
    syncMs: null,
    catchingUpMs: Number.NEGATIVE_INFINITY,
    isSilenced: false,
    matchAtHeartbeat: 0,
    round: 0,
    offered: 0,
    offeredMs: Number.NEGATIVE_INFINITY,
    sleepAckIndex: -1,
  }
}

export function toProbe(peer: PeerProgress, next: number): void {
  peer.state = 'probe'
  peer.next = Math.max(next, peer.match + 1)
  peer.sharedMs = Number.NEGATIVE_INFINITY
  peer.paused = false
  peer.inflight.clear()
}

export function toReplicate(peer: PeerProgress): void {
  peer.state = 'replicate'
  peer.next = peer.match + 1
  peer.paused = false
  peer.inflight.clear()
}

export function toSnapshot(peer: PeerProgress, offered: number, nowMs: number): void {
  peer.state = 'snapshot'
  peer.paused = false
  peer.inflight.clear()
  peer.offered = offered
  peer.offeredMs = nowMs
}
