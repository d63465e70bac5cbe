import type { StoreId } from '@base-kv/base'
import type { StoreDescriptor } from './descriptors.ts'

/** The live stores of one service, as one node sees them. Invariant: sorted by store ID, without duplicates. */
export interface Landscape {
  readonly stores: readonly StoreDescriptor[]
  /** Stores, live or not, that were decommissioned or replaced. Their replicas move without a grace period. */
  readonly retired?: readonly StoreId[]
}

export const emptyLandscape: Landscape = { stores: [] }

/** @param stores each id once, in any order */
export const landscapeOf = (stores: Iterable<StoreDescriptor>): Landscape => ({
  stores: [...stores].sort((a, b) => (a.id < b.id ? -1 : a.id > b.id ? 1 : 0)),
})

export const storeOf = (landscape: Landscape, id: StoreId): StoreDescriptor | undefined =>
  landscape.stores.find((store) => store.id === id)
