/** The suite `soak`: three nodes and two brokers under a light load and regular kills. */
import { copyFileSync, mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { openClient } from '@base-kv/client/internal'
import type { Child } from '../children.ts'
import { anyDebugPort } from '../kept-memory.ts'
import type { Machine } from '../machine.ts'
import { startBrokers } from '../mqtt/start-brokers.ts'
import type { BenchOptions } from '../options.ts'
import { startOurs } from '../our-cluster.ts'
import type { BenchDeps } from '../run-bench.ts'
import { beginRun, CLONE } from '../suite-run.ts'
import { kvWorkloads, LETTERS } from './kv-workloads.ts'
import { mqttWorkloads } from './mqtt-workloads.ts'
import { type Sample, scanLiveBytes, usageOf } from './sample.ts'
import { sampleLine } from './soak-report.ts'
import { judge, type Observations, type Verdict } from './verdict.ts'
import { STALL_MS, WorkloadRunner } from './workload.ts'

const KILL_EVERY_SECONDS = 180
const SAMPLES_PER_KILL = 6
const DOWN_MS = 5_000
const CHECK_MS = 250
/** With the default, the MQTT stores' memtables fill so slowly that their cycle of compaction would look like growth. */
const STORAGE_MEMORY_BYTES = 32 * 1024 * 1024

export interface SoakResults extends Observations {
  readonly startedAt: string
  readonly machine: Machine
  readonly version: string
  readonly verdict: Verdict
}

interface Soak {
  readonly processes: readonly Child[]
  /** Are killed in rotation. The first node and the first broker are spared, because a kill would hide their leaks. */
  readonly victims: readonly Child[]
  readonly runners: readonly WorkloadRunner[]
  sample(second: number): Promise<Sample>
}

export async function runSoak({ seconds }: BenchOptions, deps: BenchDeps): Promise<SoakResults> {
  await using run = beginRun(deps.signal)
  const { children, startedAt, machine } = run
  const { BASE_KV_STORAGE_MEMORY_BYTES = String(STORAGE_MEMORY_BYTES) } = process.env
  const environment = { ...anyDebugPort, BASE_KV_STORAGE_MEMORY_BYTES }
  const system = await startOurs(children, CLONE, { balances: true, environment })
  await system.close()
  const { nodes, endpoints, version } = system
  using client = openClient({ endpoints })
  for (const key of LETTERS.slice(1)) await client.split({ key, timeoutMs: STALL_MS })
  const { ports, brokers } = await startBrokers(children, CLONE, endpoints, nodes)
  const processes = [...nodes, ...brokers]
  const ending = new AbortController()
  try {
    const workloads = [...kvWorkloads(client, ending.signal), ...mqttWorkloads(ports, ending.signal)]
    const runners = workloads.map((workload) => new WorkloadRunner(workload, ending.signal))
    const sample = async (second: number): Promise<Sample> => ({
      second,
      processes: Object.fromEntries(processes.map((child) => [child.name, usageOf(child, children.folder)])),
      workloads: Object.fromEntries(runners.map((runner) => [runner.name, runner.takeProgress()])),
      liveBytes: await scanLiveBytes(client).catch(() => null),
    })
    deps.say(`soak: ${seconds} s in ${children.folder}`)
    const victims = [...nodes.slice(1), ...brokers.slice(1)]
    const observations = await observe({ processes, victims, runners, sample }, seconds, deps)
    const verdict = judge(observations)
    if (!verdict.passed) deps.say(`the logs are kept in ${keepLogs(processes)}`)
    return { startedAt, machine, version, verdict, ...observations }
  } finally {
    ending.abort()
  }
}

/** Samples and kills until the time is over or something has failed. */
async function observe(soak: Soak, seconds: number, { say, signal }: BenchDeps): Promise<Observations> {
  const { victims, runners } = soak
  // A short run still kills every victim once.
  const rounds = Math.max(victims.length + 1, Math.round(seconds / KILL_EVERY_SECONDS))
  const sampleCount = rounds * SAMPLES_PER_KILL
  const startMs = performance.now()
  const elapsed = (): number => Math.floor((performance.now() - startMs) / 1_000)
  const samples: Sample[] = []
  const kills: Observations['kills'][number][] = []
  let failures: string[] = []
  const survivesUntil = async (isDone: () => boolean): Promise<boolean> => {
    while (failures.length === 0) {
      await sleep(CHECK_MS, undefined, { signal })
      failures = failuresOf(soak)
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
  for (const runner of runners) runner.stop()
  await survivesUntil(() => runners.every(({ isFinished }) => isFinished))
  return { seconds: loadSeconds, failures, kills, samples }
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
