import type { KeyProbe } from '../key-probe.ts'
import type { Rig } from '../rig.ts'
import type { SteadyLoad } from '../steady-load.ts'
import type { Tools } from './tools.ts'

export interface EpisodeDeps {
  readonly rig: Rig
  readonly probe: KeyProbe
  readonly tools: Tools
  /** Until the result is disposed, clients and the random operator start nothing, so that ranges can hibernate. */
  idle(): Disposable
  /** Starts a load on the keys of those letters, until the result is disposed. */
  load(letters: readonly string[], valueBytes?: number): SteadyLoad
}

/**
 * One check at a random moment of a run. The nemesis is frozen meanwhile, so the faults in force stay.
 * @throws Violation
 */
export type Episode = (deps: EpisodeDeps) => Promise<void>

/** The bound in docs/concepts.md: a range with a healthy majority serves within this time, whatever its other members do. */
export const SERVES_WITHIN_MS = 30_000
