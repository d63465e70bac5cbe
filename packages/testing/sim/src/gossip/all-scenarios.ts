import { bootstrap } from './bootstrap-scenario.ts'
import { busy } from './busy-gossip.ts'
import { chaos } from './gossip-chaos.ts'
import { type GossipScenario, gossipScenarios } from './gossip-scenarios.ts'

export const scenarios: readonly GossipScenario[] = [...gossipScenarios, busy, chaos, bootstrap]
