/** The tables of `--suite sharding`. */
import { columns, count, loadWarning, mb, ms, ratio, type Table, workCells, WORK_HEADER } from './report.ts'
import type { ClusterId, ShardingCell, ShardingResults } from './sharding-suite.ts'

const ofBuild = <T extends ClusterId>(rows: readonly T[], isBaseline: boolean): T[] =>
  rows.filter((row) => row.isBaseline === isBaseline)

/** CPU time and counts are per request, summed over all nodes. Elections and errors are totals. */
export function shardingTable({ cells }: Pick<ShardingResults, 'cells'>, isBaseline = false): Table {
  const own = ofBuild(cells, isBaseline)
  return [
    ['Workload', 'Ranges', 'Requests/s', 'Ratio to 1 range', 'CPU, µs', ...WORK_HEADER, 'Elections', 'Errors'],
    ...own.map(({ workload, ranges, measured }) => [
      workload,
      String(ranges),
      count(measured.perSecond),
      ratio(measured.perSecond, own.find((one) => one.workload === workload && one.ranges === 1)?.measured.perSecond),
      count(measured.cpuMicroseconds),
      ...workCells(measured.work),
      measured.elections === undefined ? '-' : count(measured.elections),
      count(measured.errors),
    ]),
  ]
}

export function transactionTable({ transactions }: Pick<ShardingResults, 'transactions'>, isBaseline = false): Table {
  const own = ofBuild(transactions, isBaseline)
  return [
    ['Workload', 'Median, ms', 'Ratio', 'CPU, µs', ...WORK_HEADER, 'Errors'],
    ...own.map(({ workload, measured }) => [
      workload,
      ms(measured.p50Ms),
      ratio(measured.p50Ms, own[0]?.measured.p50Ms),
      count(measured.cpuMicroseconds),
      ...workCells(measured.work),
      count(measured.errors),
    ]),
  ]
}

const shardingMemoryTable = ({ memory }: Pick<ShardingResults, 'memory'>, isBaseline = false): Table => [
  ['Ranges', 'Peak memory of a node'],
  ...ofBuild(memory, isBaseline).map(({ ranges, peakRssBytes }) => [String(ranges), mb(peakRssBytes)]),
]

export function baselineTable({ cells, transactions }: Pick<ShardingResults, 'cells' | 'transactions'>): Table {
  const all = [...cells, ...transactions]
  const row = ({ workload, ranges, measured }: ShardingCell): string[] => {
    const old = ofBuild(all, true).find((one) => one.workload === workload && one.ranges === ranges)?.measured
    return [
      workload,
      String(ranges),
      ratio(measured.perSecond, old?.perSecond),
      ratio(measured.p50Ms, old?.p50Ms),
      ratio(measured.cpuMicroseconds, old?.cpuMicroseconds),
    ]
  }
  return [['New / baseline', 'Ranges', 'Rate', 'Median latency', 'CPU'], ...ofBuild(all, false).map(row)]
}

export function shardingReport(results: ShardingResults): string {
  const { keys, rounds, seconds, baseline, cells, transactions } = results
  const lines = (table: Table): string[] => (table.length > 1 ? [...columns(table), ''] : [])
  const build = (isBaseline: boolean): string[] =>
    [shardingTable, transactionTable, shardingMemoryTable].flatMap((table) => lines(table(results, isBaseline)))
  return [
    '',
    `${count(keys)} keys; medians of ${rounds} × ${seconds} s; CPU time and counts are per request, over all nodes`,
    ...loadWarning([...cells, ...transactions].map(({ measured }) => measured)),
    '',
    ...build(false),
    ...(baseline === null ? [] : [`Baseline: ${baseline}`, '', ...build(true), ...lines(baselineTable(results))]),
  ].join('\n')
}
