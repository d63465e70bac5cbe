import { withArguments, withMembers, type WithOptional } from '@base-kv/base/internal'
import { completeStorage, poolReads, type ReleasedStorage } from '@base-kv/storage/internal'
import { type CopyRates, noCopyRates } from './snapshot/snapshot-pace.ts'
import { Store as WorkingStore } from './store.ts'
import type * as working from './store-deps.ts'

export interface StoreOptions extends Omit<working.StoreOptions, 'copyRates'> {
  readonly copyRates?: Partial<CopyRates>
}

export interface StoreDeps extends Omit<WithOptional<working.StoreDeps, 'gossipedStores'>, 'poolReads' | 'storage'> {
  readonly storage: ReleasedStorage
}

export type Store = WorkingStore
export const Store = withArguments(WorkingStore, (options: StoreOptions, deps: StoreDeps) => [
  { ...options, copyRates: { ...noCopyRates, ...options.copyRates } },
  withMembers<working.StoreDeps>(
    deps,
    { poolReads, gossipedStores: () => [] },
    { storage: completeStorage(deps.storage) },
  ),
])

/** @deprecated The types of `levelRequest` and `levelReply` in transport/peer-messages.ts. */
export const LevelMessage = { request: 130, reply: 131 } as const
