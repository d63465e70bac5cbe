/**
 * The priorities of replica placement, highest first. The list decides which store gets a new voter, which moves for a lower
 * priority are forbidden, and which imbalance `balancer why` reports.
 */
import type { RangeId, StoreId } from '@base-kv/base'
import { FLUCTUATING, isNearlyEven } from '../load/fluctuation.ts'
import { leastStore } from '../least.ts'
import type { Members } from '../replicas/move-targets.ts'
import type { Giver, PlacementFacts, Purpose, Relocation, Swap, Weighing } from './placement-types.ts'

/** A range that needs a voter, with the members that it keeps. */
export interface Vacancy extends Members {
  readonly range: RangeId
  readonly avoided: readonly StoreId[]
}

interface Criterion {
  readonly name: string
  /** Whether its veto also applies to moves for the same or a higher priority. */
  readonly isStrict?: true
  /** Orders the stores that could fill a vacancy. The lowest rank wins. */
  rank?(placement: PlacementFacts, store: StoreId, vacancy: Vacancy): number
  /** Why the move would harm this criterion; null if it would not. */
  veto?(placement: PlacementFacts, giver: Giver, move: Relocation): string | null
  /**
   * The move that would help this criterion most, preferably one without a veto.
   * @param free the stores without a voter
   */
  imbalance?(placement: PlacementFacts, giver: Giver, free: readonly StoreId[]): Swap | undefined
}

const criteria: readonly Criterion[] = [
  {
    name: 'failedCopies',
    isStrict: true,
    rank: (_, store, { avoided }) => avoided.indexOf(store),
    veto: (_, { avoided }, { to }) =>
      to.some((id) => avoided.includes(id)) ? 'it recently failed to take this range' : null,
  },
  {
    name: 'domains',
    isStrict: true,
    rank: ({ domains }, store, { voters }) => domains.overlap(store, voters),
    veto({ domains }, giver, { to, voters }) {
      if (domains.totalOverlap(voters) <= domains.totalOverlap(giver.voters)) return null
      return `its ${to.some((id) => domains.sharesMachine(id, voters)) ? 'machine' : 'zone'} already has a voter`
    },
    imbalance: sharedDomain,
  },
  {
    name: 'diskSpace',
    isStrict: true,
    rank(placement, store, { range }) {
      const { headroom } = placement
      const { bytes } = placement.weightsOf(range)
      return headroom.isCrowded(store, bytes) ? headroom.fill(store, bytes) : 0
    },
    veto(placement, { range }, { from, to }) {
      const { bytes } = placement.weightsOf(range)
      const full =
        placement.lackingSpace(range, to) ??
        to.find((id) => !from.some((source) => placement.headroom.allows(source, id, bytes)))
      return full === undefined ? null : (placement.problems.get(full)?.reason ?? 'it has too little disk space')
    },
    imbalance: crowdedDisk,
  },
  {
    name: 'health',
    isStrict: true,
    rank: ({ problems }, store) => (problems.has(store) ? 1 : 0),
    veto: ({ problems }, _, { to }) => to.map((id) => problems.get(id)).find(Boolean)?.reason ?? null,
  },
  { name: 'hasData', rank: (_, store, { learners }) => (learners.includes(store) ? 0 : 1) },
  {
    name: 'copyset',
    rank: ({ copysets }, store, { voters }) =>
      copysets?.isWorthCopies && copysets.contains([...voters, store]) ? 0 : 1,
  },
  { ...weighed('load', 'the load'), imbalance: unevenLoad },
  { name: 'pastLoad', veto: keepsBalanced('pastLoad', "the last day's load") },
  weighed('bytes', 'the data'),
  {
    name: 'fluctuation',
    veto(placement, { range }, { from, to }) {
      const more = placement.votersOn(from) / from.length
      const fewer = placement.votersOn(to) / to.length
      return isNearlyEven(more, fewer) && placement.isFluctuating(range) ? FLUCTUATING : null
    },
  },
  {
    name: 'count',
    rank: (placement, store) => (placement.bytes.hasUnequalShares ? 0 : placement.votersOf(store)),
    imbalance: unevenCount,
  },
  // The remaining criteria only break ties.
  { name: 'fewestBytes', rank: ({ bytes }, store) => bytes.of(store) },
  {
    name: 'optionalCopyset',
    rank: ({ copysets }, store, { voters }) => (copysets?.contains([...voters, store]) ? 0 : 1),
  },
  { name: 'fewestLearners', rank: (placement, store) => placement.learnersOf(store) },
  { name: 'fewestOtherVoters', rank: (placement, store) => placement.otherVotersOf(store) },
]

