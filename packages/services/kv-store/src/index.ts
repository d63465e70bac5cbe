/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  batches, checkKey, checkKeysAt, checkRevision, checkTtl, checkValue, decodeRequest, EMPTY, firstKey, firstOfScan,
  keyOfCommand, KV_STORE, KvCommand, KvCoprocessor, type KvLimits, KvQuery, KvRuntime, type KvRuntimeDeps,
  type KvRuntimeOptions, type KvRuntimeStore, kvService, type KvStats, locked, outside, overLimit, planRestore,
  requireKvStore, type RestoredRange, type Sized, tryDecode, WatchStats,
} from './internal.ts'
