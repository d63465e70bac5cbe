/** `base-kv/balancer`: what the author of a balancer needs (docs/reference/custom-balancers.md). */
export type { Balancer, Evidence, Finding, Move, Outcome, Pins, Timestamps, View } from './balancer.ts'
export type { BalancerPlugin, CustomBalancer } from './custom-factory.ts'
export type { NodeSummary } from './node-summary.ts'
export { notNegative, oddFrom1, type Rules, type RuleSpec, type RuleValue, share, wholeFrom } from './rules.ts'
export type { StoreHealth } from './store-history.ts'
