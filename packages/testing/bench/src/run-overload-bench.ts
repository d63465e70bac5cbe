/**
 * The suite `overload`: three nodes with one dead follower get far more load than they can handle. They must keep nearly their
 * peak throughput, reject the rest promptly with an error, keep their leader, and bound their memory.
 */
import { fileURLToPath } from 'node:url'
import { assert, KvError } from '@base-kv/base'
import { openClient } from '@base-kv/client/internal'
import { clusterView, type RangeView } from '@base-kv/health'
import { keyAt, VALUE_BYTES } from './call-body.ts'
import type { Child, Children } from './children.ts'
import type { Machine } from './machine.ts'
import type { BenchOptions } from './options.ts'
import { type OurSystem, startOurs } from './our-cluster.ts'
import type { OverloadOptions, OverloadResult } from './overload-load.ts'
import { peakRssBytes } from './process-stat.ts'
import { columns, count, mb, ms, verdictText } from './report.ts'
import type { Verdict } from './results.ts'
import type { BenchDeps } from './run-bench.ts'
import { beginRun, CLONE } from './suite-run.ts'
import { overloadTarget } from './suites.ts'
import { until } from './until.ts'

const CONNECTIONS = 8
const IN_FLIGHT = 256
const READ_BACK = 100

interface Step {
  readonly what: string
  readonly perSecond: number
  readonly p50Ms: number
  readonly p99Ms: number
  readonly refused: Readonly<Record<string, number>>
  readonly heldBack: number
  readonly refusedP99Ms: number
}

export interface OverloadResults {
  readonly startedAt: string
  readonly machine: Machine
  readonly steps: readonly Step[]
  readonly verdicts: readonly { readonly what: string; readonly found: string; readonly verdict: Verdict }[]
}

/** @throws KvError when a connection broke, or an acknowledged value is not there */
export async function runOverloadBench(
  { seconds, warmUpSeconds }: BenchOptions,
  { say, signal }: BenchDeps,
): Promise<OverloadResults> {
  await using run = beginRun(signal)
  const { children, startedAt, machine } = run
  // Nodes inherit no settings from the environment, except this one, which selects the engine under test.
  const system = await startOurs(children, CLONE)
  const living = await loseFollower(system)
  const { range: before, address } = await leaderOf(system)
  const steps: Step[] = []
  const load = async (what: string, options: Pick<OverloadOptions, 'connections' | 'putsPerSecond' | 'seconds'>) => {
    const mark = `o${steps.length}`
    const { sample, ...result } = await runLoad(children, { address, inFlight: IN_FLIGHT, mark, ...options })
    for (const node of living) node.check()
    await checkReadBack(system, mark, sample)
    const step = { what, perSecond: result.acknowledged / options.seconds, ...result }
    say(`${what}: ${count(step.perSecond)} puts/s, refused: ${refusedText(result)}`)
    steps.push(step)
    return step
  }
  // As long as the overload, because a short burst exceeds the rate that compaction can sustain for a minute.
  const best = { connections: CONNECTIONS, putsPerSecond: null, seconds }
  await runLoad(children, { address, inFlight: IN_FLIGHT, mark: 'warm', ...best, seconds: warmUpSeconds })
  const calm = `${CONNECTIONS} connections`
  const wild = `${10 * CONNECTIONS} connections, which pause when refused`
  // Each overload runs between two baselines, because compaction work grows with the data.
  const first = await load(calm, best)
  const closed = await load(wild, { ...best, connections: 10 * CONNECTIONS })
  const second = await load(calm, best)
  const rate = Math.round(first.perSecond + second.perSecond)
  const open = await load(`${rate} puts/s, open loop`, { ...best, putsPerSecond: rate })
  const third = await load(calm, best)
  const { range: after } = await leaderOf(system)
  const bytes = Math.max(...living.map(({ pid }) => peakRssBytes(pid)))
  const { goodput, refusedMs, rssBytes } = overloadTarget
  const others = [...Object.keys(closed.refused), ...Object.keys(open.refused)].filter((code) => code !== 'TRY_LATER')
  const slowest = Math.max(0, ...[closed, open].map(({ refusedP99Ms }) => refusedP99Ms || 0))
  const verdicts = [
    ...[
      { what: 'throughput with ten times the connections', ratio: closed.perSecond / mean(first, second) },
      { what: 'throughput at twice the sustainable rate', ratio: open.perSecond / mean(second, third) },
    ].map(({ what, ratio }) =>
      judge(what, `${ratio.toFixed(2)} x`, { target: `>= ${goodput} x`, reached: ratio >= goodput }),
    ),
    judge('rejections', others.length === 0 ? 'only TRY_LATER' : `also ${others.join(', ')}`, {
      target: 'only TRY_LATER',
      reached: others.length === 0,
    }),
    judge('time to a rejection, p99', `${ms(slowest)} ms`, {
      target: `<= ${refusedMs} ms`,
      reached: slowest <= refusedMs,
    }),
    judge('elections', String(after.term - before.term), { target: 'none', reached: after.term === before.term }),
    judge('peak memory of a node', mb(bytes), {
      target: `<= ${mb(rssBytes)}`,
      reached: bytes <= rssBytes,
    }),
  ]
  return { startedAt, machine, steps, verdicts }
}

