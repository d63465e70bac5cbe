/** testing/sim: the Raft core under a simulated clock, network and disk. Start with run.ts; the command is main.ts. */
export { type LargeClusterResult, measureLargeCluster } from './balance/large-cluster.ts'
export { faults, situations, Coverage, type Fault, type Situation } from './faults.ts'
export { idleGossipCost } from './gossip/gossip-scenarios.ts'
export { mutants, type Mutant } from './mutants.ts'
export { runSeed, type SeedResult } from './raft/run.ts'
export { sweepSeeds, type Sweep } from './raft/sweep.ts'
