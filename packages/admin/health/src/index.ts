/** admin/health: the health of a cluster, the checks before a node stops, and recovery. Start with survey.ts. */
export type { ClusterView, HintView, NodeView, RangeView, ReplicaView, StoreRef } from './cluster-view.ts'
export { clusterView, shortStore, showRef } from './cluster-view.ts'
export { assessHealth } from './assess-health.ts'
export { isUnavailable, judgeRange } from './availability.ts'
export { brokerProblems } from './broker-problems.ts'
export { countMachines, remainingNodes, shortageOf } from './cluster-size.ts'
export {
  type ClusterHealth,
  type ClusterMember,
  type ClusterObservation,
  type HealthProblem,
  healthSeverities,
  isRemoved,
  isWriteOutage,
  type NodeHealth,
  type NodeLifecycle,
  type ServiceHealth,
} from './health-types.ts'
export { healthProblem, NODE_DOWN_HINT, shortageHint } from './hints.ts'
export { drainObstacles, missingReplicas, servicesOf } from './node-checks.ts'
export { observeCluster } from './observe.ts'
export type { KeysRecreation, RangeRecovery, RecoveryReport, RecoveryRequest } from './recovery/recover-cluster.ts'
export { isOutage, recoverCluster, type RecoveryDeps } from './recovery/recover-cluster.ts'
export {
  confirmLost,
  lostMembers,
  nodeOrStore,
  prepareRecovery,
  type Recovery,
  recoveryRefusal,
  soundReplicas,
} from './recovery/recovery-checks.ts'
export { type RecoveryPlanner, type RecoveryRound, runRecovery } from './recovery/recovery-loop.ts'
export { decommissionObstacles, planRemoval, type ReplicaMove } from './removal-plan.ts'
export { allMembers, hasReplica, isAvailable, isFullyServed, showSpan, spareVoters, surveyServices } from './survey.ts'
export {
  incomingVoters,
  isOnlyMoving,
  type NextStep,
  repairStep,
  type StopObstacle,
  stopObstacles,
  stopStep,
} from './stop-obstacles.ts'