const mean = (before: Step, after: Step): number => (before.perSecond + after.perSecond) / 2

const judge = (what: string, found: string, verdict: Verdict) => ({ what, found, verdict })

async function runLoad(children: Children, options: Omit<OverloadOptions, 'value'>): Promise<OverloadResult> {
  const script = fileURLToPath(new URL('overload-load.ts', import.meta.url))
  const words = JSON.stringify({ ...options, value: Buffer.alloc(VALUE_BYTES, 'v').toString('base64') })
  const printed = await children.run('callers', process.execPath, [
    '--conditions=source',
    '--no-warnings',
    script,
    words,
  ])
  const result = JSON.parse(printed) as OverloadResult
  if (result.broken.length > 0) throw new KvError('InternalError', `callers: ${result.broken[0]}`)
  return result
}

/** @returns the remaining nodes */
async function loseFollower(system: OurSystem): Promise<readonly Child[]> {
  const { node: leader } = await system.leader()
  const dead = system.nodes.find((node) => node !== leader)
  assert(dead, 'there are followers')
  process.kill(dead.pid, 'SIGKILL')
  return system.nodes.filter((node) => node !== dead)
}

async function leaderOf({ endpoints }: OurSystem): Promise<{ readonly range: RangeView; readonly address: string }> {
  using client = openClient({ endpoints })
  return await until('a leader', 10_000, async () => {
    const { nodes, ranges } = clusterView(await client.describe({ timeoutMs: 2_000 }))
    const [range] = ranges
    const address = nodes.find(({ store }) => store === range?.leader?.store)?.address
    return range && address ? { range, address } : undefined
  })
}

async function checkReadBack({ endpoints }: OurSystem, mark: string, sample: readonly number[]): Promise<void> {
  using client = openClient({ endpoints, timeoutMs: 30_000 })
  const step = Math.ceil(sample.length / READ_BACK)
  for (const number of sample.filter((_, at) => at % step === 0)) {
    const found = await client.get(keyAt(mark, number))
    if (found?.length !== VALUE_BYTES)
      throw new KvError('Corrupt', `put ${number} of ${mark} was acknowledged and cannot be read back`)
  }
}

const refusedText = ({ refused, heldBack }: Pick<Step, 'refused' | 'heldBack'>): string =>
  [
    ...Object.entries(refused).map(([code, count]) => `${count} ${code}`),
    ...(heldBack > 0 ? [`${heldBack} not taken by the connection`] : []),
  ].join(', ') || 'none'

export const overloadReport = ({ machine, steps, verdicts }: OverloadResults): string =>
  [
    '',
    `${machine.cores} × ${machine.cpu}, Linux ${machine.kernel}; three nodes, a follower is dead`,
    '',
    ...columns([
      ['load', 'puts/s', 'p50 ms', 'p99 ms', 'refused'],
      ...steps.map((step) => [step.what, count(step.perSecond), ms(step.p50Ms), ms(step.p99Ms), refusedText(step)]),
    ]),
    '',
    ...columns([
      ['under overload', 'found', 'target'],
      ...verdicts.map(({ what, found, verdict }) => [what, found, verdictText(verdict)]),
    ]),
    '',
  ].join('\n')
