import { withMembers } from '@base-kv/base/internal'
import { poolReads } from '@base-kv/storage/internal'
import { Store as WorkingStore } from './store.ts'
import type { StoreDeps as WorkingDeps, StoreOptions } from './store-deps.ts'

export interface StoreDeps extends Omit<WorkingDeps, 'poolReads'> {}

type StoreArguments = [options: StoreOptions, deps: StoreDeps]
export type Store = WorkingStore
/** Not a subclass, because the stores of a node must be instances of it too. */
export const Store = new Proxy(WorkingStore, {
  construct: (target, [options, deps]: StoreArguments, newTarget) =>
    Reflect.construct(target, [options, withMembers<WorkingDeps>(deps, { poolReads })], newTarget),
}) as unknown as new (...args: StoreArguments) => Store

/** @deprecated The types of `levelRequest` and `levelReply` in transport/peer-messages.ts. */
export const LevelMessage = { request: 130, reply: 131 } as const
