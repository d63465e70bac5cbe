/**
 * balance/steering: runs one node's balancers, and lets operators inspect and control them. Start with
 * balancer-control.ts.
 */
export * from './choices.ts'
export * from './node-steering.ts'
export * from './plan.ts'
export type { Reported } from './reported-states.ts'
export * from './steering.ts'
export * from './pin-book.ts'
export * from './usage.ts'
export * from './what-if.ts'
