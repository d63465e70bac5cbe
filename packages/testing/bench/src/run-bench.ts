/** One benchmark run: starts the systems, runs the suites in order, and stops everything. */
import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { KvError } from '@base-kv/base'
import { measureAdmin } from './admin-suite.ts'
import type { Child, Children } from './children.ts'
import { ETCD_SOURCES, startEtcd } from './etcd-cluster.ts'
import { DEFAULT_KEYS } from './load/data-set.ts'
import type { Machine } from './machine.ts'
import { fillAndWarmUp, measurePoint, type Subject } from './measure.ts'
import { measureMemory } from './memory-suite.ts'
import { type BenchOptions, type Side } from './options.ts'
import { type OurSystem, startOurs } from './our-cluster.ts'
import { anonymousBytes, peakRssBytes } from './process-stat.ts'
import { ourLabel } from './report.ts'
import { measureIdle } from './rest-suite.ts'
import {
  summarizeAdmin,
  summarizeLoadMemory,
  type Measurement,
  summarizeMemory,
  summarizePoint,
  type PointResult,
  type Results,
  summarizeIdle,
  summarizeSnapshot,
} from './results.ts'
import { startSharded } from './sharded-cluster.ts'
import { measureSnapshot } from './snapshot-suite.ts'
import { median } from './statistics.ts'
import { beginRun, CLONE } from './suite-run.ts'
import { points } from './suites.ts'
import type { System } from './system.ts'

const IDLE_SECONDS = 20
const MEMORY_SECONDS_MIN = 60
const MEMORY_SAMPLE_MS = 250

export interface BenchDeps {
  /** One line of progress. */
  say(line: string): void
  /** Ends the run and all its processes immediately. */
  readonly signal: AbortSignal
}

/** @throws KvError */
export async function runBench(options: BenchOptions, deps: BenchDeps): Promise<Results> {
  if (options.suites.includes('admin')) toolVersion('h2load', 'nghttp2-client')
  const sides = withoutMissingEtcd(options.sides, deps.say)
  await using run = beginRun(deps.signal)
  const { children, startedAt, machine } = run
  const systems: System[] = []
  const sharded: System[] = []
  try {
    let ours: OurSystem | undefined
    const balances = balancersFor(options)
    if (sides.includes('ours')) systems.push((ours = await startOurs(children, CLONE, { balances })))
    if (sides.includes('etcd')) systems.push(await startEtcd(children))
    deps.say(
      `started ${systems.map(({ side, version }) => `${side === 'ours' ? 'base-kv' : side} ${version}`).join(' and ')}, three nodes each`,
    )
    const summaries = await new Bench(options, deps, { children, systems, sharded, machine, ours }).run()
    return {
      startedAt,
      seconds: options.seconds,
      rounds: options.rounds,
      warmUpSeconds: options.warmUpSeconds,
      keys: DEFAULT_KEYS,
      machine,
      versions: {
        ...Object.fromEntries(systems.map(({ side, version }) => [side === 'ours' ? 'base-kv' : side, version])),
        node: process.version,
      },
      fsync: Object.fromEntries(
        await Promise.all(systems.map(async (system) => [system.side, await system.syncEvidence()] as const)),
      ),
      ...summaries,
    }
  } finally {
    await Promise.allSettled([...systems, ...sharded].map((system) => system.close()))
  }
}

function balancersFor({ suites }: BenchOptions): boolean | 'placement' {
  // The snapshot suite moves replicas itself, which the balancers would undo.
  if (suites.includes('snapshot')) return false
  // Load would split the cluster that is reported as having one range.
  return points.some(({ suite }) => suites.includes(suite)) ? 'placement' : true
}

interface BenchParts {
  readonly children: Children
  readonly systems: readonly System[]
  /** Receives the sharded clusters as they start. */
  readonly sharded: System[]
  readonly machine: Machine
  readonly ours: OurSystem | undefined
}

type Collected = Pick<
  Results,
  'points' | 'rest' | 'memory' | 'memoryUnderLoad' | 'snapshot' | 'admin' | 'foreignCpuShare'
>

class Bench {
  readonly #options: BenchOptions
  readonly #deps: BenchDeps
  readonly #parts: BenchParts
  #peakAnonymousBytes = 0
  #marks = 0

  constructor(options: BenchOptions, deps: BenchDeps, parts: BenchParts) {
    this.#options = options
    this.#deps = deps
    this.#parts = parts
  }

