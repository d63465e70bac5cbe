import type { BalancerControl as WorkingControl } from './balancer-control.ts'
import { type BalancedStore, NodeBalancers, type NodeBalancersDeps } from './node-balancers.ts'
import { type Registers, ruleRegisters } from './override-registers.ts'

type Added = 'pins' | 'inspect'
export interface BalancerControl extends Omit<WorkingControl, Added>, Partial<Pick<WorkingControl, Added>> {}

/** @deprecated Use `BalancerControl`. */
export type Steering = BalancerControl
/** @deprecated Use `NodeBalancers`. */
export const NodeSteering = NodeBalancers
/** @deprecated Use `NodeBalancers`. */
export type NodeSteering = NodeBalancers
/** @deprecated Use `NodeBalancersDeps`. */
export type SteeringDeps = NodeBalancersDeps
/** @deprecated Use `NodeBalancersDeps`. */
export type SteeringDoors = NodeBalancersDeps
/** @deprecated Use `BalancedStore`. */
export type SteeredStore = BalancedStore
/** @deprecated Use `Registers`. */
export type Choices = Registers
/** @deprecated Use `ruleRegisters`. */
export const ruleChoices = ruleRegisters
