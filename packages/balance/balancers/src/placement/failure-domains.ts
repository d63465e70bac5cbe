/** Which stores fail together: those on one machine, and those in one zone. A store without either is on its own. */
import type { StoreId } from '@base-kv/base'
import { MACHINE_ATTRIBUTE, type StoreDescriptor } from '@base-kv/landscape'
import type { Evidence } from '@base-kv/runtime/internal'
import { leastOf } from '../least.ts'

/** Sharing a machine is worse than any amount of sharing a zone. */
const MACHINE_WEIGHT = 2 ** 20

type Domains = ReadonlyMap<StoreId, string>

export class FailureDomains {
  /** False if no two stores share a machine or a zone. */
  readonly isShared: boolean
  readonly #machines: Domains
  readonly #zones: Domains

  constructor(stores: readonly StoreDescriptor[]) {
    this.#machines = domainsOf(stores, MACHINE_ATTRIBUTE)
    this.#zones = domainsOf(stores, 'zone')
    this.isShared = this.#machines.size + this.#zones.size > 0
  }

  /** How much a store shares with `others`; 0 if nothing. Only useful for comparisons. */
  overlap(store: StoreId, others: readonly StoreId[]): number {
    if (!this.isShared) return 0
    return MACHINE_WEIGHT * sharing(this.#machines, store, others) + sharing(this.#zones, store, others)
  }

  /** The overlap of all pairs of `voters`. */
  totalOverlap(voters: readonly StoreId[]): number {
    return this.isShared ? voters.reduce((sum, id) => sum + this.overlap(id, voters), 0) / 2 : 0
  }

  /** The lowest total overlap of any `count` of the stores. A greedy choice finds it, because machines nest in zones. */
  leastOverlap(stores: readonly StoreId[], count: number): number {
    const chosen: StoreId[] = []
    while (this.isShared && chosen.length < Math.min(count, stores.length)) {
      const free = stores.filter((id) => !chosen.includes(id))
      chosen.push(leastOf(free, (id) => [this.overlap(id, chosen)]) as StoreId)
    }
    return this.totalOverlap(chosen)
  }

  /** Negative if the move spreads the voters better; positive if worse. */
  change(voters: readonly StoreId[], from: StoreId, to: StoreId): number {
    if (!this.isShared) return 0
    const rest = voters.filter((id) => id !== from)
    return this.overlap(to, rest) - this.overlap(from, rest)
  }

  areNear(a: StoreId, b: StoreId): boolean {
    return this.overlap(a, [b]) > 0
  }

  sharesMachine(store: StoreId, others: readonly StoreId[]): boolean {
    return sharing(this.#machines, store, others) > 0
  }

  /** Why the voters should change to `next`, given that this spreads them better. */
  evidence(voters: readonly StoreId[], next: readonly StoreId[]): Evidence {
    const isMachine = pairsIn(this.#machines, next) < pairsIn(this.#machines, voters)
    const domains = isMachine ? this.#machines : this.#zones
    const crowded = leastOf(voters, (id) => [-sharing(domains, id, voters)]) as StoreId
    return {
      rule: isMachine ? 'votersPerMachine' : 'votersPerZone',
      measured: sharing(domains, crowded, voters) + 1,
      limit: Math.max(...next.map((id) => sharing(domains, id, next))) + 1,
      reason: `voters share ${isMachine ? 'machine' : 'zone'} ${domains.get(crowded)}`,
    }
  }
}

/** Empty if no two stores have the same value. */
function domainsOf(stores: readonly StoreDescriptor[], attribute: string): Domains {
  const domains = new Map(stores.map(({ id, attributes }) => [id, attributes[attribute] ?? id]))
  return new Set(domains.values()).size < domains.size ? domains : new Map()
}

const pairsIn = (domains: Domains, voters: readonly StoreId[]): number =>
  voters.reduce((sum, id) => sum + sharing(domains, id, voters), 0) / 2

/** How many of `others` are in the store's domain. */
function sharing(domains: Domains, store: StoreId, others: readonly StoreId[]): number {
  const domain = domains.get(store)
  if (domain === undefined) return 0
  let count = 0
  for (const id of others) if (id !== store && domains.get(id) === domain) count++
  return count
}
