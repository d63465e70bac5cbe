/** app/daemon: one node as a process. Start with node.ts. */
export { checkNode, effectiveSettings } from './check-node.ts'
export { chooseBalancers, type ChosenBalancers } from './choose-balancers.ts'
export * from './config/index.ts'
export type { NodeIoDeps } from './node-io.ts'
export { type RunningNode, startNode } from './node.ts'
export * from './run-node.ts'
export { restoreNode } from './restore-node.ts'
export type { NodeDeps } from './start/context.ts'
