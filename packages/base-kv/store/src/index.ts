/** base-kv/store: all ranges of one store on one machine. Start with store.ts. */
export { wireRange, wireStore } from './transport/raft-wire.ts'
export type { RangeChoice, RangePlace } from './describe/choose-ranges.ts'
export type { Renewed } from './change/recovery-fence.ts'
export * from './store.ts'
export * from './store-deps.ts'
export { sameMembers } from './change/merge-request.ts'
export { LevelMessage } from './change/level-gate.ts'
