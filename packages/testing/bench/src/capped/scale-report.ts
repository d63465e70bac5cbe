/** The table of `--suite scale`. */
import { columns, count, ratio, type Table } from '../report.ts'
import { sum } from '../statistics.ts'
import { capText } from './cpu-groups.ts'
import { layoutName } from './fixed-layout.ts'
import { mixName } from './mixed-load.ts'
import type { ScaleResults, ScaleRow } from './scale-suite.ts'

/** The mean, because a compaction takes a capped node seconds, and so falls into only some rounds. */
const rateOf = ({ rounds }: ScaleRow): number => sum(rounds.map(({ perSecond }) => perSecond)) / rounds.length

/** Operations per second, with their ratio to the first layout's. */
export function scaleTable({ rows }: Pick<ScaleResults, 'rows'>): Table {
  const [first = [], ...others] = Map.groupBy(rows, layoutName).values()
  const cell = (row: ScaleRow, at: number): string =>
    `${count(rateOf(row))} (${ratio(rateOf(row), rateOf(first[at] as ScaleRow))})`
  return [
    ['Layout', ...first.map(mixName)],
    ...[first, ...others].map((mixes) => [layoutName(mixes[0] as ScaleRow), ...mixes.map(cell)]),
  ]
}

export function scaleReport(results: ScaleResults): string {
  const { keys, rounds, seconds, rows } = results
  const errors = sum(rows.flatMap((row) => row.rounds.map((sample) => sample.errors)))
  return [
    '',
    `${count(keys)} keys; means of ${rounds} × ${seconds} s; ${capText(results)}; ${errors} errors`,
    '',
    ...columns(scaleTable(results)),
    '',
  ].join('\n')
}
