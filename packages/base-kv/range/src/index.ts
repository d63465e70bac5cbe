/** base-kv/range: one replicated range. Start with range.ts. */
export * from './log/command-batch.ts'
export * from './log/compaction.ts'
export * from './apply/coprocessor.ts'
export { LoadTrend } from './load/load-trend.ts'
export { clusterConfig } from './descriptor.ts'
export {
  currentSyncMs,
  dataStalledSinceMs,
  diskStalledMs,
  isSlowSyncUnconfirmed,
  sustainedSyncMs,
  usualSyncMs,
} from './sync-time.ts'
export * from './merge/merge-message.ts'
export type { MergePlan } from './merge/merge-apply.ts'
export type { MergeTask, Place } from './merge/merge-task.ts'
export type { MergeTarget } from './merge/merge-coordinator.ts'
export { otherFormat, unknownCommand } from './format/unsupported-format.ts'
export type { Done } from './write/proposals.ts'
export type { RangeAdmin } from './range-admin.ts'
export type { RangeDriver } from './range-driver.ts'
export type { ReadBatch } from './read/read-batch.ts'
export type { ReadConsistency } from './read/read-path.ts'
export type { RangeOptions } from './replica-context.ts'
export type { BackgroundReading, Install, CycleTime, SourceCandidate } from './replica-host.ts'
export * from './range-state.ts'
export * from './range.ts'
export { type Neighbour, ownSpans } from './change/missed-splits.ts'
export { mergedAway, planRecovery } from './change/recovery-plan.ts'
export * from './membership/replica-change.ts'
export { divergedReason, type ReplicaReport } from './check/replica-verdict.ts'
export * from './snapshot/snapshot-transfer.ts'
export type { SendReport } from './snapshot/remote-sends.ts'
export * from './log/request-id.ts'
export type { Mergee } from './apply/state-machine.ts'
export { crashOnBug, throwUncaught } from './throw-uncaught.ts'
export { decodeUpgrade, REVISION_FLOOR_MAX, revisionFloorAt, type UpgradeTarget } from './change/upgrade.ts'
export { ReplicaCounters } from './replica-counters.ts'
export { DetachedRecords } from './apply/service-records.ts'
export { RequestPage } from './apply/request-page.ts'
export { emptyRequestTable, RequestTable } from './apply/request-table.ts'
export type { BackupHold, PinnedRange } from './snapshot/backup-hold.ts'
export { logBytesMaxOf } from './log/log-budget.ts'
// Coprocessors compare their range's level with this table.
export { replayLevels } from '@base-kv/landscape'
