/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  Coverage, type Fault, faults, idleGossipCost, type LargeClusterResult, measureLargeCluster, type Mutant, mutants,
  runSeed, type SeedResult, type Situation, situations, type Sweep, sweepSeeds,
} from './internal.ts'
export { costAtRest, type LargeClusterFigures } from './released.ts'
