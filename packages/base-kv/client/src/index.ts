/** The documented API, which public.ts lists by name. */
export * from './public.ts'

// Released, but undocumented. The list does not grow.
/** @internal */
// prettier-ignore
export {
  allMembers, assessHealth, chosenRange, type ClusterHealth, type ClusterMember, type ClusterObservation, clusterView,
  type ClusterView, confirmLost, decommissionObstacles, drainObstacles, findStore, healthProblem, type HealthProblem,
  healthSeverities, type HintView, inParallel, isAvailable, isFullyServed, isOutage, type KeysRecreation, lostMembers,
  missingReplicas, type NodeHealth, type NodeLifecycle, nodeOrStore, type NodeView, observeCluster, parseBytes,
  planRemoval, prepareRecovery, type RangeRecovery, type RangeSelector, rangesMeetingAt, type RangeView, recoverCluster,
  type Recovery, recoveryRefusal, type RecoveryReport, type RecoveryRequest, repairHint, type ReplicaMove,
  type ReplicaView, runRecovery, type ServiceHealth, shortStore, showBytes, showBytesShort, showRef, showSpan, showText,
  soundReplicas, spareVoters, stopHint, stopObstacles, type StoreRef, surveyServices,
} from './internal.ts'
/** @internal */
export { type WantedRange } from './released.ts'
