/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  type BalancedStore, type BalancerState, type Change, type Changed, disableKey,
  type ExpectedRange, type IdleBalancer, type Inspector, type NamedBalancer, NodeBalancers, type NodeBalancersDeps,
  type NodeUsage, overridesOf, type Pin, PinBook, type PinBookDeps, type PinTarget, type Plan, type PlannedCommand,
  planOf, problemsOfChange, project, type Projection, type ProjectionOptions, type Registers, type Reported,
  ruleRegisters, type Scenario, type Usage, usageOf, WHAT_IF_MAX_MS,
} from './internal.ts'
// prettier-ignore
export {
  type BalancerControl, type Choices, NodeSteering, ruleChoices, type SteeredStore, type Steering, type SteeringDeps,
  type SteeringDoors,
} from './released.ts'
