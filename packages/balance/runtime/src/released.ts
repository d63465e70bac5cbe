import type { ConfigureOptions } from './configure.ts'
import type { ControllerDeps } from './controller.ts'
import type { BalancerInstance, Evaluation } from './decide.ts'
import { observeStores } from './store-history.ts'

/** @deprecated Use `ConfigureOptions`. */
export type Said = ConfigureOptions
/** @deprecated Use `ControllerDeps`. */
export type ControllerDoors = ControllerDeps
/** @deprecated Use `BalancerInstance`. */
export type Seat = BalancerInstance
/** @deprecated Use `Evaluation`. */
export type Look = Evaluation
/** @deprecated Use `observeStores`. */
export const lookAt = observeStores
