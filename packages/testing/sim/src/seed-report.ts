/** The result fields and command-line output that Raft, store and node runs share. */

export interface SeedOutcome {
  readonly seed: number
  readonly violation: { readonly checker: string; readonly message: string; readonly atMs: number } | null
  /** A hash of the trace. Different hashes for one seed reveal nondeterminism. */
  readonly hash: string
  readonly events: number
  readonly simulatedMs: number
  /** The time from the end of the faults until the cluster was healthy, in election timeouts. */
  readonly recoveryTimeouts: number
}

interface Totals {
  readonly seeds: number
  readonly coverage: { readonly counts: ReadonlyMap<string, number> }
  readonly violations: readonly SeedOutcome[]
}

/** The command-line options that select a mode. */
interface Mode {
  readonly flags: readonly string[]
}

const replayCommand = ({ flags }: Mode, seed: number): string =>
  ['npm run sim --', ...flags, `--seeds 1 --from ${seed} --trace`].join(' ')

export function printViolation(mode: Mode, { seed, violation }: SeedOutcome): void {
  if (!violation) return
  console.log(`seed ${seed} violates '${violation.checker}' at ${violation.atMs.toFixed(3)} ms: ${violation.message}`)
  console.log(`replay: ${replayCommand(mode, seed)}`)
}

/** @returns the exit code, as do the functions below */
export function printTraceEnd(mode: Mode, result: SeedOutcome): number {
  console.log(`hash ${result.hash}, ${result.events} events`)
  printViolation(mode, result)
  return result.violation ? 1 : 0
}

export function printCoverage({ coverage, violations }: Totals, missing: readonly string[]): number {
  console.log([...coverage.counts].map(([name, count]) => `${name} ${count}`).join(', '))
  if (missing.length > 0) console.log(`never happened: ${missing.join(', ')}`)
  console.log(`${violations.length} violations`)
  return violations.length === 0 ? 0 : 1
}

export function printJson(mode: Mode, { coverage, violations, ...sums }: Totals, missing: readonly string[]): number {
  const broken = violations.map(({ seed, violation }) => ({ seed, ...violation, replay: replayCommand(mode, seed) }))
  console.log(JSON.stringify({ ...sums, violations: broken, missing, coverage: Object.fromEntries(coverage.counts) }))
  return broken.length === 0 ? 0 : 1
}

/** Prints the seed that caught a mutant, as JSON. A surviving mutant is a failure. */
export function printCatch(id: string, { seeds, violations: [caught] }: Totals): number {
  const { checker = null, message = null } = caught?.violation ?? {}
  console.log(JSON.stringify({ id, seeds, seed: caught?.seed ?? null, checker, message }))
  return caught ? 0 : 1
}
