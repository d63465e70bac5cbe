/** The table of `--suite elastic`. */
import { columns, count, ratio, type Table } from '../report.ts'
import { sum } from '../statistics.ts'
import { capText } from './cpu-groups.ts'
import { type ElasticResults, type ElasticRun, PERIOD_SECONDS, type Step, STEP_SECONDS } from './elastic-suite.ts'

const PERIOD_STEPS = PERIOD_SECONDS / STEP_SECONDS

const rateOf = (steps: readonly Step[]): number => sum(steps.map(({ perSecond }) => perSecond)) / steps.length

function lowestPeriod(steps: readonly Step[]): readonly Step[] {
  const periods = steps.slice(PERIOD_STEPS - 1).map((_, at) => steps.slice(at, at + PERIOD_STEPS))
  return periods.sort((a, b) => rateOf(a) - rateOf(b))[0] ?? []
}

export function elasticTable({ offBefore, offAfter, three, growing, shrinking, grownNodes = 6 }: ElasticRun): Table {
  const off = rateOf([...offBefore, ...offAfter])
  const before = three.slice(-PERIOD_STEPS)
  const best = Math.max(off, rateOf(before))
  const row = (phase: string, steps: readonly Step[], base: number, baseName: string): string[] => [
    phase,
    String(steps.at(-1)?.ranges.length),
    count(rateOf(steps)),
    count(sum(steps.map(({ errors }) => errors))),
    ratio(rateOf(steps), base),
    baseName,
  ]
  return [
    [`Period of ${PERIOD_SECONDS} s`, 'Ranges', 'Operations/s', 'Errors', 'Ratio', 'To'],
    row('Three nodes without balancers, first', offBefore, off, 'both without balancers'),
    row('Three nodes', before, off, 'both without balancers'),
    row('More nodes join: the slowest', lowestPeriod(growing), rateOf(before), 'three nodes'),
    row(
      `${grownNodes} nodes, until ${growing.length * STEP_SECONDS} s`,
      growing.slice(-PERIOD_STEPS),
      best,
      'the best three',
    ),
    row('They are removed: the slowest', lowestPeriod(shrinking), rateOf(before), 'three nodes'),
    row(
      `Three nodes again, until ${shrinking.length * STEP_SECONDS} s`,
      shrinking.slice(-PERIOD_STEPS),
      rateOf(before),
      'three nodes',
    ),
    row('Three nodes without balancers, last', offAfter, off, 'both without balancers'),
  ]
}

export function elasticReport(results: ElasticResults): string {
  const { version, keys, inFlight } = results
  const load = `${inFlight} gets and puts in flight on ${count(keys)} keys`
  return ['', `base-kv ${version}; ${load}; ${capText(results)}`, '']
    .concat(columns(elasticTable(results)), '')
    .join('\n')
}
