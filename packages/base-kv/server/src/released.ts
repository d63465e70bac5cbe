import { type Clock, type Timers, withArguments, withMembers, type WithOptional } from '@base-kv/base/internal'
import type { Store } from '@base-kv/store/internal'
import { AdmissionControl } from './admission-control.ts'
import type { Directory } from './directory.ts'
import { executeCommand } from './execute-command.ts'
import * as working from './gateway.ts'

export interface OperationForwarder extends WithOptional<working.OperationForwarder, 'hasOutlived'> {}

export type Gateway = working.Gateway
export const Gateway = withArguments(
  working.Gateway,
  (
    options: working.GatewayOptions,
    deps: {
      readonly stores: ReadonlyMap<string, Store>
      readonly forwarder: OperationForwarder
      readonly directory: Directory
      readonly clock: Clock
      readonly timers: Timers
    },
  ) => {
    const forwarder = withMembers<working.OperationForwarder>(deps.forwarder, { hasOutlived: () => false })
    return [options, withMembers<working.GatewayDeps>(deps, {}, { forwarder })]
  },
)

/** @deprecated Use `AdmissionControl`. */
export const Intake = AdmissionControl
/** @deprecated Use `AdmissionControl`. */
export type Intake = AdmissionControl
/** @deprecated Use `executeCommand`. */
export const carryOut = executeCommand
/** @deprecated Use `OperationCounts`. */
export type CarriedOut = working.OperationCounts
