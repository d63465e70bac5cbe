/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  decodeRecreation, encodeRecreation, type HeldEpoch, type RangeChoice, type RangePlace, type Recreation, type Renewed,
  sameMembers, snapshotFromChunks, spansFromWire, type StoreBackup, type StoreOptions, type StoreTransport,
  type Vacancy, wireRange, wireStore,
} from './internal.ts'
export { LevelMessage, Store, type StoreDeps } from './released.ts'
