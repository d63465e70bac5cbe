/** The generated parts of README.md and the manual, rendered from the result files in bench/. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type BulkResults, bulkTable } from './bulk/bulk-report.ts'
import { elasticTable } from './capped/elastic-report.ts'
import type { ElasticResults } from './capped/elastic-suite.ts'
import { scaleTable } from './capped/scale-report.ts'
import type { ScaleResults } from './capped/scale-suite.ts'
import { type DataResults, dataTable } from './data/comparisons.ts'
import { type DefaultsResults, defaultsTable } from './defaults-suite.ts'
import { diskDetailTables, diskRateTable, diskSetting } from './disk/disk-report.ts'
import type { DiskResults } from './disk/disk-suite.ts'
import { type DistanceResults, distanceTable } from './distance/distance-suite.ts'
import { type ExpiryResults, expiryTable } from './expiry-suite.ts'
import { type FailoverResults, failoverTable } from './failover-suite.ts'
import { type FillResults, fillTable } from './fill-suite.ts'
import { fleetTable } from './fleet/fleet-report.ts'
import type { FleetResults } from './fleet/fleet-suite.ts'
import { growthTables } from './growth-suite.ts'
import { type MqttResults, mqttTables } from './mqtt/mqtt-suite.ts'
import { count, latencyTable, mb, ms, percent, splitCostTable, type Table, withoutTargets } from './report.ts'
import type { Results } from './results.ts'
import { type BackupResults, backupTables } from './run-backup-bench.ts'
import { type BalanceResults, balanceTables } from './run-balance-bench.ts'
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

function hardwareTable(): Table {
  const names = new Set(Object.values(resultSections).map(({ file }) => file))
  const runs = Array.from(names, (name) => ({ name, ...read(name).machine }))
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
  `${rounds} rounds of ${seconds} s${warmUpSeconds ? `, after a warm-up of ${warmUpSeconds} s` : ''}`

function memoryTable({ rest, memoryUnderLoad }: Results): Table {
  const idle = [false, true].map((isEtcd) => rest?.rows.filter(({ node }) => node.startsWith('etcd') === isEtcd) ?? [])
  const largest = (field: 'cpuShare' | 'rssBytes', show: (value: number) => string): string[] =>
    idle.map((rows) => (rows.length > 0 ? show(Math.max(...rows.map((row) => row[field]))) : '-'))
  return [
    ['Largest node', 'base-kv', 'etcd'],
    ['Idle: share of a core', ...largest('cpuShare', percent)],
    ['Idle: memory', ...largest('rssBytes', mb)],
    ['Peak memory under the workloads above', mb(memoryUnderLoad?.peakRssBytes ?? Number.NaN), 'Not measured'],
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
const fillTables = ({ rows }: FillResults): Table[] => [
  fillTable({ rows: rows.filter(({ system }) => !system.startsWith('base-kv ')) }),
]

const comparisonTables = (results: DataResults): Table[] => [withoutTargets(dataTable(results))]

/** The manual describes only the current release. */
const withoutBaseline = (results: DiskResults): DiskResults => ({
  ...results,
  systems: results.systems.filter(({ role }) => role !== 'baseline'),
})

const diskMethod = (results: DiskResults): string =>
  `${schedule(results)}, on ${diskSetting(results)}. base-kv ran the ${results.systems[0]?.leveldb} LevelDB binary`

interface Section {
  /** The name of its result file. */
  readonly file: string
  render(): string
}

/** Ends with a caption that names the measured versions, and the `method` if there is one. */
function section<T = Results>(
  file: string,
  show: (results: T) => readonly Table[],
  method?: (results: T) => string,
): Section {
  const render = (): string => {
    const results = read<T & { readonly version: string; readonly versions?: { readonly etcd?: string } }>(file)
    const etcd = results.versions?.etcd ? ` and etcd ${results.versions.etcd}` : ''
    return `${tables(show(results))}\n\nMeasured with base-kv ${results.version}${etcd}${method ? `, in ${method(results)}` : ''}.`
  }
  return { file, render }
}

function bulkSection(file: string): Section {
  const render = (): string => {
    const { versions, megabytes, ...results } = read<BulkResults>(file)
    const caption = `Measured with base-kv ${versions.ours} and etcd ${versions.etcd}, in one run with ${count(megabytes)} MB.`
    return `${markdown(bulkTable(results))}\n\n${caption}`
  }
  return { file, render }
}

const resultSections: Readonly<Record<string, Section>> = {
  defaults: section<DefaultsResults>('defaults', (results) => [defaultsTable(results)]),
  throughput: section<Results>('latest', ({ points }) => [splitCostTable(points)], schedule),
  latency: section('latest', ({ points }) => [latencyTable(points)]),
  memory: section('latest', (results) => [memoryTable(results)]),
  failover: section<FailoverResults>('failover', (results) => [failoverTable(results)]),
  distance: section<DistanceResults>('distance', (results) => [distanceTable(results)]),
  sharding: section<ShardingResults>(
    'sharding',
    (results) => [shardingTable, transactionTable, shardingMemoryTable].map((table) => table(results)),
    schedule,
  ),
  growth: section('growth', growthTables),
  'growth-one-range': section('growth-one-range', growthTables),
  'fill-one': section('growth-fill-1', fillTables),
  bulk: bulkSection('bulk'),
  disk: section<DiskResults>('disk', (results) => [diskRateTable(withoutBaseline(results))], diskMethod),
  'disk-details': section<DiskResults>('disk', (results) => diskDetailTables(withoutBaseline(results))),
  scale: section<ScaleResults>('scale', (results) => [scaleTable(results)], schedule),
  elastic: section<ElasticResults>('elastic', (results) => [elasticTable(results)]),
  data: section('data', comparisonTables),
  transactions: section('transactions', comparisonTables),
  expiry: section<ExpiryResults>('expiry', (results) => [expiryTable(results)]),
  overload: section<OverloadResults>('overload', (results) => [overloadTable(results)]),
  'catch-up': section('snapshot', (results) => [catchUpTable(results)]),
  backup: section<BackupResults>('backup', (results) => backupTables(results).map(withoutTargets)),
  balance: section<BalanceResults>('balance', (results) => balanceTables(results).map(withoutTargets)),
  // The effects of MQTT 5 and of idle clients are smaller than the machine's noise, so their comparisons are left out.
  // So is the comparison with another release, because the manual describes only this one.
  mqtt: section<MqttResults>('mqtt', ({ mqtt5: _mqtt5, idle: _idle, baseline: _baseline, ...results }) =>
    mqttTables(results),
  ),
  fleet: section<FleetResults>('fleet', ({ phases }) => [fleetTable(phases)]),
}

export const sections: Readonly<Record<string, () => string>> = {
  hardware: () => markdown(hardwareTable()),
  ...Object.fromEntries(Object.entries(resultSections).map(([name, { render }]) => [name, render])),
}
