/** balance/balancers: the built-in balancers. */
export * from './catalogue.ts'
export * from './range-leader.ts'
export * from './boundaries/range-merge.ts'
export * from './boundaries/range-split.ts'
export * from './replicas/replica-count.ts'
export * from './replicas/unreachable-replica.ts'
export { leaderProblems, rebalanceProblem } from './eligible.ts'
export { BoundaryRelief, CPU_SHORT, RELIEF_SHARE_MIN } from './boundaries/boundary-relief.ts'
