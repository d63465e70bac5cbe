/** The moves of replicas, and the figures by which criteria.ts judges them. */
import type { RangeId, StoreId } from '@base-kv/base'
import type { Evidence, Headroom } from '@base-kv/runtime/internal'
import type { Copysets } from './copysets.ts'
import type { Distribution } from './distribution.ts'
import type { Problem } from '../eligible.ts'
import type { FailureDomains } from './failure-domains.ts'

/** In order of priority. */
export const weighings = ['load', 'bytes'] as const
export type Weighing = (typeof weighings)[number]
export type Weights = Readonly<Record<Weighing | 'pastLoad', number>>

/** One replica moves from one store to another. */
export interface Swap {
  readonly from: StoreId
  readonly to: StoreId
  readonly why: Evidence
}

/** Several voters of a range move at once. */
export interface Relocation {
  /** The voters afterwards. */
  readonly voters: readonly StoreId[]
  readonly from: readonly StoreId[]
  readonly to: readonly StoreId[]
}

/** A range that may move one of its voters. */
export interface Giver {
  readonly range: RangeId
  readonly voters: readonly StoreId[]
  /** Voters that must not move. */
  readonly stay: readonly StoreId[]
  /** Stores that recently failed to take this range. */
  readonly avoided: readonly StoreId[]
}

/** The criteria for whose sake voters move. */
export type Purpose = 'domains' | 'diskSpace' | 'copyset' | 'load' | 'count'

/** What the criteria read of a `Placement`, which documents these members. */
export interface PlacementFacts extends Readonly<Record<keyof Weights, Distribution>> {
  readonly stores: readonly StoreId[]
  readonly domains: FailureDomains
  readonly headroom: Headroom
  readonly copysets: Copysets | null
  readonly problems: ReadonlyMap<StoreId, Problem>
  weightsOf(range: RangeId): Weights
  isFluctuating(range: RangeId): boolean
  lackingSpace(range: RangeId, stores: readonly StoreId[]): StoreId | undefined
  votersOf(store: StoreId): number
  votersOn(stores: readonly StoreId[]): number
  learnersOf(store: StoreId): number
  otherVotersOf(store: StoreId): number
  nameOf(store: StoreId): string
  veto(giver: Giver, from: StoreId, to: StoreId, purpose: Purpose): string | null
  relief(giver: Giver, from: StoreId): StoreId | undefined
  countEvidence(from: StoreId, to: StoreId): Evidence
}
