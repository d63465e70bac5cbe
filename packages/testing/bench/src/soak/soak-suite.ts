/**
 * The suite `soak`: three nodes and two brokers under a light load and regular kills. With `--memory-limit`, the data
 * exceeds the nodes' memory, a subscriber falls behind, and nodes are replaced.
 */
import { copyFileSync, mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { openClient } from '@base-kv/client/internal'
import type { Child } from '../children.ts'
import { findMemoryParent, limitServers } from '../disk/memory-groups.ts'
import { PAIR_BYTES, valueAt, VersionedPairs } from '../disk/versioned-pairs.ts'
import { fillPairs } from '../fill-load.ts'
import { anyDebugPort } from '../kept-memory.ts'
import type { Machine } from '../machine.ts'
import { startBrokers } from '../mqtt/start-brokers.ts'
import type { BenchOptions } from '../options.ts'
import { type OurSystem, startOurs } from '../our-cluster.ts'
import { mb } from '../report.ts'
import type { BenchDeps } from '../run-bench.ts'
import { beginRun, CLONE } from '../suite-run.ts'
import { diskTarget } from '../suites.ts'
import { type CompactedDisk, compactedDisk, compactNodes } from './compacted-disk.ts'
import { kvWorkloads, LETTERS } from './kv-workloads.ts'
import { backlogWorkload, documentsWorkload, largeDataWorkload, overwriteTenthOfPairs } from './large-workloads.ts'
import { mqttWorkloads } from './mqtt-workloads.ts'
import { replaceNodes } from './replacements.ts'
import { measureReferenceMs, type Sample, scanLiveBytes, usageOf } from './sample.ts'
import { sampleLine } from './soak-report.ts'
import { judge, type Observations, type Replacement, type Verdict } from './verdict.ts'
import { STALL_MS, WorkloadRunner } from './workload.ts'

const KILL_EVERY_SECONDS = 180
const REPLACE_EVERY_SECONDS = 900
const BACKLOG_CYCLE_SECONDS = 600
const SAMPLES_PER_KILL = 6
const DOWN_MS = 5_000
const CHECK_MS = 250
/** With the default, the MQTT stores' memtables fill so slowly that their cycle of compaction would look like growth. */
const STORAGE_MEMORY_BYTES = 32 * 1024 * 1024

export interface SoakResults extends Observations {
  readonly startedAt: string
  readonly machine: Machine
  readonly version: string
  /** Of each process, and the size of the large data. */
  readonly large?: { readonly limitBytes: number; readonly dataBytes: number }
  readonly verdict: Verdict
}

interface Soak {
  readonly processes: readonly Child[]
  /** Are killed in rotation. The first node and the first broker are spared, because a kill would hide their leaks. */
  readonly victims: readonly Child[]
  readonly runners: readonly WorkloadRunner[]
  readonly replacing: AsyncIterable<Replacement>
  sample(second: number): Promise<Sample>
}

/** @returns null if this process cannot create the memory cgroups that `options` asks for, after saying why */
export async function runSoak(options: BenchOptions, deps: BenchDeps): Promise<SoakResults | null> {
  const { seconds } = options
  const large = largeSizes(options)
  const parent = large && findMemoryParent(large.limitBytes)
  if (parent && 'reason' in parent) {
    deps.say(`skipped: --memory-limit limits each process through cgroups, but ${parent.reason}`)
    return null
  }
  await using run = beginRun(deps.signal)
  const { children, startedAt, machine } = run
  if (parent) limitServers(parent, large.limitBytes, children)
  // Under a limit, the nodes choose the size of their buffers.
  const { BASE_KV_STORAGE_MEMORY_BYTES = large ? undefined : String(STORAGE_MEMORY_BYTES) } = process.env
  const environment = { ...anyDebugPort, BASE_KV_STORAGE_MEMORY_BYTES }
  const timesOf = (everySeconds: number): number => Math.max(1, Math.round(seconds / everySeconds))
  const spare = large ? timesOf(REPLACE_EVERY_SECONDS) : 0
  const system = await startOurs(children, CLONE, { balances: true, environment, spare })
  const pairs = large && (await fill(system, large.dataBytes, deps))
  await system.close()
  const { nodes, endpoints, version } = system
  using client = openClient({ endpoints: endpoints.slice(0, nodes.length) })
  for (const key of LETTERS.slice(1)) await client.split({ key, timeoutMs: STALL_MS })
  const { ports, brokers } = await startBrokers(children, CLONE, endpoints.slice(0, nodes.length), nodes)
  const processes = [...nodes, ...brokers]
  const compact = async (): Promise<CompactedDisk> => {
    deps.say('compacting every node')
    const names = processes.flatMap((child) => (brokers.includes(child) ? [] : child.name))
    const plan = { folder: children.folder, names, endpoint: endpoints[0] as string }
    if (pairs) {
      // Otherwise the nodes would rewrite files during the overwrites, and the new files would miss some of them.
      await compactNodes(plan)
      using patient = openClient({ endpoints: [plan.endpoint], timeoutMs: STALL_MS })
      await overwriteTenthOfPairs(patient, pairs)
    }
    return compactedDisk(plan, deps.signal)
  }
  const first = await compact().catch((thrown: unknown) => {
    deps.say(`the logs are kept in ${keepLogs(processes)}`)
    throw thrown
  })
  const ending = new AbortController()
  const { signal } = ending
  try {
    const workloads = [...kvWorkloads(client, signal), ...mqttWorkloads(ports, signal)]
    const slow = large && backlogWorkload(ports, (1_000 * seconds) / timesOf(BACKLOG_CYCLE_SECONDS), signal)
    if (pairs && slow) workloads.push(largeDataWorkload(client, pairs), documentsWorkload(client, signal), slow)
    const runners = workloads.map((workload) => new WorkloadRunner(workload, signal))
    const sample = async (second: number): Promise<Sample> => ({
      second,
      referenceMs: measureReferenceMs(),
      processes: Object.fromEntries(processes.map((child) => [child.name, usageOf(child, children.folder)])),
      workloads: Object.fromEntries(runners.map((runner) => [runner.name, runner.takeProgress()])),
      ...(slow && { backlog: slow.backlog() }),
      liveBytes: await scanLiveBytes(client).catch(() => null),
    })
    deps.say(`soak: ${seconds} s in ${children.folder}`)
    const plan = { system, children, processes, count: spare, periodMs: (1_000 * seconds) / spare }
    const replacing = replaceNodes(plan, { ...deps, signal })
    // The last node is not killed if it is replaced.
    const victims = [...nodes.slice(1, large ? -1 : undefined), ...brokers.slice(1)]
    const observed = await observe({ processes, victims, runners, replacing, sample }, seconds, deps)
    const failures = [...observed.failures]
    let last: CompactedDisk | null = null
    try {
      if (failures.length === 0) last = await compact()
    } catch (thrown) {
      failures.push((thrown as Error).message)
    }
    const observations = { ...observed, failures, compacted: { first, last } }
    const verdict = judge(observations)
    if (!verdict.passed) deps.say(`the logs are kept in ${keepLogs(processes)}`)
    return { startedAt, machine, version, ...(large && { large }), verdict, ...observations }
  } finally {
    ending.abort()
  }
}

function largeSizes({ disk, megabytes }: BenchOptions): SoakResults['large'] {
  if (!disk) return undefined
  const limitBytes = disk.limitMib * 2 ** 20
  return { limitBytes, dataBytes: megabytes ? megabytes * 1e6 : diskTarget.dataFactor * limitBytes }
}

async function fill(system: OurSystem, dataBytes: number, { say }: BenchDeps): Promise<VersionedPairs> {
  say(`filling with ${mb(dataBytes)}`)
  const pairs = new VersionedPairs(Math.ceil(dataBytes / PAIR_BYTES))
  await fillPairs(system, 0, pairs.count, valueAt)
  return pairs
}

/** Samples and kills until the time is over or something has failed. */
async function observe(
  soak: Soak,
  seconds: number,
  { say, signal }: BenchDeps,
): Promise<Omit<Observations, 'compacted'>> {
  const { victims, runners } = soak
  // A short run still kills every victim once.
  const rounds = Math.max(victims.length + 1, Math.round(seconds / KILL_EVERY_SECONDS))
  const sampleCount = rounds * SAMPLES_PER_KILL
  const startMs = performance.now()
  const elapsed = (): number => Math.floor((performance.now() - startMs) / 1_000)
  const samples: Sample[] = []
  const kills: Observations['kills'][number][] = []
  let failures: string[] = []
  const replacements: Replacement[] = []
  const failedReplacements: string[] = []
  let isReplacing = true
  void (async () => {
    for await (const replacement of soak.replacing) replacements.push(replacement)
  })()
    .catch((thrown: Error) => failedReplacements.push(thrown.message))
    .finally(() => (isReplacing = false))
  const survivesUntil = async (isDone: () => boolean): Promise<boolean> => {
    while (failures.length === 0) {
      await sleep(CHECK_MS, undefined, { signal })
      failures = [...failuresOf(soak), ...failedReplacements]
      if (isDone()) break
    }
    return failures.length === 0
  }
  for (let count = 1; count <= sampleCount; count++) {
    if (!(await survivesUntil(() => elapsed() >= (seconds * count) / sampleCount))) break
    const sample = await soak.sample(elapsed())
    samples.push(sample)
    say(sampleLine(sample))
    if (count % SAMPLES_PER_KILL !== 0 || count === sampleCount) continue
    const victim = victims[kills.length % victims.length] as Child
    kills.push({ second: elapsed(), name: victim.name })
    say(`${elapsed()} s: killing ${victim.name}`)
    process.kill(victim.pid, 'SIGKILL')
    await Promise.all([victim.exited(), sleep(DOWN_MS, undefined, { signal })])
    victim.restart()
  }
  const loadSeconds = elapsed()
  const isOverdue = (): boolean => elapsed() > loadSeconds + REPLACE_EVERY_SECONDS
  if ((await survivesUntil(() => !isReplacing || isOverdue())) && isReplacing)
    failures = ['the last replacement of a node did not end']
  for (const runner of runners) runner.stop()
  await survivesUntil(() => runners.every(({ isFinished }) => isFinished))
  return { seconds: loadSeconds, failures, kills, replacements, samples }
}

function failuresOf({ processes, runners }: Soak): string[] {
  try {
    for (const child of processes) child.check()
  } catch (thrown) {
    return [(thrown as Error).message]
  }
  return runners.flatMap((runner) => runner.failure() ?? [])
}

function keepLogs(processes: readonly Child[]): string {
  const folder = mkdtempSync(join(tmpdir(), 'base-kv-soak-logs-'))
  for (const { logFile } of processes) copyFileSync(logFile, join(folder, basename(logFile)))
  return folder
}
