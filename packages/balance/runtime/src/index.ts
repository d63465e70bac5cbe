/** balance/runtime, published as `base-kv/balancer`: the balancer interface, and the controller that runs it. */

// For plugin authors; see docs/reference/custom-balancers.md.
export type { Balancer, Evidence, Finding, Move, Outcome, Pins, Timestamps, View } from './balancer.ts'
export type { BalancerPlugin, CustomBalancer } from './custom-factory.ts'
export type { NodeSummary } from './node-summary.ts'
export { notNegative, oddFrom1, type Rules, type RuleSpec, type RuleValue, share, wholeFrom } from './rules.ts'
export type { StoreHealth } from './store-history.ts'

// Released, but undocumented. Plugins should not use these names, and the list does not grow.
/** @internal */
// prettier-ignore
export {
  ambiguitiesOf, type Aspect, aspects, type BalancerConflict, type BalancerFactory, type BalancerInstance,
  type BalancerProblem, type BalancerStatus, type BalancingStep, balancingSteps, type CommandResult, type Configuration,
  configure, type Configured, type ConfigureOptions, Conflicts, Controller, type ControllerDeps, type ControllerOptions,
  type ControllerSnapshot, currentWorkOf, customFactory, decide, type Decided, type Decision, DecisionLog,
  effectiveRules, evaluate, type Evaluation, explain, type Explanation, FactoryRegistry, type Failure,
  type FoundFactory, type GuardedRanges, healthOf, type InactiveRule, initialRules, instantiate, type IsolatedBalancer,
  leaderWorkOf, type LoadMeasure, LoadRecorder, MoveLog, type MoveRecord, movesOfAspect, type NamedBalancers,
  nodeWorkOf, observeStores, type Obstacle, type Override, payloadProblems, pluginFactories, PluginRunner, problemsOf,
  type RangeExplanation, RangeGuards, rangeUsage, type RangeUsage, type RangeWork, rateOf, recentDeaths,
  type RecordedReplica, replicaLoadOf, replicaWorkOf, type RuleProblem, rulesByKey, type RuleView, settingsOf,
  type Situation, splitSizeOf, type StoreHistory, type StoreRecord, type StoreView, summarizeNodes, type Suppression,
  type Suspension, sustainedWorkOf, type UnfitStores, type Verdict, viewOf, windowWorkOf, workOf,
} from './internal.ts'
/** @internal */
export { type ControllerDoors, type Look, lookAt, type Said, type Seat } from './released.ts'
