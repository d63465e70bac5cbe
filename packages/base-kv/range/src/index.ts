/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  type BackgroundReading, type BackupHold, checkReplicaTarget, CLIENT_ID_BYTES, type ClientId, clientIdAt,
  clientIdFromBytes, clientIdFromHex, clientIdToBytes, clusterConfig, type CommitHook, type Committed, compactionIndex,
  type CompactionOptions, compactLog, type Coprocessor, type CycleTime, decodeCommands, decodeMergeMessage, decodeState,
  decodeUpgrade, defaultCompactionOptions, DetachedRecords, divergedReason, type Done, emptyRequestTable,
  encodeMergeMessage, firstKind, firstState, type Install, isControlEntry, type LoadedSnapshot, LoadTrend,
  type LogShape, type Mergee, type MergeMessage, MergeMessageKind, type MergePlan, type MergeTarget, type MergeTask,
  needsOwnEntry, NewReplicaFailed, onlyBody, otherFormat, type PinnedRange, type Place, planRecovery, type RangeAdmin,
  RangeCommand, type RangeDriver, type RangeOptions, type RangeReader, type RangeWriter, type ReadBatch,
  type ReadConsistency, ReplicaCounters, type ReplicaReport, type ReplicaTarget, type ReplicatedState, type RequestId,
  type ResetOccasion, type ResetRange, REVISION_FLOOR_MAX, revisionFloorAt, sendSnapshot, type ServiceRecords,
  type SnapshotHead, type SnapshotPairs, type SnapshotPart, type SnapshotRequest, type SnapshotResume,
  type SnapshotStream, throwUncaught, unknownCommand, type UpgradeTarget, validateRequestId,
} from './internal.ts'
// prettier-ignore
export {
  changeReplicas, type Command, commandBytes, cutLog, encodeCommands, encodeState, NewcomerFailed, oddOneOut, Range,
  type RangeDeps, refuseStamp, type ReplicaChangeHost, ridesAlone, type Stamp, throwAside, type TurnTime,
} from './released.ts'
