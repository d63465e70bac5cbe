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

/**
 * Counts the operations that complete between the start of the first fault and the end of the last. The others do not show
 * that the cluster withstands faults.
 * @param execute runs the schedule, and may ask for the count so far
 * @param completed the number of operations that have completed so far
 */
export async function countDuringFaults(
  schedule: readonly PlannedFault[],
  execute: (count: () => number) => Promise<void>,
  completed: () => number,
): Promise<number> {
  const firstMs = schedule.reduce((first, { beginMs }) => Math.min(first, beginMs), schedule[0]?.beginMs ?? 0)
  let before: number | undefined
  const count = (): number => (before === undefined ? 0 : completed() - before)
  await Promise.all([
    new Promise((resolve) => setTimeout(resolve, firstMs)).then(() => (before = completed())),
    execute(count),
  ])
  return count()
}
