/** The suite `failover`: for how long a surviving node acknowledges no put after the leader is killed, frozen or stopped. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Child, Children } from './children.ts'
import { startEtcd } from './etcd-cluster.ts'
import { LibraryPuts, SerialPuts, SteadyPuts } from './failover-clients.ts'
import { Connection } from './load/connection.ts'
import { splitKeys } from './load/data-set.ts'
import { put } from './load/requests.ts'
import type { Machine } from './machine.ts'
import type { BenchOptions } from './options.ts'
import { startOurs } from './our-cluster.ts'
import { placeLeaders, splitAndSpread } from './range-layout.ts'
import { count, ourLabel, roughRatio, type Table } from './report.ts'
import type { BenchDeps } from './run-bench.ts'
import { median } from './statistics.ts'
import { beginRun, checkCheckout, CLONE, versionOf } from './suite-run.ts'
import { SHARDING_KEYS } from './suites.ts'
import type { System } from './system.ts'
import { until } from './until.ts'

const FAULTS = {
  'Killed (`kill -9`)': 'SIGKILL',
  'Frozen (`SIGSTOP`)': 'SIGSTOP',
  'Stopped (`SIGTERM`)': 'SIGTERM',
} as const
type Signal = (typeof FAULTS)[keyof typeof FAULTS]

/** Of load before each fault. A restarted node catches up meanwhile. */
const STEADY_MS = 2_000
const RECOVERS_WITHIN_MS = 60_000

export interface FailoverResults {
  readonly startedAt: string
  readonly machine: Machine
  readonly rounds: number
  readonly versions: Readonly<Record<string, string>>
  /** For a client that does not wait for its earlier puts. */
  readonly outages: Outages
  /** For a client that writes one key at a time. */
  readonly serialOutages: Outages
  /** For such a client that uses base-kv's library. Earlier results lack it. */
  readonly libraryOutages?: Outages
}

/** The outage of each round in milliseconds, by fault and system. */
type Outages = Readonly<Record<string, Readonly<Record<string, readonly number[]>>>>

interface Outage {
  readonly steadyMs: number
  readonly serialMs: number
  /** Undefined for etcd. */
  readonly libraryMs: number | undefined
}

interface Subject {
  readonly label: string
  readonly system: System
  /**
   * Restores the layout.
   * @returns the node that will fail, and the index of one key in each range that it leads
   */
  prepare(): Promise<{ readonly victim: Child; readonly keys: readonly number[] }>
}

export async function runFailoverBench(options: BenchOptions, { say, signal }: BenchDeps): Promise<FailoverResults> {
  const { rounds, warmUpSeconds, baseline } = options
  if (baseline) checkCheckout(baseline)
  await using run = beginRun(signal)
  const subjects = await startSubjects(options, run.children)
  say(`warming up for ${warmUpSeconds} s`)
  {
    using loads = new DisposableStack()
    for (const { system } of subjects) loads.use(new SteadyPuts(system, system.endpoints[0] ?? '', [0]))
    await sleep(1_000 * warmUpSeconds)
  }
  const outages: Record<string, Record<string, number[]>> = {}
  const serialOutages: typeof outages = {}
  const libraryOutages: typeof outages = {}
  for (let round = 0; round < rounds; round++) {
    for (const [fault, faultSignal] of Object.entries(FAULTS)) {
      for (const subject of subjects) {
        const { steadyMs, serialMs, libraryMs } = await measureOutage(subject, faultSignal, round)
        ;((outages[fault] ??= {})[subject.label] ??= []).push(steadyMs)
        ;((serialOutages[fault] ??= {})[subject.label] ??= []).push(serialMs)
        if (libraryMs !== undefined) ((libraryOutages[fault] ??= {})[subject.label] ??= []).push(libraryMs)
        const library = libraryMs === undefined ? '' : ` (${libraryMs} ms with the library)`
        say(`${fault}, ${subject.label}: ${steadyMs} ms, and ${serialMs} ms for one put at a time${library}`)
      }
    }
  }
  for (const { system } of subjects) await system.close()
  const versions = Object.fromEntries(subjects.map(({ label, system }) => [label, system.version]))
  return { startedAt: run.startedAt, machine: run.machine, rounds, versions, outages, serialOutages, libraryOutages }
}

