/** The suite `failover`: for how long a surviving node acknowledges no put after the leader is killed, frozen or stopped. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Child, Children } from './children.ts'
import { startEtcd } from './etcd-cluster.ts'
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

/** Between two puts of one key. With many keys it is longer, so that the load stays light. */
const putIntervalMs = (keyCount: number): number => Math.max(5, 2 * keyCount)
/** Of load before each fault. A restarted node catches up meanwhile. */
const STEADY_MS = 2_000
/** A node closes a connection that exceeds its limit of concurrent calls. */
const CALLS_PER_CONNECTION_MAX = 200
const RECOVERS_WITHIN_MS = 60_000

export interface FailoverResults {
  readonly startedAt: string
  readonly machine: Machine
  readonly rounds: number
  readonly versions: Readonly<Record<string, string>>
  /** The outage of each round in milliseconds, by fault and system. */
  readonly outages: Readonly<Record<string, Readonly<Record<string, readonly number[]>>>>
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
  for (let round = 0; round < rounds; round++) {
    for (const [fault, faultSignal] of Object.entries(FAULTS)) {
      for (const subject of subjects) {
        const outageMs = Math.round(await measureOutage(subject, faultSignal, round))
        ;((outages[fault] ??= {})[subject.label] ??= []).push(outageMs)
        say(`${fault}, ${subject.label}: ${outageMs} ms`)
      }
    }
  }
  for (const { system } of subjects) await system.close()
  const versions = Object.fromEntries(subjects.map(({ label, system }) => [label, system.version]))
  return { startedAt: run.startedAt, machine: run.machine, rounds, versions, outages }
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
 * @returns the longest time for which one of the victim's ranges acknowledged no put
 */
async function measureOutage({ system, prepare }: Subject, signal: Signal, round: number): Promise<number> {
  const { victim, keys } = await prepare()
  const survivors = system.endpoints.filter((_, at) => system.nodes[at] !== victim)
  let outageMs: number
  {
    using load = new SteadyPuts(system, survivors[round % survivors.length] ?? '', keys)
    await sleep(STEADY_MS)
    const faultMs = performance.now()
    process.kill(victim.pid, signal)
    if (signal !== 'SIGSTOP') await victim.exited()
    const goneMs = performance.now()
    await until('a put after the fault', RECOVERS_WITHIN_MS, async () => load.hasServedSince(goneMs) || undefined)
    outageMs = Math.max(...load.acknowledged.map((timesMs) => longestGapMs(timesMs, faultMs)))
  }
  if (signal === 'SIGSTOP') process.kill(victim.pid, 'SIGCONT')
  else victim.restart()
  await until('the return of the node', RECOVERS_WITHIN_MS, async () => {
    victim.check()
    const connection = new Connection(system.endpoints[system.nodes.indexOf(victim)] ?? '')
    return (await connection.call(put(system.side, 0)).finally(() => connection.close())) || undefined
  })
  return outageMs
}

/** The longest interval between consecutive times, of those intervals that end after `fromMs`. */
export const longestGapMs = (timesMs: readonly number[], fromMs: number): number =>
  timesMs.reduce(
    (longestMs, timeMs, at) =>
      timeMs > fromMs ? Math.max(longestMs, timeMs - (timesMs[at - 1] ?? fromMs)) : longestMs,
    0,
  )

/**
 * Puts each key at a fixed interval, without waiting for earlier puts. A put that went to the failed leader can wait for seconds in
 * either system, so a serial client would measure its own timeout.
 */
class SteadyPuts implements Disposable {
  /** For each key, when its puts were acknowledged. */
  readonly acknowledged: readonly number[][]
  /** For each key, when the newest of its acknowledged puts was sent. */
  readonly #servedMs: number[]
  readonly #connections: { readonly connection: Connection; calls: number }[] = []
  readonly #timer: NodeJS.Timeout
  #failure: unknown

  constructor({ side }: System, address: string, keys: readonly number[]) {
    this.acknowledged = keys.map(() => [])
    this.#servedMs = keys.map(() => 0)
    const send = async (key: number, at: number): Promise<void> => {
      const sentMs = performance.now()
      let free = this.#connections.find(({ calls }) => calls < CALLS_PER_CONNECTION_MAX)
      if (!free) this.#connections.push((free = { connection: new Connection(address), calls: 0 }))
      free.calls++
      const isAcknowledged = await free.connection.call(put(side, key))
      free.calls--
      if (!isAcknowledged) return
      this.acknowledged[at]?.push(performance.now())
      this.#servedMs[at] = Math.max(this.#servedMs[at] ?? 0, sentMs)
    }
    this.#timer = setInterval(
      () => void Promise.all(keys.map(send)).catch((thrown: unknown) => (this.#failure = thrown)),
      putIntervalMs(keys.length),
    )
  }

  /** @throws if the connection has closed */
  hasServedSince(sinceMs: number): boolean {
    if (this.#failure) throw this.#failure
    return this.#servedMs.every((sentMs) => sentMs > sinceMs)
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer)
    for (const { connection } of this.#connections) connection.close()
  }
}

/**
 * Each ratio compares the median before it with etcd's.
 * @param hasSpread adds the shortest and the longest outage
 */
export function failoverTable({ outages }: FailoverResults, hasSpread = true): Table {
  const labels = Object.keys(Object.values(outages)[0] ?? {})
  const hasRatio = (label: string): boolean => label !== 'etcd' && labels.includes('etcd')
  const rows = Object.entries(outages).map(([fault, bySystem]) => [
    fault,
    ...labels.flatMap((label) => {
      const all = bySystem[label] ?? []
      const spread = hasSpread ? ` (${count(Math.min(...all))} to ${count(Math.max(...all))})` : ''
      const cell = `${count(median(all))}${spread}`
      return hasRatio(label) ? [cell, roughRatio(median(bySystem['etcd'] ?? []), median(all))] : [cell]
    }),
  ])
  return [
    [
      "Outage in ms if the leader's node is",
      ...labels.flatMap((label) => (hasRatio(label) ? [label, 'Ratio'] : [label])),
    ],
    ...rows,
  ]
}
