/** base-kv/client: the documented API, which public.ts lists by name, and the helpers of the CLI and the admin API. */
export * from './public.ts'
export { realDeps } from './options.ts'
export { IdempotentWriter, type KeyWriter, type WriteId } from './idempotent-writer.ts'
export { snapshotCalls } from './open-client.ts'
export { checkScan } from './scan.ts'
export { parseBytes, showBytes, showBytesShort, showText } from './bytes-text.ts'
export { chosenRange, rangesMeetingAt, type RangeSelector } from './admin/chosen-range.ts'
export type { ClusterView, HintView, NodeView, RangeView, ReplicaView, StoreRef } from './admin/cluster-view.ts'
export { clusterView, shortStore, showRef } from './admin/cluster-view.ts'
export { assessHealth, assessReports, healthProblem } from './admin/health/assess-health.ts'
export { brokerProblems } from './admin/health/broker-problems.ts'
export {
  type ClusterHealth,
  type ClusterMember,
  type ClusterObservation,
  type HealthProblem,
  healthSeverities,
  type NodeHealth,
  type NodeLifecycle,
  type ServiceHealth,
} from './admin/health/health-types.ts'
export {
  drainObstacles,
  missingReplicas,
  repairHint,
  servicesOf,
  stopHint,
  stopObstacles,
} from './admin/health/node-checks.ts'
export { inParallel } from './admin/in-parallel.ts'
export { findStore } from './admin/management.ts'
export { observeCluster } from './admin/observe.ts'
export type { KeysRecreation, RangeRecovery, RecoveryReport, RecoveryRequest } from './admin/recover-cluster.ts'
export { isOutage, recoverCluster } from './admin/recover-cluster.ts'
export {
  confirmLost,
  lostMembers,
  nodeOrStore,
  prepareRecovery,
  type Recovery,
  recoveryRefusal,
  soundReplicas,
} from './admin/recovery-checks.ts'
export { runRecovery } from './admin/recovery-loop.ts'
export { decommissionObstacles, planRemoval, type ReplicaMove } from './admin/removal-plan.ts'
export { allMembers, isAvailable, isFullyServed, showSpan, spareVoters, surveyServices } from './admin/survey.ts'
