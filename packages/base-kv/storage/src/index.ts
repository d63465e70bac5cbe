/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  type Applied, ballastIn, type Change, type Compacted, type DataStats, type DiskSpace, dividedKeys, durableFile,
  emptySnapshot, type Engine, type EngineBatch, type EngineIterator, type EngineSlice, type EngineView, entriesOf,
  type FoundRange, HAS_META, type Installation, isPlain, type IterateOptions, type Key, keyBytes,
  type KeySpace, keyText, type LateValue, type LevelEngineOptions, type LoadOptions, type LoadPosition, type LogAppend,
  type LogBatch, type LogEngine, type LogEngineName, type LogStats, type LogStore, type LogView, makeDirectoryDurably,
  MemoryBudget, MemoryDisk, type MemoryDisks, memoryEngine, type Merge, metaBytes, type NewReplica, openLevelEngine,
  type Pace, packPairs, type Pair, type PairMeta, type Pairs, PairsBatch, PairsView, type RangeIterator,
  type RangeRecord, type RangeView, type Renewal, type RequestedEntries, type RightHalf, type Salvaged, salvageData,
  type ScanOptions, sizeBetween, SizeSample, type SlicePart, type SnapshotLoad, type Split, type Step, type StorageDeps,
  type StorageOptions, type StoredValue, type StoreIdentity, syncDirectory, unpackPairs, valueOf, type VersionedValue,
  type WriteCounts, writeMeta,
} from './internal.ts'
// prettier-ignore
export {
  type DataStore, openMemoryStorage, openStorage, openStorageOver, type RangeData, type Storage, type WantedEntries,
} from './released.ts'
