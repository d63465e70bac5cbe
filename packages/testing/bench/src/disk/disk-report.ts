/** The tables of the suite `disk`. */
import { columns, count, mb, ms, roughRatio, type Table } from '../report.ts'
import { median, sum } from '../statistics.ts'
import { diskTarget } from '../suites.ts'
import { type DiskWorkload, diskWorkloads, IN_FLIGHT } from './disk-load.ts'
import type { DiskResults, DiskRound, DiskSystem } from './disk-suite.ts'

type Field = Exclude<keyof DiskRound, 'workload'>
type Systems = Pick<DiskResults, 'systems' | 'rounds'>

const nameOf = ({ role, version }: DiskSystem): string =>
  ({ ours: 'base-kv', baseline: `Baseline ${version}`, etcd: 'etcd' })[role]

const kb = (bytes: number): string => `${(bytes / 1e3).toFixed(1)} kB`
const maximum = (values: readonly number[]): number => Math.max(...values)

const valuesOf = ({ rounds }: DiskSystem, workload: DiskWorkload, field: Field): number[] =>
  rounds.filter((round) => round.workload === workload).map((round) => round[field])

/** Undefined unless the system completed every round of the workload. */
function rateOf(system: DiskSystem | undefined, workload: DiskWorkload, rounds: number): number | undefined {
  const rates = system ? valuesOf(system, workload, 'perSecond') : []
  return rates.length === rounds ? median(rates) : undefined
}

export function diskRateTable({ systems, rounds }: Systems): Table {
  const ours = systems.find(({ role }) => role === 'ours')
  const others = ours ? systems.filter((system) => system !== ours) : []
  return [
    [`Operations/s, ${IN_FLIGHT} in flight`, ...systems.map(nameOf), ...others.map(({ role }) => `Ratio to ${role}`)],
    ...diskWorkloads.map((workload) => {
      const rate = (system: DiskSystem | undefined): number | undefined => rateOf(system, workload, rounds)
      return [
        workload,
        ...systems.map(rate).map((value) => (value === undefined ? 'Exited' : count(value))),
        ...others.map((other) => roughRatio(rate(ours), rate(other))),
      ]
    }),
  ]
}

type Column = readonly [heading: string, field: Field, combine: typeof median, show: typeof ms]

const LATENCY_COLUMNS: readonly Column[] = [
  ['Median, ms', 'p50Ms', median, ms],
  ['p99, ms', 'p99Ms', median, ms],
  ["Bystander's median, ms", 'bystanderP50Ms', median, ms],
  ["Bystander's slowest, ms", 'bystanderMaxMs', maximum, ms],
  ['Failed calls', 'failedCalls', sum, count],
  ['Elections', 'elections', sum, count],
]

const COST_COLUMNS: readonly Column[] = [
  ['Read from the device', 'readBytes', median, kb],
  ['Written to the device', 'writtenBytes', median, kb],
  ['CPU, µs', 'cpuMicroseconds', median, count],
]

function roundsTable({ systems }: Systems, heading: string, shown: readonly Column[]): Table {
  const rows = diskWorkloads.flatMap((workload) =>
    systems.map((system) => [
      `${workload}: ${nameOf(system)}`,
      ...shown.map(([, field, combine, show]) => {
        const values = valuesOf(system, workload, field).filter(Number.isFinite)
        return values.length === 0 ? '-' : show(combine(values))
      }),
    ]),
  )
  return [[heading, ...shown.map(([title]) => title)], ...rows]
}

function systemTable({ systems, dataBytes }: DiskResults): Table {
  const row = (title: string, cell: (system: DiskSystem) => string | undefined): string[] => [
    title,
    ...systems.map((system) => cell(system) ?? '-'),
  ]
  return [
    row('System', nameOf),
    row('LevelDB binary', ({ leveldb }) => leveldb),
    row('Fill rate', ({ fill }) => fill && `${(dataBytes / 1e6 / fill.seconds).toFixed(1)} MB/s`),
    row('Failed calls in the fill', ({ fill }) => fill && count(fill.failedCalls)),
    row('Elections in the fill', ({ fill }) => fill && count(fill.elections)),
    row('Disk after the fill', ({ fill }) => fill && mb(fill.diskBytes)),
    row('Memory without the page cache', ({ rounds }) =>
      rounds.length === 0 ? undefined : mb(maximum(rounds.map(({ anonymousBytes }) => anonymousBytes))),
    ),
    row('Out-of-memory kills', ({ outOfMemoryKills }) => count(outOfMemoryKills)),
    ...(systems.some(({ exit }) => exit) ? [row('A node exited during', ({ exit }) => exit?.during)] : []),
  ]
}

export const diskDetailTables = (results: DiskResults): Table[] => [
  roundsTable(results, 'Latency', LATENCY_COLUMNS),
  roundsTable(results, 'Per operation', COST_COLUMNS),
  systemTable(results),
]

export const diskSetting = ({ nodes, limitBytes, dataBytes }: DiskResults): string =>
  `${nodes} ${nodes === 1 ? 'node' : 'nodes'} per system, with ${(dataBytes / 1e9).toFixed(2)} GB of data ` +
  `under a limit of ${count(limitBytes / 2 ** 20)} MiB`

function verdicts({ systems, rounds, dataBytes, limitBytes }: DiskResults): string[] {
  const { dataFactor, ratioToEtcd } = diskTarget
  if (dataBytes < dataFactor * limitBytes) {
    return [`warning: the data is less than ${dataFactor} times the memory limit, so the target does not apply`]
  }
  return diskWorkloads.flatMap((workload) => {
    const [ours, etcd] = ['ours', 'etcd'].map((name) =>
      rateOf(
        systems.find(({ role }) => role === name),
        workload,
        rounds,
      ),
    )
    if (ours === undefined || etcd === undefined) return []
    return [`${workload}: ratio to etcd >= ${ratioToEtcd}: ${ours >= ratioToEtcd * etcd ? 'reached' : 'missed'}`]
  })
}

export function diskReport(results: DiskResults): string {
  const tables = [diskRateTable(results), ...diskDetailTables(results)].flatMap((table) => [...columns(table), ''])
  return ['', diskSetting(results), '', ...tables, ...verdicts(results)].join('\n')
}
