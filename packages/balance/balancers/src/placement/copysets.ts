/**
 * The copysets of one evaluation: which can take ranges, and how strictly ranges keep to them.
 *
 * In a cluster with scattered ranges they are only a preference, because gathering the ranges would copy most of the
 * data. Once at most one range per store is outside them, or an operator asks for it, they are binding and outrank
 * load, bytes and count.
 *
 * Growth may copy extra data to form sets. The loss of a store may not: new sets for the remaining stores would cost up to
 * three times what it held, and its replacement would undo them. Nor may a cluster whose nodes call for unequal shares,
 * which the stores of one set cannot have.
 */
import type { StoreId } from '@base-kv/base'
import type { View } from '@base-kv/runtime/internal'
import { type Copyset, CopysetLayout } from './copyset-layout.ts'
import { evacuationProblem, isDecommissioning } from '../eligible.ts'
import type { FailureDomains } from './failure-domains.ts'
import { compareText, leastOf } from '../least.ts'
import type { OutageWaits } from '../replicas/outage-wait.ts'

/** The values of the rule `copysets`. */
export const copysetModes = { off: 0, prefer: 1, consolidate: 2 } as const

export interface CopysetSources {
  /** The voters of each range. */
  readonly ranges: readonly (readonly StoreId[])[]
  readonly domains: FailureDomains
  /** Whether a store may take replicas for the sake of balance. */
  readonly canTake: (store: StoreId) => boolean
  /** Whether disks or processors call for clearly more on some stores than on others. */
  readonly hasUnequalShares: boolean
  readonly outageWaits: OutageWaits
}

export class Copysets {
  /** The sets whose stores can all take replicas. */
  readonly usable: readonly Copyset[]
  /** How many ranges are on no set. */
  readonly strays: number
  /** Whether copies may be made only to get ranges onto sets. */
  readonly isWorthCopies: boolean
  readonly isBinding: boolean
  /** Every store is in a set, and every set is usable. */
  readonly isComplete: boolean
  readonly #byStore = new Map<StoreId, Copyset[]>()
  readonly #usableByStore = new Map<StoreId, Copyset[]>()
  /** The stores without a usable set that will have one when a restart is over. */
  readonly #waiting = new Set<StoreId>()

  /** Null where copysets are off or make no difference. With learners, a store has other peers anyway. */
  static of(view: View, sources: CopysetSources): Copysets | null {
    const { copysets = copysetModes.off, votersPerRange = 1, learnersPerRange } = view.rules
    if (copysets === copysetModes.off || votersPerRange === 1 || learnersPerRange !== 0) return null
    // By node name, so that the services of a new cluster choose the same nodes.
    const live = view.landscape.stores
      .filter((store) => !isDecommissioning(store, view) && !evacuationProblem(store, view))
      .sort((a, b) => compareText(a.node, b.node) || compareText(a.id, b.id))
      .map(({ id }) => id)
    const absent = mayReturn(view, sources.outageWaits).filter((id) =>
      sources.ranges.some((voters) => voters.includes(id)),
    )
    // With one store more than voters, an even share takes every possible set.
    return live.length + absent.length > votersPerRange + 1 ? new Copysets(view, sources, live, absent) : null
  }

  private constructor(view: View, sources: CopysetSources, live: StoreId[], absent: StoreId[]) {
    const { ranges, domains, canTake, hasUnequalShares } = sources
    const size = view.rules.votersPerRange as number
    const stores = [...live, ...absent]
    const overlapMax = domains.leastOverlap(live, size)
    const { sets, strays } = new CopysetLayout({ stores, size, ranges, domains, overlapMax })
    const isRestarting = (id: StoreId): boolean => {
      const health = view.health.get(id)
      return absent.includes(id) || (health?.isFlapping === true && (health.restarts ?? 1) <= 1)
    }
    // A failed move does not show which new store was at fault. Unless a restart explains it, single moves identify the
    // store.
    const failed = new Set([...view.failedNewcomers.values()].flat())
    const hasFailed = (set: Copyset): boolean =>
      set.some((id) => failed.has(id)) && !set.some((id) => view.health.get(id)?.restarts)
    this.usable = sets.filter((set) => set.every(canTake) && !hasFailed(set))
    const restarting = sets.filter(
      (set) => set.some(isRestarting) && set.every((id) => canTake(id) || isRestarting(id)),
    )
    for (const id of stores) {
      const own = sets.filter((set) => set.includes(id))
      const usable = own.filter((set) => this.usable.includes(set))
      this.#byStore.set(id, own)
      this.#usableByStore.set(id, usable)
      if (usable.length === 0 && own.some((set) => restarting.includes(set))) this.#waiting.add(id)
    }
    this.strays = strays
    const consolidates = view.rules.copysets === copysetModes.consolidate
    this.isWorthCopies = consolidates || !(hasShrunk(view, absent) || hasUnequalShares)
    this.isBinding = consolidates || (this.isWorthCopies && strays <= stores.length)
    this.isComplete = this.usable.length === sets.length && stores.every((id) => this.usableWith(id).length > 0)
  }

  usableWith(store: StoreId): readonly Copyset[] {
    return this.#usableByStore.get(store) ?? []
  }

  /** Whether one set contains all of `voters`. */
  contains(voters: readonly StoreId[]): boolean {
    const sets = this.#byStore.get(voters[0] as StoreId) ?? []
    return sets.some((set) => voters.every((id) => set.includes(id)))
  }

  /** Whether `voters` include a whole set. */
  isWithin(voters: readonly StoreId[]): boolean {
    return voters.some((id) => this.#byStore.get(id)?.some((set) => set.every((one) => voters.includes(one))))
  }

  /** Whether a store gets no replicas for now, because another store of its set is restarting. */
  isWaiting(store: StoreId): boolean {
    return this.#waiting.has(store)
  }

  /** Whether a single voter may move to `to` for balance, regardless of sets. A store without a usable set needs that. */
  allowsSwap(voters: readonly StoreId[], to: StoreId): boolean {
    if (this.isWaiting(to)) return false
    return !this.isBinding || this.usableWith(to).length === 0 || !this.contains(voters)
  }
}

/** The stores that are down, but not yet due for replacement. They keep their place in their sets. */
const mayReturn = ({ health, landscape }: View, waits: OutageWaits): StoreId[] =>
  [...health]
    .filter(([id, { isLive, forMs }]) => !isLive && forMs < waits.of(id).limit)
    .map(([id]) => id)
    .filter((id) => !landscape.retired?.includes(id))
    .sort()

/**
 * Whether a store is being decommissioned, or one is gone and none has joined since.
 * @param absent may still return
 */
function hasShrunk(view: View, absent: readonly StoreId[]): boolean {
  if (view.landscape.stores.some((store) => isDecommissioning(store, view))) return true
  const changes = [...view.health].filter(([id, { isLive, restarts }]) => (isLive ? !restarts : !absent.includes(id)))
  return leastOf(changes, ([, { forMs }]) => [forMs])?.[1].isLive === false
}
