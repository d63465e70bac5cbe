/** The generated parts of README.md and the two performance pages, rendered from the result files in bench/. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { elasticTable } from './capped/elastic-report.ts'
import { scaleTable } from './capped/scale-report.ts'
import type { ScaleResults } from './capped/scale-suite.ts'
import { dataTable } from './data/comparisons.ts'
import { failoverTable } from './failover-suite.ts'
import { type FillResults, fillTable } from './fill-suite.ts'
import { growthTables } from './growth-suite.ts'
import { type MqttResults, mqttTables } from './mqtt/mqtt-suite.ts'
import { count, latencyTable, mb, ms, percent, type Table, throughputTable, withoutTargets } from './report.ts'
import type { Results } from './results.ts'
import { backupTables } from './run-backup-bench.ts'
import { balanceTables } from './run-balance-bench.ts'
import type { OverloadResults } from './run-overload-bench.ts'
import { shardingMemoryTable, shardingTable, transactionTable } from './sharding-report.ts'
import type { ShardingResults } from './sharding-suite.ts'
import { CLONE } from './suite-run.ts'

const read = <T = Results>(name: string): T => JSON.parse(readFileSync(join(CLONE, `bench/${name}.json`), 'utf8')) as T

const markdown = ([header = [], ...rows]: Table): string =>
  [header, header.map((_, at) => (at === 0 ? '---' : '---:')), ...rows]
    .map((row) => `| ${row.join(' | ')} |`)
    .join('\n')

const tables = (list: readonly Table[]): string => list.map(markdown).join('\n\n')

/** The workloads that the README shows. */
const HEADLINES = new Set(['64 puts per request, 8 in flight', 'Put, 64 in flight', 'Linearizable get, 64 in flight'])

/** The result files that the performance pages show. */
const FILES = [
  'latest',
  'failover',
  'sharding',
  'growth',
  'growth-fill-1',
  'growth-fill-3',
  'scale',
  'scale-process',
  'elastic',
  'elastic-9',
  'elastic-process',
  'data',
  'transactions',
  'overload',
  'snapshot',
  'backup',
  'balance',
  'mqtt',
]

function hardwareTable(): Table {
  const runs = FILES.map((name) => ({ name, ...read(name).machine }))
  const machines = Map.groupBy(
    runs,
    ({ cores, cpu, memoryBytes, fileSystem, node }) =>
      `${cores} cores of ${cpu}, ${Math.round(memoryBytes / 2 ** 30)} GiB, ${fileSystem}, Node ${node}`,
  )
  return [
    ['Machine', 'Result files (time of one fsync)'],
    ...Array.from(machines, ([machine, files]) => [
      machine,
      files.map(({ name, fsyncMs }) => `${name} (${ms(fsyncMs)} ms)`).join(', '),
    ]),
  ]
}

const schedule = ({ rounds, seconds, warmUpSeconds }: Pick<Results, 'rounds' | 'seconds' | 'warmUpSeconds'>): string =>
  `${rounds} rounds of ${seconds} s${warmUpSeconds ? `, after a warm-up of ${warmUpSeconds} s` : ''}.`

const rounds = (results: Results): string => `etcd ${results.versions.etcd}; ${schedule(results)}`

function memoryTable({ rest, memoryUnderLoad }: Results): Table {
  const idle = rest?.rows.filter(({ node }) => !node.startsWith('etcd')) ?? []
  return [
    ['Largest base-kv node', 'Measured'],
    ['Idle: share of a core', percent(Math.max(...idle.map(({ cpuShare }) => cpuShare)))],
    ['Idle: memory', mb(Math.max(...idle.map(({ rssBytes }) => rssBytes)))],
    ['Peak memory under the workloads above', mb(memoryUnderLoad?.peakRssBytes ?? Number.NaN)],
  ]
}

