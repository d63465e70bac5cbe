/** The verdict of a run. It fails on a violation, and also, as inconclusive, if it exercised too little. */
export interface Findings {
  /** One sentence per violation of safety, such as a non-linearizable result, diverged replicas or a node that exited. */
  readonly broken: readonly string[]
  /** One sentence per violation of availability: an outage that was too long, or a cluster that did not heal. */
  readonly unavailable?: readonly string[]
  /** What was measured of availability, if anything. */
  readonly availability?: string
  /** For how long the machine kept a node from running. */
  readonly starvedMs?: number
  /** For how long the schedule stopped so that the clients could make up for starvation. */
  readonly postponedMs?: number
  /** The operations that completed during the faults. Those before and after are checked too. */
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

export const showLeaderChanges = (count: number): string => `${count} leader ${count === 1 ? 'change' : 'changes'}`

export function judge(findings: Findings): Verdict {
  const { broken, operations, leaderChanges, faults, replicas, leftOut, property = 'linearizable' } = findings
  const [first, ...others] = broken
  if (first !== undefined) {
    const more = others.length === 0 ? '' : `; and ${others.length} more`
    return { passed: false, line: `verdict: FAIL (${first}${more})` }
  }
  const { unavailable = [] } = findings
  if (unavailable.length > 0) {
    return {
      passed: false,
      line: `verdict: FAIL (${operations} operations were ${property}, but ${unavailable.join('; ')})`,
    }
  }
  const little = tooLittle(findings)
  if (little.length > 0) {
    return { passed: false, line: `verdict: FAIL (inconclusive: ${[...little, ...starvationOf(findings)].join('; ')})` }
  }
  const total = [...faults.values()].reduce((sum, count) => sum + count, 0)
  return {
    passed: true,
    line:
      `verdict: PASS ${operations} operations ${property} through ${total} faults and ${showLeaderChanges(leaderChanges)}, ` +
      `${replicas} replicas equal key by key` +
      (leftOut.length === 0 ? '' : `; SKIPPED: ${leftOut.join('; ')}`),
  }
}

/** The lines before the verdict: safety first, then availability, then what the machine contributed. */
export function summarize(findings: Findings): string[] {
  const { broken, unavailable = [], availability = 'the cluster recovered', operations, replicas } = findings
  const { property = 'linearizable', postponedMs = 0 } = findings
  // Only a cluster that has recovered is read back.
  const loss = replicas > 0 ? 'no acknowledged write was lost' : 'the data could not be read back'
  const unchecked = findings.undecided > 0 ? `, except on ${findings.undecided} keys that could not be checked` : ''
  return [
    broken.length > 0
      ? `safety: VIOLATED: ${broken[0]}`
      : `safety: ${loss}; ${operations} operations were ${property}${unchecked}`,
    unavailable.length > 0 ? `availability: VIOLATED: ${unavailable.join('; ')}` : `availability: ${availability}`,
    ...starvationOf(findings).map((text) => `note: ${text}; a starved node does not count toward a healthy majority`),
    ...(postponedMs > 0
      ? [`note: faults were postponed by ${(postponedMs / 1_000).toFixed(1)} s in all to make up for starvation`]
      : []),
  ]
}

/** Shorter starvation is normal while nodes start, and explains no failure. */
const STARVATION_SHOWN_MS = 5_000

const starvationOf = ({ starvedMs = 0 }: Findings): string[] =>
  starvedMs < STARVATION_SHOWN_MS
    ? []
    : [`the machine starved the nodes of CPU time for ${Math.round(starvedMs / 1_000)} s`]

function tooLittle({ operations, operationsMin, leaderChanges, undecided, gaps = [] }: Findings): string[] {
  return [
    ...(leaderChanges === 0 ? ['no leader change'] : []),
    ...(operations < operationsMin
      ? [`${operations} operations during the faults, expected at least ${operationsMin}`]
      : []),
    ...(undecided > 0 ? [`on ${undecided} keys the history was too concurrent to check`] : []),
    ...gaps,
  ]
}
