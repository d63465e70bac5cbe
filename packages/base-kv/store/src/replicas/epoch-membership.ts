/**
 * The epoch (the identity of one bootstrap) that a store belongs to. It is derived from the IDs of the store's current
 * and former ranges, and never changes, even after the last replica is removed.
 */
import { assert, parseRangeId, type RangeId } from '@base-kv/base'
import type { HeldEpoch } from '../store-deps.ts'

export class EpochMembership {
  // Invariant: set once.
  #epoch: string | null = null
  #confirmed = false

  /** @param anyConfirmed whether a local replica has applied the entry that confirms the epoch; polled until true */
  held(anyConfirmed: () => boolean): HeldEpoch | null {
    if (this.#epoch === null) return null
    if (!this.#confirmed) this.#confirmed = anyConfirmed()
    return { epoch: this.#epoch, confirmed: this.#confirmed }
  }

  hold(range: RangeId): void {
    this.#epoch ??= epochOf(range)
  }

  /** Like `hold`, for a removed, corrupt or re-created replica. These exist only in a confirmed epoch. */
  holdConfirmed(range: RangeId): void {
    this.hold(range)
    this.#confirmed = true
  }

  /**
   * Whether the store may host `range`.
   * @param known the cluster's epoch, used until the store has its own
   */
  admits(range: RangeId, known: string | null = null): boolean {
    const epoch = this.#epoch ?? known
    return epoch === null || epoch === epochOf(range)
  }
}

function epochOf(range: RangeId): string {
  const parts = parseRangeId(range)
  assert(parts, 'range ids of a store are well formed')
  return String(parts.epoch)
}