/** The best of these stores for a new voter. */
export const bestStore = (
  placement: PlacementFacts,
  stores: readonly StoreId[],
  vacancy: Vacancy,
): StoreId | undefined =>
  leastStore(stores, (store) => criteria.map((criterion) => criterion.rank?.(placement, store, vacancy) ?? 0))

/** Why a move for the sake of `purpose` is forbidden; null if it is not. */
export function firstVeto(placement: PlacementFacts, giver: Giver, move: Relocation, purpose: Purpose): string | null {
  let outranks = true
  for (const criterion of criteria) {
    outranks &&= criterion.name !== purpose
    const veto = (outranks || criterion.isStrict) && criterion.veto?.(placement, giver, move)
    if (veto) return veto
  }
  return null
}

/** The highest priority in which a range's voters are unbalanced, and the move that would help most. */
export function firstImbalance(
  placement: PlacementFacts,
  giver: Giver,
): (Swap & { readonly purpose: Purpose }) | undefined {
  const free = placement.stores.filter((id) => !giver.voters.includes(id))
  for (const criterion of criteria) {
    const swap = criterion.imbalance?.(placement, giver, free)
    if (swap) return { ...swap, purpose: criterion.name as Purpose }
  }
  return undefined
}

function sharedDomain(placement: PlacementFacts, giver: Giver, free: readonly StoreId[]): Swap | undefined {
  const { domains } = placement
  const { voters } = giver
  for (const from of domains.isShared ? voters : []) {
    const better = free.filter((id) => domains.change(voters, from, id) < 0)
    const to = better.find((id) => placement.veto(giver, from, id, 'domains') === null) ?? better[0]
    if (to) return { from, to, why: domains.evidence(voters, voters.with(voters.indexOf(from), to)) }
  }
  return undefined
}

function crowdedDisk(placement: PlacementFacts, giver: Giver, free: readonly StoreId[]): Swap | undefined {
  const { headroom } = placement
  const from = giver.voters.find((id) => headroom.isCrowded(id))
  const to = from && (placement.relief(giver, from) ?? leastStore(free, (id) => [headroom.fill(id)]))
  if (!from || !to || headroom.isCrowded(to)) return undefined
  return { from, to, why: headroom.evidence(from, placement.nameOf(from)) }
}

function keepsBalanced(by: Weighing | 'pastLoad', noun: string): NonNullable<Criterion['veto']> {
  const reason = `${noun} would become unbalanced`
  return (placement, { range }, { from, to }) =>
    placement[by].allowsAll(from, to, placement.weightsOf(range)[by]) ? null : reason
}

function weighed(by: Weighing, noun: string): Criterion {
  return { name: by, rank: (placement, store) => placement[by].side(store), veto: keepsBalanced(by, noun) }
}

function unevenLoad(placement: PlacementFacts, giver: Giver, free: readonly StoreId[]): Swap | undefined {
  const { load } = placement
  const weight = placement.weightsOf(giver.range).load
  const from = load.matters(weight) && giver.voters.find((id) => load.side(id) > 0)
  if (!from) return undefined
  const useful = free.filter(
    (id) => load.gain(from, id, weight) > 0 && placement.veto(giver, from, id, 'load') === null,
  )
  const to = leastStore(useful.length > 0 ? useful : free, (id) => [load.of(id)])
  return to && { from, to, why: load.evidence(from, placement.nameOf(from)) }
}

function unevenCount(placement: PlacementFacts, giver: Giver, free: readonly StoreId[]): Swap | undefined {
  const from = leastStore(giver.voters, (id) => [-placement.votersOf(id)])
  if (!from) return undefined
  const emptier = free.filter((id) => placement.votersOf(from) - placement.votersOf(id) > 1)
  const useful = emptier.filter((id) => placement.veto(giver, from, id, 'count') === null)
  const to = leastStore(useful.length > 0 ? useful : emptier, (id) => [placement.votersOf(id)])
  return to && { from, to, why: placement.countEvidence(from, to) }
}
