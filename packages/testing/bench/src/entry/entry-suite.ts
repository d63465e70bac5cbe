/** `--suite entry`: what one log entry costs on one replica, without sockets or competing node processes. */
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { extname, join } from 'node:path'
import { KvError } from '@base-kv/base'
import type { Machine } from '../machine.ts'
import { type Work, workOf } from '../metrics.ts'
import type { BenchOptions } from '../options.ts'
import type { BenchDeps } from '../run-bench.ts'
import { median } from '../statistics.ts'
import { beginRun, checkCheckout, CLONE, versionOf } from '../suite-run.ts'
import type { Step, StepResult } from './entry-process.ts'
import { type Breakdown, scaled, total } from './layers.ts'
import { importBuilt } from './memory-cluster.ts'

const REPLICAS = 3
const FUNCTIONS_MAX = 30

/** Per log entry and replica, unless stated. */
export interface EntryCost {
  readonly mainThreadMicroseconds: number
  /** Of all threads. */
  readonly cpuMicroseconds: number
  readonly work: Work
  /** The puts that one entry holds. */
  readonly putsPerEntry: number
  /** The main thread's microseconds, divided as the samples of a profile are. */
  readonly cpu: Breakdown
  /** Bytes on the JavaScript heap. */
  readonly allocations: Breakdown
  /** Per batch of random keys, summed over the nodes. */
  readonly batchWork: Work
}

export interface EntryResults extends Pick<BenchOptions, 'seconds' | 'rounds' | 'warmUpSeconds'> {
  readonly startedAt: string
  readonly machine: Machine
  readonly cost: EntryCost
  /** Of the checkout given by `--baseline`. */
  readonly baseline: (EntryCost & { readonly version: string }) | null
}

export interface BuildSteps {
  readonly rounds: readonly StepResult[]
  readonly cpu: StepResult
  readonly heap: StepResult
  readonly batch: StepResult
}

type RunStep = (step: Step) => Promise<StepResult>

export async function runEntryBench(options: BenchOptions, { say, signal }: BenchDeps): Promise<EntryResults> {
  const { seconds, rounds, warmUpSeconds, baseline } = options
  if (baseline !== undefined) checkCheckout(baseline)
  await using run = beginRun(signal)
  await using processes = new AsyncDisposableStack()
  const builds: RunStep[] = []
  for (const clone of baseline === undefined ? [CLONE] : [CLONE, baseline]) {
    say(`${clone}: starting three nodes and warming up for ${warmUpSeconds} s`)
    const runStep = await startBuild(clone, join(run.children.folder, `build-${builds.length}`), processes, signal)
    await runStep({ load: 'put', seconds: warmUpSeconds })
    builds.push(runStep)
  }
  const alternately = async (what: string, step: Omit<Step, 'seconds'>): Promise<StepResult[]> => {
    say(what)
    const results: StepResult[] = []
    for (const runStep of builds) results.push(await runStep({ ...step, seconds }))
    return results
  }
  const timed: StepResult[][] = []
  for (let round = 1; round <= rounds; round++) timed.push(await alternately(`round ${round}`, { load: 'put' }))
  // Profilers slow the code down, and batches change how it is compiled, so both come after the timed rounds.
  const cpu = await alternately('CPU profile', { load: 'put', profiler: 'cpu' })
  const heap = await alternately('heap profile', { load: 'put', profiler: 'heap' })
  await alternately('warming up batches', { load: 'batch' })
  const batch = await alternately('batches', { load: 'batch' })
  const costOf = (at: number): EntryCost =>
    entryCost({ rounds: timed.map((round) => round[at]), cpu: cpu[at], heap: heap[at], batch: batch[at] } as BuildSteps)
  const { startedAt, machine } = run
  return {
    startedAt,
    machine,
    seconds,
    rounds,
    warmUpSeconds,
    cost: costOf(0),
    baseline: baseline ? { ...costOf(1), version: versionOf(baseline) } : null,
  }
}

/** Each replica counts the entries that it writes, so the nodes' sum is the number of entries times replicas. */
export function entryCost({ rounds, cpu, heap, batch }: BuildSteps): EntryCost {
  const entriesOf = ({ work }: StepResult): number => work.entries ?? Number.NaN
  const perEntry = (amountOf: (round: StepResult) => number): number =>
    median(rounds.map((round) => amountOf(round) / entriesOf(round)))
  const mainThreadMicroseconds = perEntry((round) => round.mainThreadMicroseconds)
  const [samples, bytes] = [cpu.profile, heap.profile] as [Breakdown, Breakdown]
  return {
    mainThreadMicroseconds,
    cpuMicroseconds: perEntry((round) => round.cpuMicroseconds),
    work: workOf((kind) => perEntry(({ work }) => work[kind] ?? Number.NaN)),
    putsPerEntry: REPLICAS * perEntry(({ requests }) => requests),
    cpu: scaled(samples, mainThreadMicroseconds / total(samples.layers), FUNCTIONS_MAX),
    allocations: scaled(bytes, 1 / entriesOf(heap), FUNCTIONS_MAX),
    batchWork: workOf((kind) => batch.work[kind] && batch.work[kind] / batch.requests),
  }
}

/** Every build gets the V8 flags and allocator settings of this checkout's nodes. */
async function startBuild(
  clone: string,
  directory: string,
  processes: AsyncDisposableStack,
  signal: AbortSignal,
): Promise<RunStep> {
  type Launcher = { nodeProcess(): { flags: string[]; environment: NodeJS.ProcessEnv } }
  const { flags, environment } = (await importBuilt<Launcher>(CLONE, 'app/cli', 'startup/node-process')).nodeProcess()
  // Without `--conditions=source`, so that a build's packages import each other's compiled modules.
  const child = fork(new URL(`entry-process${extname(import.meta.url)}`, import.meta.url), [clone, directory], {
    execArgv: ['--no-warnings', ...flags],
    env: { ...process.env, ...environment },
  })
  const exited = once(child, 'exit')
  processes.defer(async () => {
    child.kill('SIGKILL')
    await exited
  })
  const answer = async (): Promise<StepResult> => {
    const failed = exited.then(([code, exitSignal]) => {
      throw new KvError('InternalError', `the nodes of ${clone} ended with ${String(code ?? exitSignal)}`)
    })
    return (await Promise.race([once(child, 'message', { signal }), failed]))[0] as StepResult
  }
  await answer()
  return (step) => {
    child.send(step)
    return answer()
  }
}
