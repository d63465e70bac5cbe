/**
 * Keeps leaders from filling their followers' disks.
 *
 * A store that is low on space notifies its peers. Their leaders then reject writes whose quorum would need such a
 * store, which keeps the replicas in step, so deletes still commit. If the other stores form a quorum, writes continue,
 * and the store protects itself: once its space is critical, it drops appends other than deletes and control entries.
 * Raft treats that as message loss. This also works against leaders of earlier releases, which ignore the notices.
 */
import { limits, type StoreId } from '@base-kv/base/internal'
import type { v1 } from '@base-kv/protocol/internal'
import type { Message } from '@base-kv/raft/internal'
import type { Range } from '@base-kv/range/internal'
import type { StoreContext } from '../store-context.ts'
import { storeOf, wireStore } from '../transport/raft-wire.ts'

/** Message type of a space notice on the Raft streams. Its `index` field holds a `SpaceState`. */
export const SPACE_NOTICE_TYPE = 144

const SpaceState = { enough: 0, low: 1, critical: 2 } as const

/** Intervals, in election timeouts. An idle store ticks only once in 20 election timeouts. */
const REPEAT_AFTER = 4
const EXPIRE_AFTER = 60
const CATCH_UP_EVERY = 4

interface Notice {
  readonly state: number
  readonly receivedMs: number
}

export class SpaceGuard {
  readonly #context: StoreContext
  /** The latest notice from each peer that is low on space. */
  readonly #notices = new Map<StoreId, Notice>()
  readonly #catchUpMs = new WeakMap<Range, Map<StoreId, number>>()
  #announced: number = SpaceState.enough
  #announcedMs = Number.NEGATIVE_INFINITY
  /** Bytes still accepted while space is critical: writes in flight must commit, or they would block later deletes. */
  #allowanceBytes: number = limits.requestBytesMax

  constructor(context: StoreContext) {
    this.#context = context
  }

  tick(nowMs: number): void {
    const { electionTimeoutMs } = this.#context
    for (const [store, { receivedMs }] of this.#notices)
      if (nowMs - receivedMs > EXPIRE_AFTER * electionTimeoutMs) this.#notices.delete(store)
    const isDue = this.#announced !== SpaceState.enough && nowMs - this.#announcedMs >= REPEAT_AFTER * electionTimeoutMs
    if (isDue || this.#state !== this.#announced) this.#announce()
  }

  /** @returns false if the message is of another protocol */
  receive({ type, fromStore, index: state }: v1.RaftMessage): boolean {
    if (type !== SPACE_NOTICE_TYPE) return false
    if (fromStore.length !== 16) return true
    if (state === SpaceState.enough) this.#notices.delete(storeOf(fromStore))
    else this.#notices.set(storeOf(fromStore), { state, receivedMs: this.#context.deps.clock.monotonicMs() })
    return true
  }

  /** The peer may have restarted with more space, or its last notice may be lost. If it is still short, it says so again. */
  forget(store: StoreId): void {
    this.#notices.delete(store)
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
  isWorthSending(range: Range, { to, entries, commit }: Message): boolean {
    const [first] = entries
    if (!first || first.index > commit || this.#notices.get(to.store)?.state !== SpaceState.critical) return true
    const nowMs = this.#context.deps.clock.monotonicMs()
    const sentMs = this.#catchUpMs.get(range) ?? new Map<StoreId, number>()
    if (nowMs - (sentMs.get(to.store) ?? -Infinity) < CATCH_UP_EVERY * this.#context.electionTimeoutMs) return false
    this.#catchUpMs.set(range, sentMs.set(to.store, nowMs))
    return true
  }

  /** Whether any peer is short of space. */
  get hasNotices(): boolean {
    return this.#notices.size > 0
  }

  /** A voter that is short of space and that a quorum needs, or null. */
  blockingVoter(voters: readonly { readonly store: StoreId }[]): StoreId | null {
    if (this.#notices.size === 0) return null
    const reachable = new Set([this.#context.id, ...this.#context.reachable()])
    const available = voters.filter(({ store }) => reachable.has(store))
    const low = available.filter(({ store }) => this.#notices.has(store))
    return 2 * (available.length - low.length) > voters.length ? null : (low[0]?.store ?? null)
  }

  get #state(): number {
    const { low, critical } = this.#context.storage.space
    return critical ? SpaceState.critical : low ? SpaceState.low : SpaceState.enough
  }

  #announce(): void {
    const { id, deps, logger } = this.#context
    const state = this.#state
    if (state === SpaceState.critical && this.#announced !== state)
      logger.warn('disk space is critical; replicas take no more writes from their leaders')
    if (state === SpaceState.enough) this.#allowanceBytes = limits.requestBytesMax
    this.#announced = state
    this.#announcedMs = deps.clock.monotonicMs()
    for (const to of this.#context.reachable())
      this.#context.send(to, {
        type: SPACE_NOTICE_TYPE,
        fromStore: wireStore(id),
        toStore: wireStore(to),
        index: state,
      })
  }
}
