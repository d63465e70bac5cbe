/** The generated parts of README.md and the manual, rendered from the result files in bench/. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type BulkResults, bulkTable } from './bulk/bulk-report.ts'
import { type DefaultsResults, defaultsTable } from './defaults-suite.ts'
import { diskRateTable, diskSetting } from './disk/disk-report.ts'
import type { DiskResults } from './disk/disk-suite.ts'
import { type DistanceResults, distanceTable } from './distance/distance-suite.ts'
import { type ExpiryResults, expiryTable } from './expiry-suite.ts'
import { type FailoverResults, failoverTable } from './failover-suite.ts'
import { type FillResults, fillTable } from './fill-suite.ts'
import { type MqttResults, mqttTables } from './mqtt/mqtt-suite.ts'
import { count, mb, ms, percent, splitCostTable, type Table } from './report.ts'
import type { Results } from './results.ts'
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

/** The manual describes only the current release. The rows of another one have its version after the name. */
const fillTables = ({ rows }: FillResults): Table[] => [
  fillTable({ rows: rows.filter(({ system }) => !system.startsWith('base-kv ')) }),
]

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
  memory: section('latest', (results) => [memoryTable(results)]),
  failover: section<FailoverResults>('failover', (results) => [failoverTable(results)]),
  distance: section<DistanceResults>('distance', (results) => [distanceTable(results)]),
  'fill-one': section('growth-fill-1', fillTables),
  bulk: bulkSection('bulk'),
  disk: section<DiskResults>('disk', (results) => [diskRateTable(withoutBaseline(results))], diskMethod),
  expiry: section<ExpiryResults>('expiry', (results) => [expiryTable(results)]),
  // The effects of MQTT 5 and of idle clients are smaller than the machine's noise, so their comparisons are left out.
  // So is the comparison with another release, because the manual describes only this one.
  mqtt: section<MqttResults>('mqtt', ({ mqtt5: _mqtt5, idle: _idle, baseline: _baseline, ...results }) =>
    mqttTables(results),
  ),
}

export const sections: Readonly<Record<string, () => string>> = {
  hardware: () => markdown(hardwareTable()),
  ...Object.fromEntries(Object.entries(resultSections).map(([name, { render }]) => [name, render])),
}
