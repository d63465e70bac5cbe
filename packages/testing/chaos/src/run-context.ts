/** What `runChaos` gives to the part of a run that depends on the profile, and what it expects back. */
import type { PlannedFault } from './schedule.ts'
import type { StarvationWatch } from './starvation.ts'
import type { Surroundings } from './surroundings.ts'
import type { Findings } from './verdict.ts'

export interface Work {
  readonly seconds: number
  readonly seed: number
  readonly schedule: readonly PlannedFault[]
  readonly around: Surroundings
  readonly starvation: StarvationWatch
  /** Aborted before the cluster is closed. */
  readonly signal: AbortSignal
  note(text: string): void
}

export type RunFindings = Omit<Findings, 'leftOut' | 'starvedMs'>

/** The operations that make a run conclusive. Time in which the machine starved the nodes requires a tenth as many. */
export const operationsMin = ({ seconds, starvation }: Work, perSecond: number): number =>
  Math.round(perSecond * (seconds - 0.9 * Math.min(seconds, starvation.totalMs / 1_000)))
