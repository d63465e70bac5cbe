import { withArguments, withMembers, type WithOptional } from '@base-kv/base/internal'
import { completeStorage, poolReads, type ReleasedStorage } from '@base-kv/storage/internal'
import { type CopyRates, noCopyRates } from './snapshot/snapshot-pace.ts'
import { Store as WorkingStore } from './store.ts'
import type * as working from './store-deps.ts'

export interface StoreDeps extends Omit<
  WithOptional<working.StoreDeps, 'gossipedStores'>,
  'poolReads' | 'copyRates' | 'storage'
> {
  readonly storage: ReleasedStorage
}

export type Store = WorkingStore
export const Store = withArguments(WorkingStore, (options: working.StoreOptions, deps: StoreDeps) => [
  options,
  withMembers<working.StoreDeps>(
    deps,
    { poolReads, gossipedStores: () => [] },
    { storage: completeStorage(deps.storage), copyRates: withMembers<CopyRates>(options.copyRates ?? {}, noCopyRates) },
  ),
])

/** @deprecated The types of `levelRequest` and `levelReply` in transport/peer-messages.ts. */
export const LevelMessage = { request: 130, reply: 131 } as const
