/** `--suite defaults`: what a user gets from three nodes with default settings, once the balancers have seen each workload for a while. */
import { KEY_BYTES, VALUE_BYTES } from './call-body.ts'
import { clientLoad } from './client-suite.ts'
import { startEtcd } from './etcd-cluster.ts'
import { DEFAULT_KEYS } from './load/data-set.ts'
import { pad, runLoad } from './load/generator.ts'
import type { Machine } from './machine.ts'
import { fillAndWarmUp, type MeasureDeps, measurePoint } from './measure.ts'
import type { BenchOptions, Side } from './options.ts'
import { type OurSystem, startOurs } from './our-cluster.ts'
import { untilSettled } from './quiet.ts'
import { rangesOf } from './range-layout.ts'
import { count, rangesText, roughRatio, sideName, type Table } from './report.ts'
import { type Measurement, type PointResult, summarizePoint } from './results.ts'
import { type BenchDeps, withoutMissingEtcd } from './run-bench.ts'
import { beginRun, CLONE } from './suite-run.ts'
import { defaultsPoints, type Point, WARM_UP_SECONDS } from './suites.ts'

const SMALL_MEGABYTES = Math.round((DEFAULT_KEYS * (KEY_BYTES + VALUE_BYTES)) / 1e6)
const LARGE_MEGABYTES = 4_000

export interface DataSetResult {
  readonly megabytes: number
  /** The rate at which each system stored the large values. Absent for the small data set, which has none. */
  readonly fillBytesPerSecond?: Partial<Record<Side, number>>
  readonly points: readonly PointResult[]
}

export interface DefaultsResults extends Pick<BenchOptions, 'seconds' | 'rounds' | 'warmUpSeconds'> {
  readonly startedAt: string
  readonly machine: Machine
  readonly versions: { readonly etcd?: string }
  readonly dataSets: readonly DataSetResult[]
}

/** @throws KvError */
export async function runDefaultsBench(options: BenchOptions, deps: BenchDeps): Promise<DefaultsResults> {
  const { seconds, rounds, warmUpSeconds, megabytes = LARGE_MEGABYTES } = options
  const chosen = { ...options, sides: withoutMissingEtcd(options.sides, deps.say) }
  const { dataSet: small, ...setting } = await measureDataSet(null, chosen, deps)
  const { dataSet: large } = await measureDataSet(megabytes, chosen, deps)
  return { ...setting, seconds, rounds, warmUpSeconds, dataSets: [small, large] }
}

/** @param megabytes the size to which large values fill the new clusters; null for none */
async function measureDataSet(
  megabytes: number | null,
  { sides, seconds, rounds, warmUpSeconds }: BenchOptions,
  { say, signal }: BenchDeps,
): Promise<Pick<DefaultsResults, 'startedAt' | 'machine' | 'versions'> & { readonly dataSet: DataSetResult }> {
  await using run = beginRun(signal)
  const { children, startedAt, machine } = run
  const keys = DEFAULT_KEYS
  const ours = sides.includes('ours') ? await startOurs(children, CLONE, { balances: true }) : null
  const etcd = sides.includes('etcd') ? await startEtcd(children) : null
  const subjects = [ours, etcd].flatMap((system) => (system ? { label: sideName(system.side), system } : []))
  const deps = { children, subjects, cores: machine.cores, say }
  try {
    await fillAndWarmUp(0, keys, Math.min(WARM_UP_SECONDS, warmUpSeconds), deps)
    const fillBytesPerSecond = megabytes === null ? undefined : await fillWithLargeValues(megabytes, deps)
    const points: PointResult[] = []
    // Among large values, a scan of as many keys would be another workload.
    for (const point of defaultsPoints.filter(({ suite }) => megabytes === null || suite !== 'scan')) {
      if (ours) await letBalance(ours, point, warmUpSeconds, deps)
      const measured = await measurePoint(point, { keys, seconds, rounds }, deps)
      const of = (side: Side): Measurement | null =>
        measured[subjects.findIndex(({ system }) => system.side === side)] ?? null
      const ranges = ours ? (await rangesOf(ours)).length : undefined
      points.push({ ...summarizePoint(point, of('ours'), of('etcd')), ranges })
    }
    const dataSet = {
      megabytes: megabytes ?? SMALL_MEGABYTES,
      ...(fillBytesPerSecond && { fillBytesPerSecond }),
      points,
    }
    return { startedAt, machine, versions: etcd ? { etcd: etcd.version } : {}, dataSet }
  } finally {
    await ours?.close()
  }
}

async function fillWithLargeValues(
  megabytes: number,
  { subjects, say }: MeasureDeps,
): Promise<Partial<Record<Side, number>>> {
  const rates: Partial<Record<Side, number>> = {}
  for (const { label, system } of subjects) {
    say(`${label}: filling to ${sizeText(megabytes)}`)
    const startMs = performance.now()
    const bytes = await pad(system, DEFAULT_KEYS, megabytes, 'random')
    rates[system.side] = (1_000 * bytes) / (performance.now() - startMs)
    await untilSettled(system)
  }
  return rates
}

/** Runs the workload long enough for the balancers to split, merge and move what they would. */
async function letBalance(
  ours: OurSystem,
  point: Point,
  seconds: number,
  { children, say }: MeasureDeps,
): Promise<void> {
  const { suite: kind, inFlight, reads = false } = point
  const load = { keys: DEFAULT_KEYS, inFlight, seconds }
  say(`${point.name}: ${seconds} s for the balancers`)
  if (kind === 'client') await clientLoad(children, { ...load, endpoints: ours.endpoints, warmUpSeconds: 0, reads })
  else await runLoad(ours, { ...load, kind })
  await untilSettled(ours)
}

const sizeText = (megabytes: number): string => (megabytes < 1_000 ? `${megabytes} MB` : `${megabytes / 1_000} GB`)

/** Each cell has the rates of base-kv and etcd, and their ratio. */
export function defaultsTable({ dataSets }: Pick<DefaultsResults, 'dataSets'>): Table {
  const cell = (ours: number | undefined, etcd: number | undefined): string => {
    const rates = [ours, etcd].flatMap((rate) => (rate === undefined ? [] : count(rate))).join(' / ')
    return ours === undefined || etcd === undefined ? rates || '-' : `${rates} = ${roughRatio(ours, etcd)}`
  }
  const inMegabytes = (bytes: number | undefined): number | undefined => bytes && bytes / 1e6
  return [
    ['Operations/s, base-kv / etcd', ...dataSets.map(({ megabytes }) => `${sizeText(megabytes)} of data`)],
    ...defaultsPoints.map(({ name }) => [
      name,
      ...dataSets.map(({ points }) => {
        const { ours, etcd, ranges = 1 } = points.find((point) => point.name === name) ?? {}
        return cell(ours?.perSecond, etcd?.perSecond) + (ranges > 1 ? ` (${rangesText(ranges)})` : '')
      }),
    ]),
    [
      'Bulk load of large values, MB/s',
      ...dataSets.map(({ fillBytesPerSecond: rates }) => cell(inMegabytes(rates?.ours), inMegabytes(rates?.etcd))),
    ],
  ]
}
