/**
 * Chooses the voters that may take over a range from this store, for a drain, a stop, low disk space or compaction debt.
 *
 * The order is `leaderRank`, as for `rankOf` in the balancers' eligible.ts, but the evidence differs. A balancer uses only gossip, so
 * that every node reaches the same decision. A store must act at once, also while gossip is late or the balancers are disabled,
 * so it also uses its own connections and the voters' replies.
 */
import type { StoreId } from '@base-kv/base'
import { impairmentLimits, leaderRank, poorlyLinked, type ReplicaDescriptor, voterImpairment } from '@base-kv/landscape'
import type { v1 } from '@base-kv/protocol'
import type { Range } from '@base-kv/range'
import type { WritePacer } from '../pacing/write-pacer.ts'
import type { SpaceGuard } from '../replicas/space-guard.ts'
import type { StoreContext } from '../store-context.ts'

type Gossiped = v1.StoreDescriptor.$Properties

/** Gossiped descriptors are immutable, and reused until they change. */
const replicasOf = new WeakMap<Gossiped, ReadonlyMap<unknown, v1.RangeDescriptor.$Properties>>()

export class Successors {
  readonly #context: StoreContext
  readonly #space: SpaceGuard
  readonly #pacer: WritePacer

  constructor(context: StoreContext, space: SpaceGuard, pacer: WritePacer) {
    this.#context = context
    this.#space = space
    this.#pacer = pacer
  }

  /**
   * The other voters in groups of equal rank, the best first. Unless this store is stopping, they include only the voters
   * that rank above it.
   */
  of(range: Range, isStopping: boolean): StoreId[][] {
    const { id, deps, storage, leaving } = this.#context
    const described = range.describe()
    const gossiped = deps.gossipedStores()
    const poor = poorlyLinked(gossiped)
    const reachable = this.#context.reachable()
    const { voters } = described.config
    const isLow = (voter: StoreId): boolean =>
      voter === id
        ? storage.space.low
        : gossiped.some((one) => one.id === voter && one.lowSpace) || this.#space.isShort({ store: voter })
    const writable = voters.filter((voter) => (voter === id || reachable.includes(voter)) && !isLow(voter))
    const spaceHandicap = 2 * writable.length > voters.length ? 'isLowOnSpace' : 'isLowLikeOthers'
    const ownRank = leaderRank({
      [spaceHandicap]: isLow(id),
      isLeaving: leaving !== 'no',
      hasSlowDisk: this.#pacer.isInDeepDebt,
    })
    const byRank = new Map<number, StoreId[]>()
    for (const voter of voters) {
      if (voter === id) continue
      const store = gossiped.find((one) => one.id === voter) ?? { id: voter }
      const rank = leaderRank({
        ...this.#diskHandicaps(voter, store, described),
        [spaceHandicap]: isLow(voter),
        isUnreachable: !reachable.includes(voter),
        isPoorlyLinked: poor.has(voter),
        isLeaving: (store.leaving ?? 'no') !== 'no',
      })
      if (isStopping || rank < ownRank) byRank.getOrInsertComputed(rank, () => []).push(voter)
    }
    return [...byRank].sort(([a], [b]) => a - b).map(([, voters]) => voters)
  }

  /** A voter's own replies are newer than gossip, but it sends none while its ranges hibernate. So either source counts. */
  #diskHandicaps(voter: StoreId, store: Gossiped, leader: ReplicaDescriptor) {
    const replicas = replicasOf.getOrInsertComputed(store, () => new Map(store.ranges?.map((one) => [one.id, one])))
    // Gossip may not have brought the descriptor of a new replica yet.
    const kind = voterImpairment(store, replicas.get(leader.id) ?? { applyLagMs: 0 }, leader)?.kind
    const limit = this.#pacer.limitOf(voter)
    const syncMs = limit ? this.#context.peers.of(voter).syncMs : 0
    return {
      isBehind: kind === 'stalled' || kind === 'lagging' || syncMs >= impairmentLimits.stalledMs,
      hasSlowDisk:
        kind === 'slowDisk' ||
        syncMs >= impairmentLimits.slowSyncMs ||
        (limit?.bytesPerSecond ?? Infinity) < impairmentLimits.writeLimitBytesPerSecond,
    }
  }
}
