import { AdmissionControl } from './admission-control.ts'
import { executeCommand } from './execute-command.ts'
import type { OperationCounts } from './gateway.ts'

/** @deprecated Use `AdmissionControl`. */
export const Intake = AdmissionControl
/** @deprecated Use `AdmissionControl`. */
export type Intake = AdmissionControl
/** @deprecated Use `executeCommand`. */
export const carryOut = executeCommand
/** @deprecated Use `OperationCounts`. */
export type CarriedOut = OperationCounts
