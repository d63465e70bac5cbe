/**
 * Keeps leaders from filling their followers' disks.
 *
 * A store that is low on space notifies its peers. Their leaders then reject writes whose quorum would need such a
 * store, which keeps the replicas in step, so deletes still commit. If the other stores form a quorum, writes continue,
 * and the store protects itself: once its space is critical, it drops appends other than deletes and control entries.
 * Raft treats that as message loss.
 */
import { limits, type RangeId, type StoreId } from '@base-kv/base'
import type { Message } from '@base-kv/raft'
import type { Range } from '@base-kv/range'
import { SpaceState } from '../health/peer-status.ts'
import type { StoreContext } from '../store-context.ts'
import type { PeerMessage } from '../transport/peer-messages.ts'

/** Intervals, in election timeouts. An idle store ticks only once in 20 election timeouts. */
const REPEAT_AFTER = 4
const EXPIRE_AFTER = 60
const CATCH_UP_EVERY = 4

export class SpaceGuard {
  readonly #context: StoreContext
  readonly #catchUpMs = new WeakMap<Range, Map<StoreId, number>>()
  #announced: number = SpaceState.enough
  #announcedMs = Number.NEGATIVE_INFINITY
  /** When this store last announced a shortage. */
  #shortMs = Number.NEGATIVE_INFINITY
  /** Bytes still accepted while space is critical: writes in flight must commit, or they would block later deletes. */
  #allowanceBytes: number = limits.requestBytesMax

  constructor(context: StoreContext) {
    this.#context = context
  }

  tick(nowMs: number): void {
    const { electionTimeoutMs } = this.#context
    // The notice that a shortage has ended can be lost too, so it is repeated until the earlier ones have expired.
    const isRepeated =
      this.#announced !== SpaceState.enough || nowMs - this.#shortMs <= EXPIRE_AFTER * electionTimeoutMs
    const isDue = isRepeated && nowMs - this.#announcedMs >= REPEAT_AFTER * electionTimeoutMs
    if (isDue || this.#state !== this.#announced) this.#announce()
  }

  onNotice(from: StoreId, { space }: PeerMessage<'spaceNotice'>): void {
    const peer = this.#context.peers.of(from)
    peer.space = space
    peer.spaceReportedMs = this.#context.deps.clock.monotonicMs()
  }

  /** On a follower: whether the replica may take this message's entries. */
  accepts(range: Range, { entries }: Message): boolean {
    if (entries.length === 0) return true
    if (this.#state !== this.#announced) this.#announce()
    if (this.#state !== SpaceState.critical) return true
    const bytes = range.driver.growthOf(entries)
    if (bytes > this.#allowanceBytes) return false
    this.#allowanceBytes -= bytes
    return true
  }

  /** On a leader: rate-limits catch-up appends to a follower whose space is critical, since it would drop them. */
  worthSending(id: RangeId, messages: readonly Message[]): readonly Message[] {
    const range = messages.some(this.#wouldBeDropped) && this.#context.ranges.get(id)
    return range
      ? messages.filter((one) => !this.#wouldBeDropped(one) || this.#claimCatchUp(range, one.to.store))
      : messages
  }

  /** A voter that is short of space and that a quorum needs, or null. */
  blockingVoter(voters: readonly { readonly store: StoreId }[]): StoreId | null {
    if (!voters.some(this.isShort)) return null
    const reachable = new Set([this.#context.id, ...this.#context.reachable()])
    const available = voters.filter(({ store }) => reachable.has(store))
    const low = available.filter(this.isShort)
    return 2 * (available.length - low.length) > voters.length ? null : (low[0]?.store ?? null)
  }

  /** Whether a peer has reported that it is short of space. */
  readonly isShort = ({ store }: { readonly store: StoreId }): boolean => this.#spaceOf(store) !== SpaceState.enough

  readonly #wouldBeDropped = ({ to, entries, commit }: Message): boolean =>
    (entries[0]?.index ?? Infinity) <= commit && this.#spaceOf(to.store) === SpaceState.critical

  /** Whether the next catch-up append to `store` is due. If so, it counts as sent. */
  #claimCatchUp(range: Range, store: StoreId): boolean {
    const nowMs = this.#context.deps.clock.monotonicMs()
    const sentMs = this.#catchUpMs.get(range) ?? new Map<StoreId, number>()
    if (nowMs - (sentMs.get(store) ?? -Infinity) < CATCH_UP_EVERY * this.#context.electionTimeoutMs) return false
    this.#catchUpMs.set(range, sentMs.set(store, nowMs))
    return true
  }

  /** A peer repeats its notice while it is short of space, so an old one no longer counts. */
  #spaceOf(store: StoreId): number {
    const { peers, deps, electionTimeoutMs } = this.#context
    const { space, spaceReportedMs } = peers.of(store)
    if (space === SpaceState.enough) return space
    return deps.clock.monotonicMs() - spaceReportedMs > EXPIRE_AFTER * electionTimeoutMs ? SpaceState.enough : space
  }

  get #state(): number {
    const { low, critical } = this.#context.storage.space
    return critical ? SpaceState.critical : low ? SpaceState.low : SpaceState.enough
  }

  #announce(): void {
    const { deps, logger } = this.#context
    const state = this.#state
    if (state === SpaceState.critical && this.#announced !== state)
      logger.warn('disk space is critical; replicas take no more writes from their leaders')
    if (state === SpaceState.enough) this.#allowanceBytes = limits.requestBytesMax
    this.#announced = state
    this.#announcedMs = deps.clock.monotonicMs()
    if (state !== SpaceState.enough) this.#shortMs = this.#announcedMs
    for (const to of this.#context.reachable()) this.#context.send(to, 'spaceNotice', { space: state })
  }
}
