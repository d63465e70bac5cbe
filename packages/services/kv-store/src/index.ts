/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  batches, checkKey, checkKeysAt, checkRevision, checkTtl, checkValue, decodeRequest, EMPTY, firstKey, firstOfScan,
  KV_STORE, KvCommand, type KvLimits, KvQuery, KvRuntime, type KvRuntimeDeps, type KvRuntimeOptions,
  type KvRuntimeStore, type KvStats, locked, outside, overLimit, planRestore, requireKvStore, type RestoredRange,
  type Sized, tryDecode, WatchStats,
} from './internal.ts'
export { keyOfCommand, KvCoprocessor, kvService } from './released.ts'
