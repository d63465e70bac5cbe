/** The documented API, which public.ts lists by name. */
export * from './public.ts'

// Released, but undocumented. The list does not grow.
/** @internal */
export { chosenRange, parseBytes, type RangeSelector, rangesMeetingAt, showText } from './internal.ts'
/** @internal */
// prettier-ignore
export {
  findStore, prepareRecovery, recoverCluster, repairHint, runRecovery, stopHint, stopObstacles, type WantedRange,
} from './released.ts'
/** @internal */
export { inParallel, showBytes, showBytesShort } from '@base-kv/base/internal'
/** @internal */
// prettier-ignore
export {
  allMembers, assessHealth, type ClusterHealth, type ClusterMember, type ClusterObservation, clusterView,
  type ClusterView, confirmLost, decommissionObstacles, drainObstacles, healthProblem, type HealthProblem,
  healthSeverities, type HintView, isAvailable, isFullyServed, isOutage, type KeysRecreation, lostMembers,
  missingReplicas, type NodeHealth, type NodeLifecycle, nodeOrStore, type NodeView, observeCluster, planRemoval,
  type RangeRecovery, type RangeView, type Recovery, recoveryRefusal, type RecoveryReport, type RecoveryRequest,
  type ReplicaMove, type ReplicaView, type ServiceHealth, shortStore, showRef, showSpan, soundReplicas, spareVoters,
  type StoreRef, surveyServices,
} from '@base-kv/health/internal'
