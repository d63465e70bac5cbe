/** Runs seeds of stores or complete nodes from the command line. */
import type { Mutant } from '../mutants.ts'
import type { SimOptions } from '../options.ts'
import { realTime } from '../process-time.ts'
import { printCatch, printCoverage, printJson, printTraceEnd, printViolation } from '../seed-report.ts'
import { type Counted, StoreCoverage } from './coverage.ts'
import type { StoresResult } from './run.ts'

export interface Runner {
  /** The command-line options that select it. */
  readonly flags: readonly string[]
  readonly run: (seed: number, write?: (line: string) => void) => Promise<StoresResult>
  /** The faults and situations that a long sweep must cover. */
  readonly wanted: readonly Counted[]
}

interface Seeds {
  readonly seeds: number
  readonly from: number
  /** Stop after this much simulated cluster time. */
  readonly hours?: number
}

/** The totals of a sweep. */
interface Sums {
  seeds: number
  events: number
  simulatedMs: number
  operations: number
  comparisons: number
  /** The slowest recovery, in election timeouts. */
  slowest: { readonly seed: number; readonly recoveryTimeouts: number }
  readonly coverage: StoreCoverage
  readonly violations: StoresResult[]
}

const HOUR_MS = 3_600_000

/** Runs consecutive seeds. `each` receives every result, and returns false to stop. */
async function sweep(
  { run }: Runner,
  { from, seeds, hours = Infinity }: Seeds,
  each: (sums: Sums, result: StoresResult) => boolean,
): Promise<Sums> {
  const coverage = new StoreCoverage()
  const sums: Sums = {
    seeds: 0,
    events: 0,
    simulatedMs: 0,
    operations: 0,
    comparisons: 0,
    slowest: { seed: from, recoveryTimeouts: 0 },
    coverage,
    violations: [],
  }
  for (let seed = from; seed < from + seeds && sums.simulatedMs < hours * HOUR_MS; seed++) {
    const result = await run(seed)
    sums.seeds++
    sums.events += result.events
    sums.simulatedMs += result.simulatedMs
    sums.operations += result.operations
    sums.comparisons += result.comparisons
    const { recoveryTimeouts } = result
    if (recoveryTimeouts > sums.slowest.recoveryTimeouts) sums.slowest = { seed, recoveryTimeouts }
    coverage.merge(result.coverage)
    if (result.violation) sums.violations.push(result)
    if (!each(sums, result)) break
  }
  return sums
}

/** @returns the exit code */
export async function runStoreSeeds(runner: Runner, options: SimOptions, mutant?: Mutant): Promise<number> {
  if (options.trace)
    return printTraceEnd(runner, await runner.run(options.from, (line) => process.stdout.write(`${line}\n`)))
  if (options.json) {
    const sums = await sweep(runner, options, () => true)
    return printJson(runner, sums, sums.coverage.missing(runner.wanted))
  }
  if (!mutant) return runSeeds(runner, options)
  return printCatch(mutant.id, await sweep(runner, options, (_, result) => result.violation === null))
}

/**
 * Runs seeds and prints progress.
 * @returns the exit code
 */
async function runSeeds(runner: Runner, range: Seeds): Promise<number> {
  const begun = realTime.nowMs()
  let printed = begun
  const sums = await sweep(runner, range, (now, result) => {
    printViolation(runner, result)
    if (realTime.nowMs() - printed > 2000) {
      printed = realTime.nowMs()
      console.log(
        `${now.seeds} seeds, ${hoursText(now.simulatedMs)}, ${now.operations} operations, ${now.events} events, ${now.violations.length} violations`,
      )
    }
    return now.violations.length < 10
  })
  const seconds = (realTime.nowMs() - begun) / 1000
  console.log(
    `${sums.seeds} seeds in ${seconds.toFixed(1)} s: ${sums.operations} operations, ${sums.events} events, ` +
      `${hoursText(sums.simulatedMs)} simulated (${(sums.simulatedMs / 1000 / seconds).toFixed(0)} x real time), ${sums.comparisons} states compared, ` +
      `slowest recovery ${sums.slowest.recoveryTimeouts.toFixed(0)} election timeouts (seed ${sums.slowest.seed})`,
  )
  return printCoverage(sums, sums.coverage.missing(runner.wanted))
}

/** Counts time per cluster, not per node. */
const hoursText = (ms: number): string => `${(ms / HOUR_MS).toFixed(2)} cluster-hours`
