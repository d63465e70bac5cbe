/** Measures workloads on several clusters in alternating rounds, so that the machine's drift affects all alike. */
import { KvError, toKvError } from '@base-kv/base'
import type { Children } from './children.ts'
import { clientLoad } from './client-suite.ts'
import { isValueFor, keyOf, uniform } from './load/data-set.ts'
import { fill, runLoad } from './load/generator.ts'
import { workPerOperation } from './metrics.ts'
import { busySeconds, cpuSeconds, mainThreadCpuSeconds, ownCpuSeconds } from './process-stat.ts'
import { untilQuiet } from './quiet.ts'
import { count, ms } from './report.ts'
import { combine, type Measurement } from './results.ts'
import { sum } from './statistics.ts'
import type { Point } from './suites.ts'
import type { System } from './system.ts'

const POINT_WARM_UP_SECONDS = 1
const READ_BACK_KEYS = 20

/** A cluster under measurement. */
export interface Subject {
  readonly label: string
  readonly system: System
  /** Neither is part of the measurement. */
  readonly beforeRound?: () => Promise<void>
  readonly afterRound?: () => Promise<void>
}

export interface Case {
  readonly subject: Subject
  readonly point: Point
}

export interface MeasureOptions {
  readonly keys: number
  readonly seconds: number
  readonly rounds: number
}

export interface MeasureDeps {
  readonly children: Children
  /** All running clusters. */
  readonly subjects: readonly Subject[]
  readonly cores: number
  say(line: string): void
}

/** Writes the keys `from` to `keys` (exclusive) to each cluster, and runs a load that gets its hot code compiled. */
export async function fillAndWarmUp(from: number, keys: number, seconds: number, deps: MeasureDeps): Promise<void> {
  for (const subject of deps.subjects) {
    deps.say(`${subject.label}: filling to ${count(keys)} keys and warming up`)
    await fill(subject.system, from, keys)
    await runLoad(subject.system, { kind: 'mix', keys, inFlight: 64, seconds })
    await settle(subject, 'mix', deps)
  }
}

/**
 * Measures one workload on every subject.
 * @returns a result for each, in their order
 */
export function measurePoint(point: Point, options: MeasureOptions, deps: MeasureDeps): Promise<Measurement[]> {
  const cases = deps.subjects.map((subject) => ({ subject, point }))
  return measureCases(cases, options, deps)
}

/**
 * The clusters must already hold `keys` keys.
 * @returns a result for each case, in their order
 * @throws KvError if no call succeeds or a key has a wrong value afterwards
 */
export async function measureCases(
  cases: readonly Case[],
  options: MeasureOptions,
  deps: MeasureDeps,
): Promise<Measurement[]> {
  const records = cases.map((one) => ({ ...one, rounds: [] as Measurement[] }))
  for (let round = 0; round < options.rounds; round++) {
    for (const { subject, point, rounds } of records) {
      const { suite: kind } = point
      await subject.beforeRound?.()
      if (round === 0 && kind !== 'client')
        await runLoad(subject.system, { ...point, kind, keys: options.keys, seconds: POINT_WARM_UP_SECONDS })
      const result = await measure({ subject, point }, options, deps)
      rounds.push(result)
      deps.say(
        `${point.name}, ${subject.label}: ${count(result.perSecond)}/s, p99 ${ms(result.p99Ms)} ms, ` +
          `${count(result.cpuMicroseconds)} µs of CPU, ${result.errors} errors`,
      )
      await subject.afterRound?.()
      await settle(subject, kind, deps)
    }
  }
  for (const subject of new Set(cases.map((one) => one.subject))) await readBack(subject, options.keys)
  return records.map(({ rounds }) => combine(rounds))
}

/** Keeps a cluster's background work out of the next cluster's round. */
async function settle({ label, system }: Subject, load: Point['suite'], deps: MeasureDeps): Promise<void> {
  const hasWritten = load !== 'get' && load !== 'scan'
  if (deps.subjects.length === 1 || (await untilQuiet(system, hasWritten))) return
  deps.say(`warning: ${label} is still busy without load, which slows the next round`)
}

async function measure(
  { subject: { label, system }, point }: Case,
  { keys, seconds }: MeasureOptions,
  deps: MeasureDeps,
): Promise<Measurement> {
  const { suite: kind, inFlight, opsPerCall, reads = false } = point
  const { side, endpoints, clone } = system
  // Scrapes cost CPU time, so they lie outside the interval in which it is counted.
  const workBefore = await system.work?.()
  const foreign = foreignCpu(deps)
  const before = cpuTimes(system)
  const warmUpSeconds = POINT_WARM_UP_SECONDS
  const result = await (kind === 'client'
    ? clientLoad(deps.children, { side, endpoints, keys, inFlight, seconds, warmUpSeconds, reads }, clone)
    : runLoad(system, { ...point, kind, keys, seconds }))
  const after = cpuTimes(system)
  const foreignCpuShare = foreign()
  const workAfter = await system.work?.()
  if (result.acknowledged === 0) throw new KvError('InternalError', `${point.name}: every call to ${label} failed`)
  // The CPU time and the work of a client library's run include its warm-up.
  const operations = 'puts' in result ? Number(result.puts) : result.acknowledged * opsPerCall
  const microseconds = (usedSeconds: number): number => (usedSeconds * 1e6) / operations
  const byNode = after.nodes.map((used, at) => used - (before.nodes[at] as number))
  return {
    perSecond: (result.acknowledged * opsPerCall) / result.seconds,
    p50Ms: result.p50Ms,
    p99Ms: result.p99Ms,
    maxMs: result.maxMs,
    errors: result.failed,
    cpuMicroseconds: microseconds(sum(byNode)),
    mainThreadMicroseconds: microseconds(after.mainThreads - before.mainThreads),
    busiestNodeMicroseconds: microseconds(Math.max(...byNode)),
    generatorMicroseconds: microseconds(after.own - before.own),
    foreignCpuShare,
    ...(workBefore &&
      workAfter && {
        work: workPerOperation(workBefore, workAfter, operations),
        elections: workAfter.elections - workBefore.elections,
      }),
  }
}

async function readBack({ label, system }: Subject, keys: number): Promise<void> {
  for (let i = 0; i < READ_BACK_KEYS; i++) {
    const key = keyOf(uniform(keys))
    const value = await system.get(key).catch((cause: unknown) => {
      throw new KvError('InternalError', `${label}: cannot read a key back: ${toKvError(cause).message}`, { cause })
    })
    if (!isValueFor(key, value)) {
      throw new KvError('Corrupt', `${label} has no value or a wrong value for key ${key.toString()}`)
    }
  }
}

/** In seconds. */
const cpuTimes = ({ nodes }: System): { nodes: number[]; mainThreads: number; own: number } => ({
  nodes: nodes.map(({ pid }) => cpuSeconds(pid)),
  mainThreads: sum(nodes.map(({ pid }) => mainThreadCpuSeconds(pid))),
  own: ownCpuSeconds(),
})

/** Returns a function that reports the share of all cores that unrelated processes have used since this call. */
function foreignCpu({ subjects, cores }: MeasureDeps): () => number {
  const nodes = subjects.flatMap(({ system }) => system.nodes)
  const foreignSeconds = (): number => busySeconds() - ownCpuSeconds() - sum(nodes.map(({ pid }) => cpuSeconds(pid)))
  const before = foreignSeconds()
  const startMs = performance.now()
  return () => Math.max(0, (foreignSeconds() - before) / (cores * ((performance.now() - startMs) / 1_000)))
}
