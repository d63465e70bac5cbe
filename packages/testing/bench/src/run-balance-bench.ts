/** The suite `balance`: how fast a cluster converges, and what balancers gain under skew and with a slow node. */
import { assert } from '@base-kv/base'
import { openClient } from '@base-kv/client/internal'
import { type ClusterView, clusterView } from '@base-kv/health'
import { measureLargeCluster } from '@base-kv/sim'
import { balanceScenarios, runScenario } from './balance-scenarios.ts'
import type { Machine } from './machine.ts'
import { type OurSystem, startOurs } from './our-cluster.ts'
import { columns, type Table, verdictText } from './report.ts'
import type { Verdict } from './results.ts'
import type { BenchDeps } from './run-bench.ts'
import { beginRun, CLONE } from './suite-run.ts'
import { balanceTarget } from './suites.ts'
import { until } from './until.ts'

const RANGES = 30
const WITHIN_MS = 180_000

interface Step {
  readonly what: string
  readonly seconds: number
  readonly verdict: Verdict
}

interface Comparison {
  readonly what: string
  readonly on: number
  /** Without balancers; null where that means nothing. */
  readonly off: number | null
  readonly verdict: Verdict
}

export interface BalanceResults {
  readonly startedAt: string
  readonly machine: Machine
  readonly steps: readonly Step[]
  readonly comparisons: readonly Comparison[]
}

/** @throws KvError */
export async function runBalanceBench(deps: BenchDeps): Promise<BalanceResults> {
  const { startedAt, machine, steps } = await timeConvergence(deps)
  const comparisons: Comparison[] = []
  const compare = (what: string, on: number, off: number | null, target: number): void => {
    comparisons.push({ what, on, off, verdict: { target: `<= ${target}`, reached: on <= target } })
    deps.say(`${what}: ${on.toFixed(2)}`)
  }
  for (const scenario of balanceScenarios) {
    const on = await runScenario(scenario, true, deps.signal)
    compare(scenario.what, on, await runScenario(scenario, false, deps.signal), scenario.target)
  }
  const { lookMs, moves, necessaryMoves, movesAfterConvergence } = measureLargeCluster()
  compare(
    'simulated, 50 nodes and 5,000 ranges: commands / replicas and leaders to move',
    moves / necessaryMoves,
    null,
    1.2,
  )
  compare('simulated, 50 nodes and 5,000 ranges: moves after convergence', movesAfterConvergence, null, 0)
  steps.push({
    what: 'one evaluation of the slowest balancer, 50 nodes and 5,000 ranges',
    seconds: lookMs / 1_000,
    verdict: { target: `<= ${balanceTarget.lookSeconds} s`, reached: lookMs / 1_000 <= balanceTarget.lookSeconds },
  })
  return { startedAt, machine, steps, comparisons }
}

async function timeConvergence({ say, signal }: BenchDeps) {
  await using run = beginRun(signal)
  const { children, startedAt, machine } = run
  const steps: Step[] = []
  const time = async (what: string, seconds: number, done: () => Promise<unknown>): Promise<void> => {
    const beganMs = performance.now()
    await done()
    const took = (performance.now() - beganMs) / 1_000
    steps.push({ what, seconds: took, verdict: { target: `<= ${seconds} s`, reached: took <= seconds } })
    say(`${what}: ${took.toFixed(1)} s`)
  }
  const begin = { system: undefined as OurSystem | undefined }
  await time('three empty nodes to one range with three voters', balanceTarget.beginSeconds, async () => {
    begin.system = await startOurs(children, CLONE, { spare: 1, balances: true })
    await shape(begin.system, ({ ranges }) => ranges.length === 1 && ranges[0]?.voters.length === 3)
  })
  const { system } = begin
  assert(system, 'it has begun')
  using client = openClient({ endpoints: system.endpoints, timeoutMs: 10_000 })
  for (let i = 1; i < RANGES; i++) await client.split({ key: Buffer.from([i * 8]) })
  await time(`even leaders over ${RANGES} ranges, after the last split`, balanceTarget.leadersSeconds, () =>
    shape(system, (view) => isEven(view, 3, 'leaders')),
  )
  await time(`a fourth node has its share of ${RANGES} ranges`, balanceTarget.shareSeconds, async () => {
    system.startSpare()
    await shape(system, (view) => isEven(view, 4, 'voters') && isEven(view, 4, 'leaders'))
  })
  return { startedAt, machine, steps }
}

async function shape({ endpoints }: OurSystem, has: (view: ClusterView) => boolean): Promise<void> {
  using client = openClient({ endpoints, timeoutMs: 5_000 })
  await until('the expected shape', WITHIN_MS, async () =>
    has(clusterView(await client.describe({ timeoutMs: 2_000 }))) ? true : undefined,
  )
}

/** Whether the ranges are spread evenly over `nodes` nodes, each with a leader and three voters. */
function isEven({ ranges }: ClusterView, nodes: number, of: 'leaders' | 'voters'): boolean {
  const counts = new Map<string, number>()
  for (const { leader, voters } of ranges) {
    if (!leader || voters.length !== 3) return false
    for (const { store } of of === 'leaders' ? [leader] : voters) counts.set(store, (counts.get(store) ?? 0) + 1)
  }
  return counts.size === nodes && Math.max(...counts.values()) - Math.min(...counts.values()) <= 1
}

const balanceTables = ({ steps, comparisons }: BalanceResults): Table[] => [
  [
    ['Convergence', 'Seconds', 'Target'],
    ...steps.map(({ what, seconds, verdict }) => [what, seconds.toFixed(seconds < 0.1 ? 3 : 1), verdictText(verdict)]),
  ],
  [
    ['Scenario', 'Balancers on', 'Off', 'Target'],
    ...comparisons.map(({ what, on, off, verdict }) => [
      what,
      on.toFixed(2),
      off?.toFixed(2) ?? '-',
      verdictText(verdict),
    ]),
  ],
]

export function balanceReport(results: BalanceResults): string {
  const { cores, cpu, kernel } = results.machine
  const tables = balanceTables(results).flatMap((table) => [...columns(table), ''])
  return ['', `${cores} × ${cpu}, Linux ${kernel}`, '', ...tables].join('\n')
}
