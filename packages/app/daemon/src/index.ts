/** app/daemon: one node as a process. Start with node.ts. */
export { checkNode, effectiveSettings } from './check-node.ts'
export { chooseBalancers, type ChosenBalancers } from './choose-balancers.ts'
export * from './config/index.ts'
export type { NodeDoors } from './node-doors.ts'
export { openLog } from './node-log.ts'
export { type NodeDeps, type RunningNode, startNode, VERSION } from './node.ts'
export { realClock, realRandom, realTimers } from './real-doors.ts'
export * from './run-node.ts'
