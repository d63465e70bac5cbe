/**
 * Divides stores into copysets: the few sets of stores that hold all voters of a range (Cidon et al., USENIX ATC 2013).
 *
 * The sets are derived from where the ranges are, so they need no state and no coordinator, and a set that is in use
 * outlasts changes among the other stores.
 */
import type { StoreId } from '@base-kv/base'
import type { FailureDomains } from './failure-domains.ts'
import { compareText, leastOf } from '../least.ts'

/** The largest group of five voters and a remainder. It has 126 sets. */
const SEARCHED_STORES_MAX = 9

export type Copyset = readonly StoreId[]

export interface LayoutInput {
  /** Their order breaks ties. */
  readonly stores: readonly StoreId[]
  /** Voters per range. */
  readonly size: number
  /** The voters of each range. */
  readonly ranges: readonly (readonly StoreId[])[]
  readonly domains: FailureDomains
  /** A set with a higher total overlap is not spread as well as it could be. */
  readonly overlapMax: number
}

/** A combination of stores, and how many ranges have their voters on it. */
interface Use {
  readonly key: string
  readonly stores: Copyset
  ranges: number
}

export class CopysetLayout {
  /** Where machines or zones differ in size, some stores may be in no set. */
  readonly sets: readonly Copyset[]
  /** How many ranges have the full number of voters, but not on a set. */
  readonly strays: number
  readonly #input: LayoutInput
  readonly #positions: ReadonlyMap<StoreId, number>
  readonly #uses = new Map<string, Use>()
  readonly #shared = new Map<StoreId, Map<StoreId, number>>()

