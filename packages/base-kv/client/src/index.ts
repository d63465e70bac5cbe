/** base-kv/client: the documented API, which public.ts lists by name, and the helpers of the CLI and the admin API. */
export * from './public.ts'

// The rest is undocumented. Names that a release exported must keep working.
/** @internal */
export { parseBytes, showBytes, showBytesShort, showText } from './bytes-text.ts'
/** @internal */
export { chosenRange, rangesMeetingAt, type RangeSelector } from './admin/chosen-range.ts'
/** @internal */
export type { ClusterView, HintView, NodeView, RangeView, ReplicaView, StoreRef } from './admin/cluster-view.ts'
/** @internal */
export { clusterView, shortStore, showRef } from './admin/cluster-view.ts'
/** @internal */
export { assessHealth, healthProblem } from './admin/health/assess-health.ts'
/** @internal */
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
/** @internal */
export { drainObstacles, missingReplicas, repairHint, stopHint, stopObstacles } from './admin/health/node-checks.ts'
/** @internal */
export { inParallel } from './admin/in-parallel.ts'
/** @internal */
export { findStore } from './admin/management.ts'
/** @internal */
export { observeCluster } from './admin/observe.ts'
/** @internal */
export type { KeysRecreation, RangeRecovery, RecoveryReport, RecoveryRequest } from './admin/recover-cluster.ts'
/** @internal */
export { isOutage, recoverCluster } from './admin/recover-cluster.ts'
/** @internal */
export {
  confirmLost,
  lostMembers,
  nodeOrStore,
  prepareRecovery,
  type Recovery,
  recoveryRefusal,
  soundReplicas,
} from './admin/recovery-checks.ts'
/** @internal */
export { runRecovery } from './admin/recovery-loop.ts'
/** @internal */
export { decommissionObstacles, planRemoval, type ReplicaMove } from './admin/removal-plan.ts'
/** @internal */
export { allMembers, isAvailable, isFullyServed, showSpan, spareVoters, surveyServices } from './admin/survey.ts'
/** @internal */
export type { WantedRange } from './deprecated.ts'
