/** Tables of result files that no suite writes any more. Delete this file with the last page that shows one. */
import { count, type Table } from './report.ts'

/** bench/scale.json from before the suite capped its nodes. */
export interface UncappedScaleResults {
  readonly rows: readonly {
    readonly nodes: number
    readonly perSecond: number
    readonly busiestMicroseconds: number
    readonly cores: number
  }[]
}

export const uncappedScaleTable = ({ rows }: UncappedScaleResults): Table => [
  ['Nodes', 'Puts/s', 'Busiest node, CPU µs per put', 'Ratio to 3 nodes', 'Cores used by all nodes'],
  ...rows.map(({ nodes, perSecond, busiestMicroseconds, cores }) => [
    String(nodes),
    count(perSecond),
    count(busiestMicroseconds),
    (busiestMicroseconds / (rows[0]?.busiestMicroseconds ?? Number.NaN)).toFixed(2),
    cores.toFixed(2),
  ]),
]
