/** Measures one workload on each system, alternately. */
import { KvError } from '@base-kv/base'
import type { Children } from './children.ts'
import { clientLoad } from './client-suite.ts'
import { isValueFor, keyOf, uniform } from './load/data-set.ts'
import { runLoad } from './load/generator.ts'
import type { Side } from './options.ts'
import { busySeconds, cpuSeconds, ownCpuSeconds } from './process-stat.ts'
import { count, ms, sideName } from './report.ts'
import { type Measurement, type PointFigures, pointFigures } from './results.ts'
import type { Point } from './suites.ts'
import type { System } from './system.ts'

const WARM_UP_SECONDS = 1
const READ_BACK_KEYS = 20

export interface MeasureOptions {
  readonly keys: number
  readonly seconds: number
  readonly rounds: number
}

export interface MeasureDeps {
  readonly children: Children
  readonly systems: readonly System[]
  readonly cores: number
  say(line: string): void
}

/** The systems must already hold `keys` keys. @throws KvError if no call succeeds or a key has a wrong value afterwards */
export async function measurePoint(point: Point, options: MeasureOptions, deps: MeasureDeps): Promise<PointFigures> {
  const rounds: Record<Side, Measurement[]> = { ours: [], etcd: [] }
  const { suite: kind, inFlight } = point
  for (let round = 0; round < options.rounds; round++) {
    for (const system of deps.systems) {
      if (round === 0 && kind !== 'client')
        await runLoad(system, { ...options, kind, inFlight, seconds: WARM_UP_SECONDS })
      const result = await measure(system, point, options, deps)
      rounds[system.side].push(result)
      deps.say(
        `${point.name}, ${sideName(system.side)}: ${count(result.perSecond)}/s, p99 ${ms(result.p99Ms)} ms, ` +
          `${count(result.cpuMicroseconds)} µs of CPU, ${result.errors} errors`,
      )
    }
  }
  for (const system of deps.systems) await readBack(system, options.keys)
  return pointFigures(point, rounds)
}

async function measure(
  system: System,
  point: Point,
  { keys, seconds }: MeasureOptions,
  deps: MeasureDeps,
): Promise<Measurement> {
  const { suite: kind, inFlight, opsPerCall } = point
  const { side, endpoints } = system
  const foreign = foreignCpu(deps.systems, deps.cores)
  const before = { nodes: nodesCpuSeconds([system]), own: ownCpuSeconds() }
  const result = await (kind === 'client'
    ? clientLoad(deps.children, { side, endpoints, keys, inFlight, seconds, warmUpSeconds: WARM_UP_SECONDS })
    : runLoad(system, { kind, keys, inFlight, seconds }))
  if (result.acknowledged === 0)
    throw new KvError('InternalError', `${point.name}: every call to ${sideName(side)} failed`)
  // The CPU time of a client library's run includes its warm-up.
  const operations = 'puts' in result ? Number(result.puts) : result.acknowledged * opsPerCall
  return {
    perSecond: (result.acknowledged * opsPerCall) / result.seconds,
    p50Ms: result.p50Ms,
    p99Ms: result.p99Ms,
    maxMs: result.maxMs,
    errors: result.failed,
    cpuMicroseconds: ((nodesCpuSeconds([system]) - before.nodes) * 1e6) / operations,
    generatorMicroseconds: ((ownCpuSeconds() - before.own) * 1e6) / operations,
    foreignCpuShare: foreign(),
  }
}

async function readBack(system: System, keys: number): Promise<void> {
  for (let i = 0; i < READ_BACK_KEYS; i++) {
    const key = keyOf(uniform(keys))
    if (!isValueFor(key, await system.get(key))) {
      throw new KvError('Corrupt', `${sideName(system.side)} has no value or a wrong value for key ${key.toString()}`)
    }
  }
}

const nodesCpuSeconds = (systems: readonly System[]): number =>
  systems.flatMap(({ nodes }) => nodes).reduce((sum, { pid }) => sum + cpuSeconds(pid), 0)

/** Returns a function that reports the share of all cores that unrelated processes have used since this call. */
function foreignCpu(systems: readonly System[], cores: number): () => number {
  const foreignSeconds = () => busySeconds() - ownCpuSeconds() - nodesCpuSeconds(systems)
  const [before, startMs] = [foreignSeconds(), performance.now()]
  return () => Math.max(0, (foreignSeconds() - before) / (cores * ((performance.now() - startMs) / 1_000)))
}
