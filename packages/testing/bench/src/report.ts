/** Formats benchmark results as tables. */
import type { Work } from './metrics.ts'
import type { MeasuredField, Measurement, PointResult, Results, Verdict } from './results.ts'
import { median } from './statistics.ts'

/** Rows of cells; the first row is the header. */
export type Table = readonly (readonly string[])[]

export const sideName = (side: string): string => (side === 'ours' ? 'base-kv' : side)
export const count = (value: number): string => Math.round(value).toLocaleString('en-US')
export const ms = (value: number): string => value.toFixed(value < 10 ? 2 : 1)
export const mb = (bytes: number): string => `${Math.round(bytes / 1e6)} MB`
export const percent = (share: number): string => `${(share * 100).toFixed(1)} %`

export const rangesText = (ranges: number): string => `${ranges} ${ranges === 1 ? 'range' : 'ranges'}`
export const ourLabel = (ranges: number): string => `base-kv, ${rangesText(ranges)}`
export const ratio = (value: number | undefined, base: number | undefined): string =>
  value === undefined || base === undefined ? '-' : (value / base).toFixed(2)

/** A ratio between two systems. It has two significant digits, because a third would differ in every run. */
export function roughRatio(value: number | undefined, base: number | undefined): string {
  if (value === undefined || base === undefined) return '-'
  return (value / base).toLocaleString('en-US', { minimumSignificantDigits: 2, maximumSignificantDigits: 2 })
}

export const WORK_HEADER: readonly string[] = ['Frames', 'Syncs', 'Log entries', 'Ready cycles']
export const workCells = (work: Work | undefined): string[] =>
  [work?.frames, work?.syncs, work?.entries, work?.readyCycles].map((value) =>
    value === null || value === undefined ? '-' : value.toFixed(value < 1 ? 3 : value < 10 ? 2 : 1),
  )

/** Unrelated processes may use this share of the machine before the results count as rough. */
const FOREIGN_SHARE_MAX = 0.1

export function loadWarning(measurements: readonly Measurement[]): string[] {
  const share = median(measurements.map(({ foreignCpuShare }) => foreignCpuShare))
  return share > FOREIGN_SHARE_MAX ? [`warning: other processes used ${percent(share)} of the machine meanwhile`] : []
}

export function report(results: Results): string {
  return [
    ...heading(results),
    ...(results.points.length === 0
      ? []
      : [...columns(throughputWithTargets(results.points)), '', ...columns(latencyTable(results.points))]),
    ...idleLines(results),
    ...memoryLines(results),
    ...snapshotLines(results),
    ...adminLines(results),
    '',
  ].join('\n')
}

function heading({ machine, versions, fsync, keys, foreignCpuShare, seconds, rounds }: Results): string[] {
  return [
    '',
    `${machine.cores} × ${machine.cpu}, ${mb(machine.memoryBytes)}, Linux ${machine.kernel}, ${machine.fileSystem}, fsync ${ms(machine.fsyncMs)} ms`,
    Object.entries(versions)
      .map(([name, version]) => `${name} ${version}`)
      .join(', '),
    ...Object.entries(fsync).map(([side, how]) => `fsync on, ${sideName(side)}: ${how}`),
    `${count(keys)} keys; medians of ${rounds} × ${seconds} s`,
    ...(foreignCpuShare === null
      ? []
      : [
          `other processes used ${percent(foreignCpuShare)} of the machine meanwhile${foreignCpuShare > FOREIGN_SHARE_MAX ? ': NOT an idle machine, the results are rough' : ''}`,
        ]),
    '',
  ]
}

/** Each base-kv cluster's measurement of a workload, the least sharded first. */
const clustersOf = ({ ranges = 1, ours, sharded = [] }: PointResult): NonNullable<PointResult['sharded']> =>
  ours ? [{ ranges, ours }, ...sharded] : []

/** In operations per second. Each ratio compares the column before it with etcd. */
export function throughputTable(points: readonly PointResult[]): Table {
  const counts = [...new Set(points.flatMap((point) => clustersOf(point).map(({ ranges }) => ranges)))]
  return [
    ['Workload, ops/s', 'etcd', ...counts.flatMap((ranges) => [ourLabel(ranges), 'Ratio'])],
    ...points.map((point) => [
      point.name,
      point.etcd ? count(point.etcd.perSecond) : '-',
      ...counts.flatMap((ranges) => {
        const perSecond = clustersOf(point).find((one) => one.ranges === ranges)?.ours.perSecond
        return [perSecond === undefined ? '-' : count(perSecond), roughRatio(perSecond, point.etcd?.perSecond)]
      }),
    ]),
  ]
}

/** The rate of each layout as a share of that with the fewest ranges. */
export function splitCostTable(points: readonly PointResult[]): Table {
  const [fewest = 1, ...others] = new Set(points.flatMap((point) => clustersOf(point).map(({ ranges }) => ranges)))
  const rateOf = (point: PointResult, ranges: number): number | undefined =>
    clustersOf(point).find((one) => one.ranges === ranges)?.ours.perSecond
  return [
    ['Workload', ...others.map((ranges) => `Rate with ${ranges} ranges, to that with ${fewest}`)],
    ...points.map((point) => [
      point.name,
      ...others.map((ranges) => roughRatio(rateOf(point, ranges), rateOf(point, fewest))),
    ]),
  ]
}