function catchUpTable({ snapshot }: Results): Table {
  if (!snapshot) return []
  // The catch-up has no ratio: its baseline is measured afterwards, on a larger database.
  return [
    ['Transfer', 'Speed', 'Put rate meanwhile'],
    ['Snapshot, idle cluster', `${mb(snapshot.pullBytesPerSecond)}/s`, '-'],
    [
      'Snapshot, under load',
      `${mb(snapshot.loadedPullBytesPerSecond)}/s`,
      `${(snapshot.putsMeanwhile / snapshot.putsWithout).toFixed(2)}×`,
    ],
    ...(snapshot.repair ? [snapshot.repair] : []).map((repair) => [
      'Snapshot for a repair, under load',
      `${mb(repair.loadedPullBytesPerSecond)}/s`,
      `${(repair.putsMeanwhile / repair.putsWithout).toFixed(2)}×`,
    ]),
    [`${count(snapshot.missedWrites)} missed writes, under load`, `${snapshot.catchUpSeconds.toFixed(1)} s`, '-'],
  ]
}

/** If backpressure made rejections unnecessary, the rows about them measure nothing and are left out. */
function overloadTable({ steps, verdicts }: OverloadResults): Table {
  const hasRejections = steps.some(({ refused }) => Object.keys(refused).length > 0)
  const shown = verdicts.filter(({ what }) => hasRejections || !what.includes('rejection'))
  return [['Under overload', 'Measured'], ...shown.map(({ what, found }) => [what, found])]
}

/** The manual describes only the current release. The rows of another one have its version after the name. */
const withoutBaseline = ({ rows }: FillResults): Pick<FillResults, 'rows'> => ({
  rows: rows.filter(({ system }) => !system.startsWith('base-kv ')),
})

export const sections: Readonly<Record<string, () => string>> = {
  headline: () => markdown(throughputTable(read('latest').points.filter(({ name }) => HEADLINES.has(name)))),
  'failover-headline': () => markdown(failoverTable(read('failover'), false)),
  failover: () => markdown(failoverTable(read('failover'))),
  hardware: () => markdown(hardwareTable()),
  rounds: () => rounds(read('latest')),
  throughput: () => markdown(throughputTable(read('latest').points)),
  latency: () => markdown(latencyTable(read('latest').points)),
  memory: () => markdown(memoryTable(read('latest'))),
  growth: () => tables(growthTables(read('growth'))),
  'fill-one': () => markdown(fillTable(withoutBaseline(read('growth-fill-1')))),
  'fill-three': () => markdown(fillTable(withoutBaseline(read('growth-fill-3')))),
  sharding: () => {
    const results = read<ShardingResults>('sharding')
    const list = [shardingTable, transactionTable, shardingMemoryTable].map((table) => table(results))
    return `${schedule(results)}\n\n${tables(list)}`
  },
  scale: () => {
    const results = read<ScaleResults>('scale')
    return `${schedule(results)}\n\n${markdown(scaleTable(results))}`
  },
  'scale-process': () => markdown(scaleTable(read('scale-process'))),
  elastic: () => markdown(elasticTable(read('elastic'))),
  'elastic-nine': () => markdown(elasticTable(read('elastic-9'))),
  'elastic-process': () => markdown(elasticTable(read('elastic-process'))),
  'catch-up': () => markdown(catchUpTable(read('snapshot'))),
  overload: () => markdown(overloadTable(read('overload'))),
  transactions: () => markdown(withoutTargets(dataTable(read('transactions')))),
  data: () => markdown(withoutTargets(dataTable(read('data')))),
  backup: () => tables(backupTables(read('backup')).map(withoutTargets)),
  balance: () => tables(balanceTables(read('balance')).map(withoutTargets)),
  // The effects of MQTT 5 and of idle clients are smaller than the machine's noise, so their comparisons are left out.
  mqtt: () => {
    const { mqtt5: _mqtt5, idle: _idle, ...results } = read<MqttResults>('mqtt')
    return tables(mqttTables(results))
  },
}
