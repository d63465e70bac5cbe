/** The suite `distance`: latencies in round trips, when every pair of nodes is equally far apart. */
import { spawnSync } from 'node:child_process'
import { extname } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Machine } from '../machine.ts'
import type { BenchOptions } from '../options.ts'
import { sideName, type Table } from '../report.ts'
import type { BenchDeps } from '../run-bench.ts'
import { beginRun } from '../suite-run.ts'

const ROUND_TRIPS_MS = [30, 150] as const

export interface DistanceRun {
  readonly version: string
  /** The median latency of each kind of call. */
  readonly latenciesMs: Readonly<Record<string, number>>
}

export interface DistanceResults {
  readonly startedAt: string
  readonly machine: Machine
  readonly versions: Readonly<Record<string, string>>
  readonly runs: readonly (DistanceRun & { readonly system: string; readonly roundTripMs: number })[]
}

/** @returns null if this process cannot create a network namespace */
export async function runDistanceBench(
  { sides }: BenchOptions,
  { say, signal }: BenchDeps,
): Promise<DistanceResults | null> {
  if (spawnSync('unshare', ['--net', 'ip', 'link']).status !== 0) {
    say('skipped: a delayed link needs root, and the commands unshare and ip')
    return null
  }
  await using run = beginRun(signal)
  const script = fileURLToPath(new URL(`distance-process${extname(import.meta.url)}`, import.meta.url))
  const runs: DistanceResults['runs'][number][] = []
  for (const roundTripMs of ROUND_TRIPS_MS) {
    for (const side of sides) {
      say(`${sideName(side)} at ${roundTripMs} ms`)
      const command = ['--net', process.execPath, script, side, String(roundTripMs)]
      const measured = JSON.parse(await run.children.run(sideName(side), 'unshare', command)) as DistanceRun
      runs.push({ system: sideName(side), roundTripMs, ...measured })
    }
  }
  const versions = Object.fromEntries(runs.map(({ system, version }) => [system, version]))
  return { startedAt: run.startedAt, machine: run.machine, versions, runs }
}

export const distanceTable = ({ runs }: DistanceResults): Table => [
  ['Median latency in round trips', ...runs.map(({ system, roundTripMs }) => `${system}, ${roundTripMs} ms`)],
  ...Object.keys(runs[0]?.latenciesMs ?? {}).map((call) => [
    call,
    ...runs.map(({ latenciesMs, roundTripMs }) => ((latenciesMs[call] ?? Number.NaN) / roundTripMs).toFixed(1)),
  ]),
]
