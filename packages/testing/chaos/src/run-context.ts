/** What `runChaos` gives to the part of a run that depends on the profile, and what it expects back. */
import type { PlannedFault } from './schedule.ts'
import type { Surroundings } from './surroundings.ts'
import type { Findings } from './verdict.ts'

export interface Work {
  readonly seconds: number
  readonly seed: number
  readonly schedule: readonly PlannedFault[]
  readonly around: Surroundings
  /** Aborted before the cluster is closed. */
  readonly signal: AbortSignal
  note(text: string): void
}

export type RunFindings = Omit<Findings, 'leftOut'>
