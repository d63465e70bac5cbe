/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  builtInFactories, defaultRangesPerStore, leaderProblems, type MissingSince, rangeLeader, rangeMerge, rangeMergeRules,
  rangeSplit, rangeSplitRules, rebalanceProblem, replicaCount, type ReplicaCountDefaults, replicaCountRules,
  unreachableReplica, unreachableReplicaRules,
} from './internal.ts'
