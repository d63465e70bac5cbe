import type { LargeClusterResult } from './balance/large-cluster.ts'
import { idleGossipCost } from './gossip/gossip-scenarios.ts'

/** @deprecated Use `LargeClusterResult`. */
export type LargeClusterFigures = LargeClusterResult
/** @deprecated Use `idleGossipCost`. */
export const costAtRest = idleGossipCost
