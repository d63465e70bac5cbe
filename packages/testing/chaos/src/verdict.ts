/** The verdict of a run. It fails on a violation, and also, as inconclusive, if it exercised too little. */
export interface Findings {
  /** One sentence per violation: a non-linearizable result, diverged replicas, or a cluster that did not heal. */
  readonly broken: readonly string[]
  readonly operations: number
  /** A run with fewer operations is inconclusive. */
  readonly operationsMin: number
  readonly leaderChanges: number
  /** Keys with too much concurrency for the checker. */
  readonly undecided: number
  readonly faults: ReadonlyMap<string, number>
  readonly replicas: number
  /** Faults that this machine does not allow, each with the reason. */
  readonly leftOut: readonly string[]
  /** What the operations were checked to be; 'linearizable' by default. */
  readonly property?: string
  /** What the profile must exercise, but this run did not. */
  readonly gaps?: readonly string[]
}

export interface Verdict {
  readonly passed: boolean
  /** `verdict: PASS …`, `verdict: FAIL (inconclusive: …)` or `verdict: FAIL (…)`. */
  readonly line: string
}

export function judge(findings: Findings): Verdict {
  const { broken, operations, leaderChanges, faults, replicas, leftOut, property = 'linearizable' } = findings
  const [first, ...others] = broken
  if (first !== undefined) {
    const more = others.length === 0 ? '' : `; and ${others.length} more`
    return { passed: false, line: `verdict: FAIL (${first}${more})` }
  }
  const little = tooLittle(findings)
  if (little.length > 0) return { passed: false, line: `verdict: FAIL (inconclusive: ${little.join('; ')})` }
  const total = [...faults.values()].reduce((sum, count) => sum + count, 0)
  return {
    passed: true,
    line:
      `verdict: PASS ${operations} operations ${property} through ${total} faults and ${leaderChanges} leader changes, ` +
      `${replicas} replicas equal key by key` +
      (leftOut.length === 0 ? '' : `; SKIPPED: ${leftOut.join('; ')}`),
  }
}

function tooLittle({ operations, operationsMin, leaderChanges, undecided, gaps = [] }: Findings): string[] {
  return [
    ...(leaderChanges === 0 ? ['no leader change'] : []),
    ...(operations < operationsMin ? [`${operations} operations, expected at least ${operationsMin}`] : []),
    ...(undecided > 0 ? [`on ${undecided} keys the history was too concurrent to check`] : []),
    ...gaps,
  ]
}
