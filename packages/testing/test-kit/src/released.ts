import { BalancerHarness } from './balancer-harness.ts'

/** @deprecated Use `BalancerHarness`. */
export const Looking = BalancerHarness
/** @deprecated Use `BalancerHarness`. */
export type Looking<T> = BalancerHarness<T>
