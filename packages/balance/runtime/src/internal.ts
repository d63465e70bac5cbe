/** balance/runtime: the balancer interface, and the controller that runs it. */
export * from './index.ts'
export type { IsolatedBalancer } from './balancer.ts'
export type { BalancerConflict, BalancerStatus, InactiveRule } from './balancer-status.ts'
export { configure } from './configure.ts'
export type { BalancerProblem, Configuration, ConfigureOptions, NamedBalancers } from './configure.ts'
export { Conflicts, movesOfAspect, type Suppression } from './conflicts.ts'
export { Controller } from './controller.ts'
export type { CommandResult, ControllerDeps, ControllerOptions, ControllerSnapshot } from './controller.ts'
export { newMembers } from './copies.ts'
export { customFactory, pluginFactories } from './custom-factory.ts'
export { decide, evaluate, mayHoldVersion, viewOf } from './decide.ts'
export type { BalancerInstance, Decision, Evaluation, Situation, Verdict } from './decide.ts'
export { type Decided, DecisionLog } from './decision-log.ts'
export { explain, type Explanation, type RangeExplanation } from './explain.ts'
export { allSpecsOf, balancingSteps } from './factory.ts'
export type { BalancerFactory, BalancingStep, RuleView, StoreView, UnfitStores } from './factory.ts'
export { FactoryRegistry, type FoundFactory } from './factory-registry.ts'
export { freeShareToKeep, freeShareToTake, Headroom, spareBytes } from './headroom.ts'
export { type Configured, instantiate, type Override, sharedRulesOf, settingsOf, splitSizeOf } from './instance.ts'
export { LoadRecorder, type RecordedReplica } from './load-recorder.ts'
export { type Aspect, aspects } from './move-effect.ts'
export { MoveLog, type MoveRecord } from './move-log.ts'
export { nodeWorkOf, summarizeNodes } from './node-summary.ts'
export { PluginRunner, type Suspension } from './plugin-runner.ts'
export { countText, percentText, rateText } from './quantities.ts'
export { type Failure, type GuardedRanges, type Obstacle, RangeGuards } from './range-guards.ts'
export { currentWorkOf, leaderWorkOf, rangeUsage, rateOf, replicaLoadOf, replicaWorkOf } from './range-usage.ts'
export { sustainedWorkOf, windowWorkOf, workOf } from './range-usage.ts'
export type { LoadMeasure, RangeUsage, RangeWork } from './range-usage.ts'
export { coerceRules, isZonesRule, ZONES_RULE } from './rule-values.ts'
export { ambiguitiesOf, effectiveRules, initialRules, payloadProblems, problemsOf, rulesByKey } from './rules.ts'
export { type AnyRuleSpec, type ListRuleSpec, type RuleProblem, validRules } from './rules.ts'
export {
  healthOf,
  observeStores,
  OUTAGE_MAX_MS,
  recentDeaths,
  type StoreHistory,
  type StoreRecord,
} from './store-history.ts'
