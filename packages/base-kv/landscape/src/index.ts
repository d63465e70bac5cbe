/** base-kv/landscape: types and pure functions for the cluster view. */
export * from './claims.ts'
export * from './commands.ts'
export * from './descriptors.ts'
export * from './effective-route.ts'
export {
  debtImpairment,
  diskImpairment,
  type Impairment,
  impairmentLimits,
  poorlyLinked,
  voterImpairment,
} from './impairment.ts'
export * from './landscape.ts'
export { leaderRank } from './leader-rank.ts'
export * from './load-history.ts'
export * from './placement.ts'
export type * from './route.ts'
export * from './split-hint.ts'
export * from './store-names.ts'
export * from './level.ts'
export * from './upgrade-status.ts'
export { type DataWork, dataWork } from './data-work.ts'
