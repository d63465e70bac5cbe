/** Runs seeds of bare Raft cores from the command line. */
import type { Mutant } from './mutants.ts'
import type { SimOptions } from './options.ts'
import { runSeed } from './raft/run.ts'
import { printCatch, printCoverage, printJson, printTraceEnd, printViolation } from './seed-report.ts'
import { generalProfile, livenessProfile, type Profile } from './raft/swarm.ts'
import { sweepSeeds } from './raft/sweep.ts'

/** @returns the exit code */
export function runCores(options: SimOptions, mutant?: Mutant): number {
  const profile = options.liveness || mutant?.among === 'liveness' ? livenessProfile : generalProfile
  const { from, seeds } = options
  if (options.trace)
    return printTraceEnd(
      profile,
      runSeed(from, (line) => process.stdout.write(`${line}\n`), profile),
    )
  if (options.json) {
    const sweep = sweepSeeds(from, seeds, () => true, profile)
    return printJson(profile, sweep, sweep.coverage.missing)
  }
  if (!mutant) return runSweep(options, profile)
  const sweep = sweepSeeds(from, seeds, (_, result) => result.violation === null, profile)
  return printCatch(mutant.id, sweep)
}

/**
 * Runs seeds and prints progress.
 * @returns the exit code
 */
function runSweep({ from, seeds }: SimOptions, profile: Profile): number {
  const begun = performance.now()
  let printed = begun
  const sweep = sweepSeeds(
    from,
    seeds,
    (now, result) => {
      printViolation(profile, result)
      if (performance.now() - printed > 2000) {
        printed = performance.now()
        console.log(`${now.seeds}/${seeds} seeds, ${now.events} events, ${now.violations.length} violations`)
      }
      return now.violations.length < 10
    },
    profile,
  )
  const seconds = (performance.now() - begun) / 1000
  console.log(
    `${sweep.seeds} seeds in ${seconds.toFixed(1)} s: ${sweep.events} events (${Math.round(sweep.events / seconds)} a second), ` +
      `${(sweep.simulatedMs / 1000).toFixed(0)} simulated seconds, ${sweep.elections} elections, ${sweep.committed} entries committed, ` +
      `${sweep.acknowledged} writes acknowledged, slowest recovery ${sweep.recoveryTimeoutsMax.toFixed(1)} election timeouts`,
  )
  return printCoverage(sweep, sweep.coverage.missing)
}
