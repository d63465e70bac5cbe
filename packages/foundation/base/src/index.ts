/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  ADMIN_PORT_OFFSET, type Applied, armKillPoint, assert, AssertionError, type Boundary, type Clock, codeWord,
  coerceQuantities, coerceQuantity, compareEnds, compareKeys, compareStarts, contains, covers, DEFAULT_MEMORY_BYTES,
  errorCodes, formatSize, hostId, type HostId, intersect, isDurationName, keyAfter, killPoint, type KillPoint,
  killPoints, KvError, type KvErrorCode, type KvErrorOptions, lastKeyBefore, LATENCY_BOUNDS_MS, LatencyHistogram,
  limits, type Log, type LogFields, logIndex, type LogIndex, memoryShares, type MemoryShares, nearest, needsUpgrade,
  nextSteps, parseDurationMs, parseNumber, parseRangeId, parseSizeBytes, parseStoreId, PendingMap, prefixEnd,
  type Random, rangeId, type RangeId, rangeIdFromBytes, rangeIdToBytes, readWire, refuseDuplicateFields, replicaId,
  type ReplicaId, type Resolvers, sameBoundary, sameBytes, silentLog, SlidingList, storeId, type StoreId,
  storeIdFromBytes, storeIdToBytes, term, type Term, type Timers, toKvError, unreachable, wholeKeySpace, WireReader,
  wireTextBytes, WireWriter, withResolvers, WorkThrottle,
} from './internal.ts'
