/** balance/steering: the balancers of one node, as operators see and control them. Start with steering.ts. */
export * from './choices.ts'
export * from './node-steering.ts'
export * from './plan.ts'
export type { Reported } from './reported-states.ts'
export * from './steering.ts'
export * from './pin-book.ts'
export * from './usage.ts'
export * from './what-if.ts'
