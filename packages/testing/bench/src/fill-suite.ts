/** `--suite growth --fill GB`: fills one node of each system at full speed, and restarts each when nearly empty and when full. */
import { KvError } from '@base-kv/base'
import type { Children } from './children.ts'
import { startEtcd } from './etcd-cluster.ts'
import { checkPairs, fillPairs, type FillStep, PAIR_BYTES } from './fill-load.ts'
import { diskBytes, isOurs, killAll } from './growth-suite.ts'
import type { Machine } from './machine.ts'
import type { BenchOptions } from './options.ts'
import { startOurs } from './our-cluster.ts'
import { peakRssBytes } from './process-stat.ts'
import { rangesOf } from './range-layout.ts'
import { count, mb, type Table } from './report.ts'
import type { BenchDeps } from './run-bench.ts'
import { percentile } from './statistics.ts'
import { beginRun, checkCheckout, CLONE, versionOf } from './suite-run.ts'
import type { System } from './system.ts'
import { until } from './until.ts'

const GB = 1e9
const STEPS_GB = [0.2, 2, 4, 6, 8, 12, 16, 20]
/** etcd is not meant to be larger on disk. A baseline stores as much. */
const COMPARED_GB_MAX = 8
const RESTART_WITHIN_MS = 600_000
/** Restarts are repeated, and their median counts, until they have taken this long. */
const RESTARTS_SECONDS_MAX = 15
/** Written again before each further restart, so that every kill leaves writes to replay. */
const REWRITTEN_PAIRS = 20_000
const CHECKED_PAIRS = 10_000

interface FillRow extends FillStep {
  readonly system: string
  readonly fromGb: number
  readonly storedGb: number
  /** base-kv only. */
  readonly ranges?: number
  readonly elections?: number
  /** Of the largest node. The peak is that since the first restart. */
  readonly peakRssBytes: number
  readonly diskBytes: number
  readonly restartSeconds?: number
}

export interface FillResults {
  readonly startedAt: string
  readonly machine: Machine
  readonly versions: Readonly<Record<string, string>>
  readonly rows: readonly FillRow[]
}

interface Subject {
  readonly name: string
  readonly gigabytes: number
  start(children: Children): Promise<System>
}

export async function runFillBench(options: BenchOptions, { say, signal }: BenchDeps): Promise<FillResults> {
  const { sides, baseline, fillGigabytes: gigabytes = 1 } = options
  const ours = (name: string, clone: string, limit: number): Subject => ({
    name,
    gigabytes: Math.min(gigabytes, limit),
    start: (children) => startOurs(children, clone, { count: 1, balances: true }),
  })
  const subjects = sides.includes('ours') ? [ours('base-kv', CLONE, Infinity)] : []
  if (baseline !== undefined) {
    checkCheckout(baseline)
    subjects.push(ours(`base-kv ${versionOf(baseline)}`, baseline, COMPARED_GB_MAX))
  }
  if (sides.includes('etcd')) subjects.push({ name: 'etcd', gigabytes, start: (children) => startEtcd(children, 1) })
  const rows: FillRow[] = []
  const versions: Record<string, string> = {}
  let first: Pick<FillResults, 'startedAt' | 'machine'> | undefined
  for (const subject of subjects) {
    await using run = beginRun(signal)
    first ??= { startedAt: run.startedAt, machine: run.machine }
    try {
      const system = await subject.start(run.children)
      versions[subject.name] = system.version
      for await (const row of fillCurve(subject, system, run.children, options.rounds)) {
        rows.push(row)
        say(cellsOf(row).join('  '))
      }
    } catch (thrown) {
      // A run takes an hour, so an interrupted one keeps the rows that it has.
      if (signal.aborted && rows.length > 0) break
      throw thrown
    }
  }
  if (!first) throw new KvError('BadRequest', 'there is no system to fill')
  return { ...first, versions, rows }
}

async function* fillCurve(
  subject: Subject,
  started: System,
  children: Children,
  rounds: number,
): AsyncGenerator<FillRow> {
  let system = started
  const pairsOf = (gigabytes: number): number => Math.round((gigabytes * GB) / PAIR_BYTES)
  const steps = [...STEPS_GB.filter((step) => step < subject.gigabytes), subject.gigabytes]
  for (const [at, storedGb] of steps.entries()) {
    const fromGb = steps[at - 1] ?? 0
    const electionsBefore = await system.elections()
    const row: FillRow = {
      system: subject.name,
      fromGb,
      storedGb,
      ...(await fillPairs(system, pairsOf(fromGb), pairsOf(storedGb))),
      ...(isOurs(system) && {
        ranges: (await rangesOf(system)).length,
        elections: (await system.elections()) - electionsBefore,
      }),
      peakRssBytes: Math.max(...system.nodes.map(({ pid }) => peakRssBytes(pid))),
      diskBytes: diskBytes(system, children),
    }
    const isLast = at === steps.length - 1 || (system.side === 'etcd' && row.diskBytes >= COMPARED_GB_MAX * GB)
    if (at > 0 && !isLast) {
      yield row
      continue
    }
    const seconds: number[] = []
    while (seconds.length < rounds && seconds.reduce((sum, one) => sum + one, 0) < RESTARTS_SECONDS_MAX) {
      if (seconds.length > 0) await fillPairs(system, 0, Math.min(REWRITTEN_PAIRS, pairsOf(storedGb)))
      const restart = await killAndRestart(system)
      system = restart.system
      seconds.push(restart.seconds)
    }
    if (isLast) await checkPairs(system, pairsOf(storedGb), CHECKED_PAIRS)
    yield { ...row, restartSeconds: percentile(seconds, 0.5) }
    if (isLast) break
  }
  await system.close()
}

/** Kills all nodes, and measures the time from their start until puts succeed across the key space. */
export async function killAndRestart(killed: System): Promise<{ readonly system: System; readonly seconds: number }> {
  await killAll(killed)
  const startMs = performance.now()
  const system = killed.startAgain()
  await until('a restart', RESTART_WITHIN_MS, async () => {
    for (let byte = 0; byte < 256; byte += 4) await system.put(Buffer.from([byte, 0]), Buffer.from('up'))
    return true
  })
  return { system, seconds: (performance.now() - startMs) / 1_000 }
}

const seconds = (ms: number): string => `${(ms / 1_000).toFixed(2)} s`

const cellsOf = (row: FillRow): string[] => [
  row.system,
  `${row.storedGb} GB`,
  `${(((row.storedGb - row.fromGb) * 1_000) / row.seconds).toFixed(1)} MB/s`,
  seconds(row.slowestPutMs),
  seconds(row.slowestSmallPutMs),
  count(row.failedCalls),
  Number.isFinite(row.elections) ? String(row.elections) : '-',
  String(row.ranges ?? '-'),
  mb(row.peakRssBytes),
  `${(row.diskBytes / GB).toFixed(1)} GB`,
  row.restartSeconds === undefined ? '' : `${row.restartSeconds.toFixed(1)} s`,
]

// prettier-ignore
const HEADINGS = ['System', 'Stored', 'Fill rate', 'Slowest put', 'Slowest small put', 'Failed calls', 'Elections', 'Ranges', 'Peak memory', 'Disk', 'Restart']

export const fillTable = ({ rows }: Pick<FillResults, 'rows'>): Table => [HEADINGS, ...rows.map(cellsOf)]
