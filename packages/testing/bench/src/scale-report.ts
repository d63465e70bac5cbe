/** The tables of `--suite scale`. */
import {
  columns,
  count,
  loadWarning,
  percent,
  rangesText,
  ratio,
  type Table,
  WORK_HEADER,
  workCells,
} from './report.ts'
import type { ScaleResults, ScaleRow } from './scale-suite.ts'

const PLACEMENTS: Readonly<Record<ScaleRow['placement'], string>> = {
  spread: '',
  balancers: ' placed by the balancers',
  disjoint: ' on disjoint triples (control)',
}
/** The control's rate, relative to one range on three nodes, in a reliable run. */
const CONTROL_RATIO = { min: 1.8, max: 2.2 } as const

const clusterName = ({ nodes, ranges, placement }: ScaleRow): string =>
  `${nodes} nodes, ${rangesText(ranges)}${PLACEMENTS[placement]}`

const oneRangeRate = (rows: readonly ScaleRow[]): number | undefined =>
  rows.find(({ ranges }) => ranges === 1)?.measured.perSecond

export function scaleTable({ rows }: Pick<ScaleResults, 'rows'>): Table {
  const best = Math.max(...rows.filter(({ nodes }) => nodes === 3).map(({ measured }) => measured.perSecond))
  return [
    ['Cluster', 'Puts/s', 'Slowest to fastest round', 'Ratio to best of 3 nodes', 'Ratio to 1 range'],
    ...rows.map((row) => {
      const { perSecond, roundsPerSecond = [perSecond] } = row.measured
      return [
        clusterName(row),
        count(perSecond),
        `${count(Math.min(...roundsPerSecond))} to ${count(Math.max(...roundsPerSecond))}`,
        ratio(perSecond, best),
        ratio(perSecond, oneRangeRate(rows)),
      ]
    }),
  ]
}

/** CPU time and counts are per put, summed over all nodes. A busiest node well below its cap was not the limit. */
export const scaleCostTable = ({ rows, capCores }: Pick<ScaleResults, 'rows' | 'capCores'>): Table => [
  ['Cluster', 'Replica sets', 'CPU, µs', ...WORK_HEADER, 'Busiest node, of its cap'],
  ...rows.map((row) => {
    const { perSecond, cpuMicroseconds, busiestNodeMicroseconds, work } = row.measured
    return [
      clusterName(row),
      String(row.replicaSets),
      count(cpuMicroseconds),
      ...workCells(work),
      percent((busiestNodeMicroseconds * perSecond) / 1e6 / capCores),
    ]
  }),
]

export function controlWarning({ rows }: Pick<ScaleResults, 'rows'>): string[] {
  const control = rows.find(({ placement }) => placement === 'disjoint')?.measured.perSecond ?? Number.NaN
  const found = control / (oneRangeRate(rows) ?? Number.NaN)
  if (found >= CONTROL_RATIO.min && found <= CONTROL_RATIO.max) return []
  return [`warning: the control served ${found.toFixed(2)} times one range's rate, not about 2: the run is unreliable`]
}

export function scaleReport(results: ScaleResults): string {
  const { keys, rounds, seconds, capCores, rows, machine } = results
  const usedCores = rows.map(
    ({ measured }) => ((measured.cpuMicroseconds + measured.generatorMicroseconds) * measured.perSecond) / 1e6,
  )
  return [
    '',
    `${count(keys)} keys; medians of ${rounds} × ${seconds} s; each node is capped at ${percent(capCores)} of a core`,
    `a cluster and its load generator used at most ${Math.max(...usedCores).toFixed(2)} of ${machine.cores} cores`,
    ...loadWarning(rows.map(({ measured }) => measured)),
    ...controlWarning(results),
    '',
    ...columns(scaleTable(results)),
    '',
    ...columns(scaleCostTable(results)),
    '',
  ].join('\n')
}
