/** The table of `--suite elastic`. */
import { columns, count, ratio, type Table } from '../report.ts'
import { sum } from '../statistics.ts'
import { capText } from './cpu-groups.ts'
import {
  type ElasticResults,
  type ElasticRun,
  layoutOf,
  PERIOD_SECONDS,
  type Step,
  STEP_SECONDS,
} from './elastic-suite.ts'

const PERIOD_STEPS = PERIOD_SECONDS / STEP_SECONDS

const rateOf = (steps: readonly Step[]): number => sum(steps.map(({ perSecond }) => perSecond)) / steps.length

function lowestPeriod(steps: readonly Step[]): readonly Step[] {
  const periods = steps.slice(PERIOD_STEPS - 1).map((_, at) => steps.slice(at, at + PERIOD_STEPS))
  return periods.sort((a, b) => rateOf(a) - rateOf(b))[0] ?? []
}

/** When the replicas were first seen in their final places. */
function settledSeconds(steps: readonly Step[]): number {
  const layouts = steps.map(layoutOf)
  return STEP_SECONDS * (layouts.findLastIndex((layout) => layout !== '' && layout !== layouts.at(-1)) + 1)
}

export function elasticTable(run: ElasticRun): Table {
  const { offBefore, offAfter, three, growing, doubled, shrinking, grownNodes = 6 } = run
  const before = three.slice(-PERIOD_STEPS)
  const again = shrinking.slice(-PERIOD_STEPS)
  const threeNodeRate = rateOf([...offBefore, ...before, ...again, ...offAfter])
  const row = (phase: string, steps: readonly Step[]): string[] => [
    phase,
    String(steps.at(-1)?.ranges.length),
    count(rateOf(steps)),
    count(sum(steps.map(({ errors }) => errors))),
    ratio(rateOf(steps), threeNodeRate),
  ]
  return [
    [`Period of ${PERIOD_SECONDS} s`, 'Ranges', 'Operations/s', 'Errors', 'Ratio to the mean of three nodes'],
    row('Three nodes without balancers, first', offBefore),
    row('Three nodes', before),
    row('More nodes join: the slowest', lowestPeriod(growing)),
    row(`${grownNodes} nodes, which took ${settledSeconds(growing)} s to fill`, growing.slice(-PERIOD_STEPS)),
    ...(doubled ? [row('The same with twice the clients', doubled.slice(-PERIOD_STEPS))] : []),
    row('They are removed: the slowest', lowestPeriod(shrinking)),
    row(`Three nodes again, which took ${settledSeconds(shrinking)} s`, again),
    row('Three nodes without balancers, last', offAfter),
  ]
}

export function elasticReport(results: ElasticResults): string {
  const { version, keys, megabytes, inFlight } = results
  const load = `${inFlight} gets and puts in flight on ${count(keys)} keys, in ${count(megabytes)} MB of data`
  return ['', `base-kv ${version}; ${load}; ${capText(results)}`, '']
    .concat(columns(elasticTable(results)), '')
    .join('\n')
}
