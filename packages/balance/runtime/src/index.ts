/** balance/runtime, published as `base-kv/balancer`: the balancer interface, and the controller that runs it. */

// For plugin authors; see docs/custom-balancers.md.
export type { Balancer, Evidence, Finding, Move, Outcome, Pins, Timestamps, View } from './balancer.ts'
export type { BalancerPlugin, CustomBalancer } from './custom-factory.ts'
export type { NodeSummary } from './node-summary.ts'
export { notNegative, oddFrom1, type Rules, type RuleSpec, type RuleValue, share, wholeFrom } from './rules.ts'
export type { StoreHealth } from './store-history.ts'

// For the daemon and the built-in balancers. Released names stay exported, but plugins should not use them.
/** @internal */
export * from './internal.ts'