  async run(): Promise<Collected> {
    const sampling = setInterval(() => this.#sampleMemory(), MEMORY_SAMPLE_MS)
    try {
      return await this.#suites()
    } catch (thrown) {
      // A node's exit explains more than the errors that it caused.
      for (const node of [...this.#parts.systems, ...this.#parts.sharded].flatMap(({ nodes }) => nodes)) node.check()
      throw thrown
    } finally {
      clearInterval(sampling)
    }
  }

  /** The kernel records only the peak of total memory, not of anonymous memory. */
  #sampleMemory(): void {
    for (const { pid } of this.#ourNodes()) {
      if (existsSync(`/proc/${pid}/status`)) {
        this.#peakAnonymousBytes = Math.max(this.#peakAnonymousBytes, anonymousBytes(pid) || 0)
      }
    }
  }

  async #suites(): Promise<Collected> {
    const { suites } = this.#options
    const rest = suites.includes('rest') ? await this.#rest() : null
    const measured = await this.#points()
    const peaks = measured.length === 0 ? [] : this.#ourNodes().map(({ pid }) => peakRssBytes(pid))
    const foreign = measured.flatMap(({ ours, etcd }) => [ours, etcd].flatMap((side) => side?.foreignCpuShare ?? []))
    const memory = suites.includes('memory') ? await this.#memory() : null
    const snapshot = suites.includes('snapshot') ? await this.#snapshot() : null
    const admin = suites.includes('admin') ? await this.#admin() : null
    return {
      points: measured,
      rest,
      memory,
      memoryUnderLoad: summarizeLoadMemory(peaks, this.#peakAnonymousBytes),
      snapshot,
      admin,
      foreignCpuShare: foreign.length === 0 ? null : median(foreign),
    }
  }

  async #rest(): Promise<Results['rest']> {
    this.#deps.say(`idle: ${IDLE_SECONDS} s without any request`)
    return summarizeIdle(await measureIdle(this.#parts.systems, IDLE_SECONDS, this.#deps.signal))
  }

  async #points(): Promise<Results['points']> {
    const { systems, children, machine } = this.#parts
    const { rounds, seconds, suites, warmUpSeconds } = this.#options
    const chosen = points.filter(({ suite }) => suites.includes(suite))
    const { say } = this.#deps
    const keys = DEFAULT_KEYS
    if (chosen.length === 0) return []
    const sharded = await this.#startSharded(keys)
    const unsharded = systems.map((system) => ({ label: system.side === 'ours' ? ourLabel(1) : 'etcd', system }))
    const subjects = [...unsharded, ...sharded.map(({ subject }) => subject)]
    const deps = { children, subjects, cores: machine.cores, say }
    await fillAndWarmUp(0, keys, warmUpSeconds, deps)
    const summaries: PointResult[] = []
    for (const point of chosen) {
      const measured = await measurePoint(point, { keys, seconds, rounds }, deps)
      const of = (side: Side): Measurement | null => measured[systems.findIndex((one) => one.side === side)] ?? null
      summaries.push({
        ...summarizePoint(point, of('ours'), of('etcd')),
        ranges: (await this.#parts.ours?.client.describe())?.ranges.length,
        sharded: sharded.map(({ ranges }, at) => ({ ranges, ours: measured[systems.length + at] as Measurement })),
      })
    }
    return summaries
  }

  /** They start only now, so that the suite `rest` measures an otherwise idle machine. */
  async #startSharded(keys: number): Promise<{ readonly ranges: number; readonly subject: Subject }[]> {
    const { ours, children } = this.#parts
    const { say } = this.#deps
    const sharded = []
    for (const ranges of ours ? this.#options.rangeCounts.filter((count) => count > 1) : []) {
      const label = ourLabel(ranges)
      say(`${label}: starting three nodes`)
      const subject = await startSharded(
        { label, prefix: `r${ranges}-`, clone: CLONE, ranges, keys },
        { children, say },
      )
      this.#parts.sharded.push(subject.system)
      sharded.push({ ranges, subject })
    }
    return sharded
  }

  #ourNodes(): readonly Child[] {
    const { ours, sharded } = this.#parts
    return [...(ours?.nodes ?? []), ...sharded.flatMap(({ nodes }) => nodes)]
  }

  async #memory(): Promise<Results['memory']> {
    const { ours, children } = this.#parts
    if (!ours) return null
    const seconds = Math.max(MEMORY_SECONDS_MIN, this.#options.seconds)
    this.#deps.say(`memory: ${seconds} s of load`)
    return summarizeMemory(await measureMemory(ours, { seconds, mark: this.#mark() }, children))
  }

  async #snapshot(): Promise<Results['snapshot']> {
    const { ours } = this.#parts
    return ours ? summarizeSnapshot(await measureSnapshot(ours, { mark: this.#mark(), say: this.#deps.say })) : null
  }

  async #admin(): Promise<Results['admin']> {
    const { ours, children } = this.#parts
    if (!ours) return null
    const { seconds, rounds } = this.#options
    this.#deps.say(`admin: ${rounds} x ${seconds} s of puts without requests, and as long with them`)
    return summarizeAdmin(await measureAdmin(ours, { seconds, rounds, mark: this.#mark() }, children))
  }

  /** Keys that no other measurement of this run has. */
  #mark(): string {
    return `m${(++this.#marks).toString(36)}`
  }
}

/** @throws KvError BadConfig that names the package */
function toolVersion(tool: string, debianPackage: string): string {
  try {
    return (
      execFileSync(tool, ['--version'], { encoding: 'utf8' })
        .trim()
        .split('\n')[0]
        ?.replace(/^h2load /, '') ?? ''
    )
  } catch (cause) {
    throw new KvError('BadConfig', `${tool} is not installed`, { hint: `apt-get install ${debianPackage}`, cause })
  }
}

export function withoutMissingEtcd(sides: readonly Side[], say: (line: string) => void): readonly Side[] {
  if (!sides.includes('etcd')) return sides
  try {
    toolVersion('etcd', 'etcd-server')
    return sides
  } catch (thrown) {
    if (!sides.includes('ours')) throw thrown
    say(`etcd is not installed: base-kv alone is measured, without ratios; ${ETCD_SOURCES}`)
    return sides.filter((side) => side !== 'etcd')
  }
}
