/** `--suite growth`: the same workloads on a small data set and on one ten times its size. */
import { spawnSync } from 'node:child_process'
import type { Children } from './children.ts'
import { startEtcd } from './etcd-cluster.ts'
import { DEFAULT_KEYS, keyOf, valueFor } from './load/data-set.ts'
import { runLoad } from './load/generator.ts'
import type { Machine } from './machine.ts'
import { fillAndWarmUp, measurePoint } from './measure.ts'
import type { BenchOptions, Side } from './options.ts'
import { type OurSystem, startOurs } from './our-cluster.ts'
import { rssBytes, runs } from './process-stat.ts'
import { rangesOf } from './range-layout.ts'
import { count, mb, sideName, type Table } from './report.ts'
import type { Measurement } from './results.ts'
import type { BenchDeps } from './run-bench.ts'
import { beginRun, CLONE } from './suite-run.ts'
import { point } from './suites.ts'
import type { System } from './system.ts'
import { until } from './until.ts'

const SIZES = [DEFAULT_KEYS, 10 * DEFAULT_KEYS]
const IN_FLIGHT = 64
const RESTART_WITHIN_MS = 180_000
const RESTART_PROBES = 64

interface GrowthRow {
  readonly side: Side
  readonly keys: number
  /** base-kv only: the range count after the measurements. */
  readonly ranges?: number | undefined
  readonly put: Measurement
  readonly get: Measurement
  /** Of the largest node. */
  readonly rssBytes: number
  readonly diskBytes: number
  /** From starting all nodes after `kill -9` until puts across the key space succeed. */
  readonly restartSeconds: number
}

export interface GrowthResults {
  readonly startedAt: string
  readonly machine: Machine
  readonly versions: Readonly<Record<string, string>>
  readonly seconds: number
  readonly rounds: number
  readonly rows: readonly GrowthRow[]
}

export async function runGrowthBench(
  { sides, seconds, rounds, warmUpSeconds, oneRange }: BenchOptions,
  { say, signal }: BenchDeps,
): Promise<GrowthResults> {
  await using run = beginRun(signal)
  const { children, startedAt, machine } = run
  const balances = oneRange ? 'placement' : true
  const systems: System[] = []
  for (const side of sides)
    systems.push(await (side === 'ours' ? startOurs(children, CLONE, { balances }) : startEtcd(children)))
  const rows: GrowthRow[] = []
  for (const [step, keys] of SIZES.entries()) {
    const subjects = systems.map((system) => ({ label: sideName(system.side), system }))
    const deps = { children, subjects, cores: machine.cores, say }
    await fillAndWarmUp(SIZES[step - 1] ?? 0, keys, warmUpSeconds, deps)
    const put = await measurePoint(point('put', IN_FLIGHT), { keys, seconds, rounds }, deps)
    const get = await measurePoint(point('get', IN_FLIGHT), { keys, seconds, rounds }, deps)
    for (const [at, system] of systems.entries()) {
      const { side, nodes } = system
      const memory = Math.max(...nodes.map(({ pid }) => rssBytes(pid)))
      const ranges = isOurs(system) ? (await rangesOf(system)).length : undefined
      await killAll(system)
      const disk = diskBytes(system, children)
      const startMs = performance.now()
      await untilServing((systems[at] = system.startAgain()), keys)
      const restartSeconds = (performance.now() - startMs) / 1_000
      rows.push({
        side,
        keys,
        ranges,
        put: put[at] as Measurement,
        get: get[at] as Measurement,
        rssBytes: memory,
        diskBytes: disk,
        restartSeconds,
      })
    }
  }
  const versions = Object.fromEntries(systems.map(({ side, version }) => [sideName(side), version]))
  return { startedAt, machine, versions, seconds, rounds, rows }
}

export const isOurs = (system: System): system is OurSystem => system.side === 'ours'

export async function killAll(system: System): Promise<void> {
  await system.close()
  for (const { pid } of system.nodes) process.kill(pid, 'SIGKILL')
  await until(
    'the exit of all nodes',
    RESTART_WITHIN_MS,
    async () => system.nodes.every(({ pid }) => !runs(pid)) || undefined,
  )
}

async function untilServing(system: System, keys: number): Promise<void> {
  const probes = Array.from({ length: RESTART_PROBES }, (_, i) => keyOf(Math.floor((i * keys) / RESTART_PROBES)))
  await until('a restart', RESTART_WITHIN_MS, async () => {
    for (const key of probes) await system.put(key, valueFor(key))
    // Every node must accept connections, not only a quorum.
    return runLoad(system, { kind: 'get', keys, inFlight: system.nodes.length, seconds: 0.05 })
  })
}

/** Of the largest node. `du` fails if a compaction deletes a file meanwhile, but still prints the sum. */
export function diskBytes({ nodes }: System, { folder }: Children): number {
  const kibOf = (name: string): number =>
    Number.parseInt(spawnSync('du', ['-sk', `${folder}/${name}`], { encoding: 'utf8' }).stdout)
  return 1_024 * Math.max(...nodes.map(({ name }) => kibOf(name)))
}

function growthTable({ rows }: Pick<GrowthResults, 'rows'>): Table {
  const rate = (row: GrowthRow, kind: 'put' | 'get'): string => {
    const small = rows.find(({ side }) => side === row.side) ?? row
    return (
      count(row[kind].perSecond) +
      (small === row ? '' : ` (${(row[kind].perSecond / small[kind].perSecond).toFixed(2)}×)`)
    )
  }
  return [
    ['System', 'Keys', 'Ranges', 'Puts/s', 'Gets/s', 'Errors', 'Memory', 'Disk', 'Restart'],
    ...rows.map((row) => [
      sideName(row.side),
      count(row.keys),
      String(row.ranges ?? '-'),
      rate(row, 'put'),
      rate(row, 'get'),
      count(row.put.errors + row.get.errors),
      mb(row.rssBytes),
      mb(row.diskBytes),
      `${row.restartSeconds.toFixed(1)} s`,
    ]),
  ]
}

/**
 * base-kv's CPU time per request, summed over all nodes. More ranges cost time on the main thread. LevelDB's reads and
 * compactions run on the other threads, as do log writes and part of the garbage collection.
 */
const growthCpuTable = ({ rows }: Pick<GrowthResults, 'rows'>): Table => [
  ['CPU per request, µs', 'Ranges', 'Put, main thread', 'Put, other threads', 'Get, main thread', 'Get, other threads'],
  ...rows
    .filter(({ ranges }) => ranges !== undefined)
    .map(({ keys, ranges, put, get }) => [
      `${count(keys)} keys`,
      String(ranges),
      ...[put, get].flatMap(({ cpuMicroseconds: all, mainThreadMicroseconds: main }) => [
        count(main),
        count(all - main),
      ]),
    ]),
]

/** The tables that have rows. */
export const growthTables = (results: Pick<GrowthResults, 'rows'>): Table[] =>
  [growthTable(results), growthCpuTable(results)].filter((table) => table.length > 1)
