/** The results of the suite `bulk`, and their table. */
import type { Machine } from '../machine.ts'
import { columns, count, mb, ratio, type Table } from '../report.ts'
import type { BulkLoad } from './bulk-load.ts'
import type { SmallCalls } from './small-calls.ts'

/** What one new cluster did with values of one size. */
export interface BulkFill {
  readonly role: 'ours' | 'baseline' | 'etcd'
  readonly valueBytes: number
  /** Of the keys and values, all of which each node holds. */
  readonly liveBytes: number
  fill?: BulkLoad
  /** After `kill -9` of all nodes. The memory is that of the largest node, once it is idle. */
  restart?: { readonly seconds: number; readonly memoryBytes: number }
  rebuildSeconds?: number
  overwrite?: BulkLoad
  small?: readonly SmallCalls[]
  /** Why the remaining parts were not measured. */
  error?: string
}

export interface BulkResults {
  readonly startedAt: string
  readonly machine: Machine
  readonly versions: Partial<Record<BulkFill['role'], string>>
  readonly megabytes: number
  readonly fills: readonly BulkFill[]
}

const TITLES = { ours: 'base-kv', baseline: 'Baseline', etcd: 'etcd' } as const

type Row = readonly [name: string, read: (fill: BulkFill) => number | undefined, show: (value: number) => string]

const tenths = (value: number): string => value.toFixed(1)
const hundredths = (value: number): string => value.toFixed(2)
const sizeText = (bytes: number): string => (bytes % 2 ** 20 === 0 ? `${bytes / 2 ** 20} MiB` : `${bytes / 1e3} KB`)

function loadRows(title: string, part: 'fill' | 'overwrite'): Row[] {
  const row = (name: string, read: (load: BulkLoad, liveBytes: number) => number, show: Row[2]): Row => [
    `${title}: ${name}`,
    (fill) => fill[part] && read(fill[part], fill.liveBytes),
    show,
  ]
  return [
    row('MB/s', (load) => load.storedBytes / 1e6 / load.seconds, tenths),
    row('MB/s until idle', (load) => load.storedBytes / 1e6 / (load.seconds + load.settleSeconds), tenths),
    row('failed puts', (load) => load.failedCalls, count),
    row('slowest put, ms', (load) => load.slowestPutMs, count),
    row('bytes written per stored byte', (load) => load.writtenBytes / load.storedBytes, hundredths),
    row('peak disk use to live data', (load, liveBytes) => load.peakDiskBytes / liveBytes, hundredths),
    row('final disk use to live data', (load, liveBytes) => load.finalDiskBytes / liveBytes, hundredths),
    row('peak memory', (load) => load.peakMemoryBytes, mb),
  ]
}

function smallRows(kind: 'put' | 'get', isBesideBulk: boolean): Row[] {
  const title = `Small ${kind}s ${isBesideBulk ? 'beside a bulk load' : 'alone'}`
  const calls = ({ small }: BulkFill) => small?.find((one) => one.kind === kind && one.isBesideBulk === isBesideBulk)
  return [
    [`${title}: calls/s`, (fill) => calls(fill)?.perSecond, count],
    [`${title}: slowest, ms`, (fill) => calls(fill)?.slowestMs, count],
    [`${title}: failed`, (fill) => calls(fill)?.failedCalls, count],
  ]
}

const rowsOf = (valueBytes: number): Row[] => [
  ...loadRows(`Fill with ${sizeText(valueBytes)}`, 'fill'),
  ['Restart, s', ({ restart }) => restart?.seconds, tenths],
  ['Memory after the restart', ({ restart }) => restart?.memoryBytes, mb],
  ['Rebuild of a wiped node, s', ({ rebuildSeconds }) => rebuildSeconds, tenths],
  ...loadRows('Overwrites', 'overwrite'),
  ...[false, true].flatMap((isBesideBulk) => [...smallRows('put', isBesideBulk), ...smallRows('get', isBesideBulk)]),
]

/** Has a column for each system, and then the ratios of base-kv to the others. Parts that were not measured have no rows. */
export function bulkTable({ fills }: Pick<BulkResults, 'fills'>): Table {
  const roles = [...new Set(fills.map(({ role }) => role))]
  const others = roles[0] === 'ours' ? roles.slice(1) : []
  const rows = [...Map.groupBy(fills, ({ valueBytes }) => valueBytes)].flatMap(([valueBytes, group]) =>
    rowsOf(valueBytes).flatMap(([name, read, show]) => {
      const measured = new Map(group.map((fill) => [fill.role, read(fill)]))
      const values = roles.map((role) => measured.get(role))
      if (values.every((value) => value === undefined)) return []
      const ratios = others.map((role) => ratio(measured.get('ours'), measured.get(role) || undefined))
      return [[name, ...values.map((value) => (value === undefined ? '-' : show(value))), ...ratios]]
    }),
  )
  const ratioTitles = others.map((role) => `Ratio to ${role}`)
  return [['Three nodes', ...roles.map((role) => TITLES[role]), ...ratioTitles], ...rows]
}

export function bulkReport(results: Pick<BulkResults, 'fills'>): string {
  const errors = results.fills.flatMap(({ role, valueBytes, error }) =>
    error === undefined ? [] : `${TITLES[role]} failed with values of ${sizeText(valueBytes)}: ${error}`,
  )
  return [...columns(bulkTable(results)), ...errors].join('\n')
}