async function startSubjects({ sides, rangeCounts, baseline }: BenchOptions, children: Children): Promise<Subject[]> {
  const subjects: Subject[] = []
  if (sides.includes('etcd')) {
    const system = await startEtcd(children)
    const prepare: Subject['prepare'] = async () => {
      const { node } = await until('a leader of etcd', RECOVERS_WITHIN_MS, () => system.leader())
      return { victim: node, keys: [0] }
    }
    subjects.push({ label: 'etcd', system, prepare })
  }
  for (const clone of sides.includes('ours') ? [CLONE, ...(baseline ? [baseline] : [])] : []) {
    for (const ranges of rangeCounts) {
      const system = await startOurs(children, clone, { prefix: `c${subjects.length}n` })
      const leaders = await splitAndSpread(system, splitKeys(SHARDING_KEYS, ranges))
      const victim = system.nodes.find(({ name }) => name === leaders[0]) as Child
      const keys = leaders.flatMap((name, at) =>
        name === victim.name ? Math.floor(((at + 0.5) * SHARDING_KEYS) / ranges) : [],
      )
      const prepare: Subject['prepare'] = async () => {
        await placeLeaders(system, leaders)
        return { victim, keys }
      }
      const label = clone === CLONE ? ourLabel(ranges) : `${ourLabel(ranges)} (${versionOf(clone)})`
      subjects.push({ label, system, prepare })
    }
  }
  return subjects
}

/**
 * Causes one fault and ends it.
 * @returns for each client, the longest time for which one of its keys had no put acknowledged
 */
async function measureOutage({ system, prepare }: Subject, signal: Signal, round: number): Promise<Outage> {
  const { victim, keys } = await prepare()
  const survivors = system.endpoints.filter((_, at) => system.nodes[at] !== victim)
  const address = survivors[round % survivors.length] ?? ''
  let outage: Outage
  {
    using steady = new SteadyPuts(system, address, keys)
    using serial = new SerialPuts(system, address, keys[0] ?? 0)
    using library = system.side === 'ours' ? new LibraryPuts(system.endpoints, keys[0] ?? 0) : undefined
    await sleep(STEADY_MS)
    const faultMs = performance.now()
    process.kill(victim.pid, signal)
    if (signal !== 'SIGSTOP') await victim.exited()
    const goneMs = performance.now()
    const haveServed = (): boolean => [steady, serial, library].every((one) => one?.hasServedSince(goneMs) ?? true)
    await until('a put after the fault', RECOVERS_WITHIN_MS, async () => haveServed() || undefined)
    const gapMs = (timesMs: readonly number[]): number => Math.round(longestGapMs(timesMs, faultMs))
    outage = {
      steadyMs: Math.max(...steady.acknowledged.map(gapMs)),
      serialMs: gapMs(serial.acknowledged),
      libraryMs: library && gapMs(library.acknowledged),
    }
  }
  if (signal === 'SIGSTOP') process.kill(victim.pid, 'SIGCONT')
  else victim.restart()
  await until('the return of the node', RECOVERS_WITHIN_MS, async () => {
    victim.check()
    const connection = new Connection(system.endpoints[system.nodes.indexOf(victim)] ?? '')
    return (await connection.call(put(system.side, 0)).finally(() => connection.close())) || undefined
  })
  return outage
}

/** The longest interval between consecutive times, of those intervals that end after `fromMs`. */
export const longestGapMs = (timesMs: readonly number[], fromMs: number): number =>
  timesMs.reduce(
    (longestMs, timeMs, at) =>
      timeMs > fromMs ? Math.max(longestMs, timeMs - (timesMs[at - 1] ?? fromMs)) : longestMs,
    0,
  )

/**
 * Each ratio compares the median before it with etcd's. The library has no counterpart, and so no ratio.
 */
export function failoverTable({ outages, serialOutages, libraryOutages }: FailoverResults): Table {
  const labels = Object.keys(Object.values(outages)[0] ?? {})
  const hasRatio = (label: string): boolean => label !== 'etcd' && labels.includes('etcd')
  const row = (fault: string, client: string, bySystem: Outages[string] = {}): string[] => [
    `${fault}: ${client}`,
    ...labels.flatMap((label) => {
      const all = bySystem[label]
      const etcd = bySystem['etcd']
      if (!all) return hasRatio(label) ? ['', ''] : ['']
      const spread = ` (${count(Math.min(...all))} to ${count(Math.max(...all))})`
      const cell = `${count(median(all))}${spread}`
      return hasRatio(label) ? [cell, etcd ? roughRatio(median(etcd), median(all)) : ''] : [cell]
    }),
  ]
  const rows = Object.keys(outages).flatMap((fault) => [
    row(fault, 'new puts', outages[fault]),
    row(fault, 'one put at a time', serialOutages[fault]),
    ...(libraryOutages?.[fault] ? [row(fault, 'one put at a time, with the library', libraryOutages[fault])] : []),
  ])
  return [
    [
      "Outage in ms if the leader's node is",
      ...labels.flatMap((label) => (hasRatio(label) ? [label, 'Ratio'] : [label])),
    ],
    ...rows,
  ]
}
