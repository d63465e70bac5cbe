import { Coverage } from '../faults.ts'
import { runSeed, type SeedResult } from './run.ts'
import type { Profile } from './swarm.ts'

/** The totals of a sweep. */
export interface Sweep {
  seeds: number
  events: number
  simulatedMs: number
  committed: number
  acknowledged: number
  elections: number
  /** The slowest recovery, in election timeouts. */
  recoveryTimeoutsMax: number
  readonly coverage: Coverage
  readonly violations: SeedResult[]
}

/** Runs consecutive seeds. `each` receives every result, and returns false to stop. */
export function sweepSeeds(
  from: number,
  count: number,
  each: (sweep: Sweep, result: SeedResult) => boolean,
  profile?: Profile,
): Sweep {
  const sweep: Sweep = {
    seeds: 0,
    events: 0,
    simulatedMs: 0,
    committed: 0,
    acknowledged: 0,
    elections: 0,
    recoveryTimeoutsMax: 0,
    coverage: new Coverage(),
    violations: [],
  }
  for (let seed = from; seed < from + count; seed++) {
    const result = runSeed(seed, null, profile)
    sweep.seeds++
    sweep.events += result.events
    sweep.simulatedMs += result.simulatedMs
    sweep.committed += result.committed
    sweep.acknowledged += result.acknowledged
    sweep.elections += result.elections
    sweep.recoveryTimeoutsMax = Math.max(sweep.recoveryTimeoutsMax, result.recoveryTimeouts)
    sweep.coverage.merge(result.coverage)
    if (result.violation) sweep.violations.push(result)
    if (!each(sweep, result)) break
  }
  return sweep
}