/** For the terminal: the documentation publishes no targets. */
export function throughputWithTargets(points: readonly PointResult[]): Table {
  const targets = points.map(({ throughputRatio: found, target }) =>
    found === null || target === null ? '-' : `${target.toFixed(1)}, ${found >= target ? 'met' : 'missed'}`,
  )
  return throughputTable(points).map((row, at) => [...row, targets[at - 1] ?? 'Target, 1 range'])
}

export const latencyTable = (points: readonly PointResult[]): Table => [
  [
    'Workload; cells show base-kv / etcd',
    'Ranges',
    'p50, ms',
    'p99, ms',
    'Max, ms',
    'Errors',
    'Server CPU, µs/op',
    'Client CPU, µs/op',
  ],
  ...points.flatMap((point) =>
    (point.ours ? clustersOf(point) : [{ ranges: '-', ours: null }]).map(({ ranges, ours }) => {
      const both = (field: MeasuredField, show: (value: number) => string): string =>
        [ours, point.etcd].map((side) => (side ? show(side[field]) : '-')).join(' / ')
      const latencies = [both('p50Ms', ms), both('p99Ms', ms), both('maxMs', count)]
      return [
        point.name,
        String(ranges),
        ...latencies,
        both('errors', count),
        both('cpuMicroseconds', count),
        both('generatorMicroseconds', count),
      ]
    }),
  ),
]

function idleLines({ rest }: Results): string[] {
  if (!rest) return []
  const rows = rest.rows.map((row) => [row.node, percent(row.cpuShare), mb(row.rssBytes)])
  return ['', ...columns([['idle', 'of a core', 'RSS'], ...rows]), verdictText(rest.verdict)]
}

function memoryLines({ memory, memoryUnderLoad }: Results): string[] {
  const lines: string[] = []
  if (memoryUnderLoad) {
    lines.push(
      '',
      `under load the largest node of base-kv had ${mb(memoryUnderLoad.peakRssBytes)} ` +
        `(at most ${mb(memoryUnderLoad.peakAnonymousBytes)} of its own, the rest mapped files); ${verdictText(memoryUnderLoad.verdict)}`,
    )
  }
  if (memory) {
    const rows = memory.nodes.map((node) => [
      node.node,
      mb(node.startBytes),
      mb(node.endBytes),
      mb(node.peakBytes),
      `${(node.bytesPerMinute / 1e6).toFixed(1)} MB/min`,
      `${(node.anonymousBytesPerMinute / 1e6).toFixed(1)} MB/min`,
      node.minutePeaks.map((bytes) => Math.round(bytes / 1e6)).join(' '),
      mb(node.readBackBytes),
    ])
    lines.push(
      '',
      ...columns([
        [
          `memory, ${memory.seconds} s of load`,
          'before',
          'after',
          'peak',
          'second half',
          'own of it',
          'peaks a minute',
          'keys read back',
        ],
        ...rows,
      ]),
      verdictText(memory.verdict),
    )
  }
  return lines
}

function snapshotLines({ snapshot }: Results): string[] {
  if (!snapshot) return []
  const rate = (bytesPerSecond: number): string => `${(bytesPerSecond / 1e6).toFixed(1)} MB/s`
  const { bytes, pullSeconds, pullBytesPerSecond, loadedPullBytesPerSecond, putsWithout, putsMeanwhile } = snapshot
  return [
    '',
    `snapshot: ${mb(bytes)} pulled in ${pullSeconds.toFixed(1)} s (${rate(pullBytesPerSecond)}) without load; ` +
      `${rate(loadedPullBytesPerSecond)} under load, ${count(putsWithout)} puts/s without it and ${count(putsMeanwhile)} meanwhile ` +
      `(${percent(1 - putsMeanwhile / putsWithout)} less); ` +
      `${count(snapshot.missedWrites)} missed writes caught up in ${snapshot.catchUpSeconds.toFixed(1)} s under load, ` +
      `with ${count(snapshot.putsDuringCatchUp)} puts/s meanwhile and ${count(snapshot.putsAfterCatchUp)} afterwards`,
    ...snapshot.verdicts.map(verdictText),
  ]
}

function adminLines({ admin }: Results): string[] {
  if (!admin) return []
  const { inFlight, quietP99Ms, floodedP99Ms, quietPerSecond, floodedPerSecond, answersPerSecond, verdict } = admin
  return [
    '',
    `admin API, ${count(answersPerSecond)} requests a second at the leader: ${inFlight} puts in flight have p99 ${ms(floodedP99Ms)} ms, ` +
      `without them ${ms(quietP99Ms)} ms; ${count(floodedPerSecond)} and ${count(quietPerSecond)} puts a second`,
    verdictText(verdict),
  ]
}

export function verdictText(verdict: Verdict | null): string {
  return verdict === null ? '' : `target ${verdict.target}: ${verdict.reached ? 'reached' : 'MISSED'}`
}

/** Aligns the first column left and the others right. */
export function columns(rows: Table): string[] {
  const widths = (rows[0] ?? []).map((_, at) => Math.max(...rows.map((row) => row[at]?.length ?? 0)))
  return rows.map((row) =>
    row
      .map((cell, at) => (at === 0 ? cell.padEnd(widths[at] ?? 0) : cell.padStart(widths[at] ?? 0)))
      .join('  ')
      .trimEnd(),
  )
}
