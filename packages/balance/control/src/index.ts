/**
 * balance/control: runs one node's balancers, and lets operators inspect and control them. Start with
 * balancer-control.ts.
 */
export * from './override-registers.ts'
export * from './node-balancers.ts'
export * from './plan.ts'
export type { Reported } from './reported-states.ts'
export * from './balancer-control.ts'
export * from './pin-book.ts'
export { NEW_NODES_MAX, type NewNodes, type Scenario } from './scenario.ts'
export * from './usage.ts'
export * from './what-if.ts'
