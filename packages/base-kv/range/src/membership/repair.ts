/**
 * Automatic repair: replaces a corrupt or destroyed replica with a new one on the same store. The leader learns of the
 * loss from that store's `gone` reply. A member that is merely down sends nothing and is not replaced.
 *
 * The old replica is removed, and the store rejoins as a learner under a new replica ID, pulls a snapshot and is
 * promoted. The group is one member short in between, so the pending repair is replicated for the next leader to
 * finish.
 */
import { KvError, type StoreId, storeIdFromBytes, storeIdToBytes } from '@base-kv/base'
import type { Config, Member, RaftStatus } from '@base-kv/raft'

export interface PendingRepair {
  readonly store: StoreId
  /** Whether to restore it as a voter rather than a learner. */
  readonly voter: boolean
}

/**
 * - remember: replicate the pending repair
 * - remove: remove the old replica
 * - add: add the store again, first as a learner
 * - forget: clear the pending repair
 */
export interface RepairStep {
  readonly kind: 'remember' | 'remove' | 'add' | 'forget'
  readonly repair: PendingRepair
}

const PAUSE_MIN_MS = 1_000
const PAUSE_MAX_MS = 10 * 60_000

/** The leader's local record of lost members, and its backoff. Not replicated. */
export class RepairWatch {
  // Lost members, by store. Replica IDs are never reused, so an entry stays true.
  readonly #gone = new Map<StoreId, Member>()
  #pauseMs = 0
  #nextMs = Number.NEGATIVE_INFINITY

  get idle(): boolean {
    return this.#gone.size === 0
  }

  markGone(member: Member): void {
    const known = this.#gone.get(member.store)
    if (!known || known.replica < member.replica) this.#gone.set(member.store, member)
  }

  isGone(member: Member): boolean {
    return same(this.#gone.get(member.store), member)
  }

  /** The next repair step, if any. Leader only. A member is removed only while the other voters form a live quorum. */
  step(status: RaftStatus, pending: PendingRepair | null, nowMs: number, aliveMs: number): RepairStep | null {
    if (nowMs - this.#nextMs > PAUSE_MAX_MS) this.#pauseMs = 0
    // `pending` is applied state. Compared with a later configuration, it could undo the removal of its store.
    if (nowMs < this.#nextMs || status.config.nextVoters.length > 0 || status.applied < status.configIndex) return null
    const { config } = status
    if (!pending) {
      for (const member of this.#gone.values()) {
        const voter = has(config.voters, member)
        if (!voter && !has(config.learners, member)) this.#gone.delete(member.store)
        else if (this.#quorumWithout(member, status, aliveMs)) {
          return { kind: 'remember', repair: { store: member.store, voter } }
        }
      }
      return null
    }
    const { store, voter } = pending
    const present = [...config.voters, ...config.learners].find((member) => member.store === store)
    if (!present) return { kind: 'add', repair: pending }
    if (this.isGone(present)) {
      return this.#quorumWithout(present, status, aliveMs) ? { kind: 'remove', repair: pending } : null
    }
    // Wait until the new replica has acknowledged entries. It may be the leader by now, which has no progress of its own.
    const peer = status.progress.find(({ member }) => member.store === store)
    if (!same(present, status.self) && (peer?.state !== 'replicate' || peer.match === 0)) return null
    return { kind: has(config.voters, present) === voter ? 'forget' : 'add', repair: pending }
  }

  /** Exponential backoff after a failed step, and after a completed repair, since the disk may be bad. */
  pause(nowMs: number): void {
    this.#pauseMs = Math.min(PAUSE_MAX_MS, Math.max(PAUSE_MIN_MS, 2 * this.#pauseMs))
    this.#nextMs = nowMs + this.#pauseMs
  }

  #quorumWithout(member: Member, status: RaftStatus, aliveMs: number): boolean {
    return othersDecide(status, aliveMs, (voter) => same(voter, member) || this.isGone(voter))
  }
}

/** Whether the responsive voters form a quorum without those `leftOut`, by default the leader. */
export function othersDecide(
  { config, self, progress }: RaftStatus,
  aliveMs: number,
  leftOut: (voter: Member) => boolean = (voter) => same(voter, self),
): boolean {
  const answers = (voter: Member): boolean =>
    !leftOut(voter) &&
    (same(voter, self) || progress.some((peer) => same(peer.member, voter) && peer.silentMs < aliveMs))
  return 2 * config.voters.filter(answers).length > config.voters.length
}

const same = (a: Member | undefined, b: Member): boolean => a?.store === b.store && a.replica === b.replica
const has = (list: Config['voters'], member: Member): boolean => list.some((other) => same(other, member))

/** The body of RangeCommand.repair: store id (16 bytes), voter u8; empty: none. */
export function encodeRepair(repair: PendingRepair | null): Uint8Array {
  if (!repair) return new Uint8Array(0)
  const out = new Uint8Array(17)
  out.set(storeIdToBytes(repair.store))
  out[16] = repair.voter ? 1 : 0
  return out
}

/** @throws KvError Corrupt */
export function decodeRepair(bytes: Uint8Array): PendingRepair | null {
  if (bytes.length === 0) return null
  if (bytes.length !== 17) throw new KvError('Corrupt', 'cannot decode a pending repair')
  return { store: storeIdFromBytes(bytes.subarray(0, 16)), voter: bytes[16] === 1 }
}