  constructor(input: LayoutInput) {
    const { stores, size, ranges } = input
    this.#input = input
    this.#positions = new Map(stores.map((id, at) => [id, at]))
    for (const voters of ranges) this.#record(voters)
    const complete = this.#ranked().filter((use) => use.stores.length === size)
    const free = new Set(stores)
    const disjoint: Copyset[] = []
    const take = (set: Copyset): void => {
      disjoint.push(set)
      for (const id of set) free.delete(id)
    }
    for (const use of complete)
      if (use.stores.every((id) => free.has(id)) && this.#isSpread(use.stores)) take(use.stores)
    for (let set = this.#newSet([...free]); set; set = this.#newSet([...free])) take(set)
    disjoint.sort((a, b) => compareText(this.#keyOf(a), this.#keyOf(b)))
    this.sets = free.size > 0 && free.size < size ? this.#withRemainder(disjoint, [...free], complete) : disjoint
    this.strays = complete.reduce((sum, use) => sum + use.ranges, 0) - this.#rangesOn(this.sets)
  }

  #record(voters: readonly StoreId[]): void {
    const key = this.#keyOf(voters)
    const use = this.#uses.get(key)
    if (use) use.ranges++
    else {
      const stores = key.split('').map((char) => this.#input.stores[char.charCodeAt(0)] as StoreId)
      this.#uses.set(key, { key, stores, ranges: 1 })
    }
  }

  /**
   * First the combinations that make up the largest part of their stores' ranges. By that measure a set of new stores
   * wins with its first range, so the layout does not change while it fills.
   */
  #ranked(): Use[] {
    const uses = [...this.#uses.values()]
    const totals = new Map<StoreId, number>()
    for (const { stores, ranges } of uses) for (const id of stores) totals.set(id, (totals.get(id) ?? 0) + ranges)
    return uses
      .map((use) => ({ use, part: use.stores.reduce((sum, id) => sum + use.ranges / (totals.get(id) as number), 0) }))
      .sort((a, b) => b.part - a.part || compareText(a.use.key, b.use.key))
      .map(({ use }) => use)
  }

  /** Keeps together the stores that share ranges, and draws on the largest domains first, so that the rest can be spread too. */
  #newSet(free: readonly StoreId[]): Copyset | undefined {
    const { size, domains, stores } = this.#input
    if (free.length < size) return undefined
    const set: StoreId[] = []
    while (set.length < size) {
      const rest = free.filter((id) => !set.includes(id))
      const next = leastOf(rest, (id) => [
        domains.overlap(id, set),
        -this.#sharedRanges(id, set),
        -domains.overlap(id, rest),
        (set.length === 0 ? -1 : 1) * this.#sharedRanges(id, rest),
      ])
      set.push(next as StoreId)
    }
    return this.#isSpread(set) ? stores.filter((id) => set.includes(id)) : undefined
  }

  /** The stores that are too few for a set of their own join one set, which is replaced by overlapping ones. */
  #withRemainder(
    disjoint: readonly Copyset[],
    remainder: readonly StoreId[],
    complete: readonly Use[],
  ): readonly Copyset[] {
    const { size, stores } = this.#input
    const isSpread = (sets: readonly Copyset[]): boolean => sets.every((set) => this.#isSpread(set))
    const host = leastOf(
      disjoint.filter((set) => isSpread(evenCover([...set, ...remainder], size))),
      (set) => [-remainder.reduce((sum, id) => sum + this.#sharedRanges(id, set), 0)],
    )
    if (host === undefined) return disjoint
    const group = stores.filter((id) => host.includes(id) || remainder.includes(id))
    // The busiest set of the group changes as ranges move. The cover that fits the most ranges does not, provided that
    // those are considered too whose first set is still unused.
    const used = complete.map((use) => use.stores).filter((set) => set.every((id) => group.includes(id)))
    const covers = [host, ...used, ...(group.length <= SEARCHED_STORES_MAX ? subsets(group, size) : [])]
      .map((first) => evenCover([...first, ...group.filter((id) => !first.includes(id))], size))
      .filter(isSpread)
    return [...disjoint.filter((set) => set !== host), ...(leastOf(covers, (sets) => [-this.#rangesOn(sets)]) ?? [])]
  }

  #isSpread(set: Copyset): boolean {
    return this.#input.domains.totalOverlap(set) <= this.#input.overlapMax
  }

  #rangesOn(sets: readonly Copyset[]): number {
    return sets.reduce((sum, set) => sum + (this.#uses.get(this.#keyOf(set))?.ranges ?? 0), 0)
  }

  /** The ranges that a store shares with each of `others`, summed. */
  #sharedRanges(store: StoreId, others: readonly StoreId[]): number {
    const shared = this.#shared.get(store) ?? new Map<StoreId, number>()
    if (!this.#shared.has(store)) {
      this.#shared.set(store, shared)
      for (const { stores, ranges } of this.#uses.values()) {
        if (stores.includes(store)) for (const id of stores) shared.set(id, (shared.get(id) ?? 0) + ranges)
      }
    }
    return others.reduce((sum, id) => sum + (id === store ? 0 : (shared.get(id) ?? 0)), 0)
  }

  /** One character per store, whatever their order. Stores that are not part of the layout are left out. */
  #keyOf(stores: readonly StoreId[]): string {
    const positions: number[] = []
    for (const id of stores) {
      const at = this.#positions.get(id)
      if (at !== undefined) positions.push(at)
    }
    return String.fromCharCode(...positions.sort((a, b) => a - b))
  }
}

/**
 * Few sets of `size` over which ranges can be divided so that every store has the same share. Follows Euclid's algorithm:
 * ABCDE gives ABC, ADE, BDE and CDE.
 */
function evenCover(stores: readonly StoreId[], size: number): Copyset[] {
  const first = stores.slice(0, size)
  const rest = stores.slice(size)
  if (rest.length === 0) return [first]
  if (rest.length >= size) return [first, ...evenCover(rest, size)]
  return [first, ...evenCover(first, size - rest.length).map((part) => [...part, ...rest])]
}

function subsets([first, ...rest]: readonly StoreId[], size: number): Copyset[] {
  if (size === 0) return [[]]
  return first === undefined ? [] : [...subsets(rest, size - 1).map((set) => [first, ...set]), ...subsets(rest, size)]
}
