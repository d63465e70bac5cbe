/**
 * `--suite scale`: the busiest node's CPU time per put at a fixed rate, by cluster size. Nodes that share one machine cannot show
 * a gain in throughput, but they can show that each has less to do.
 */
import { clusterView } from '@base-kv/client'
import { clientLoad } from './client-suite.ts'
import { DEFAULT_KEYS, keyOf } from './load/data-set.ts'
import type { Machine } from './machine.ts'
import type { BenchOptions } from './options.ts'
import { type OurSystem, startOurs } from './our-cluster.ts'
import { cpuSeconds } from './process-stat.ts'
import { count, type Table } from './report.ts'
import type { BenchDeps } from './run-bench.ts'
import { beginRun, CLONE } from './suite-run.ts'
import { WARM_UP_SECONDS } from './suites.ts'
import { until } from './until.ts'

const SIZES = [3, 6, 9]
const RANGES = 18
/** Low enough to leave cores idle. On saturated cores, every node's share would shrink with the node count in any case. */
const PUTS_PER_SECOND = 300
const BALANCED_WITHIN_MS = 180_000

interface ScaleRow {
  readonly nodes: number
  readonly perSecond: number
  readonly busiestMicroseconds: number
  /** Cores that all nodes used together. */
  readonly cores: number
  readonly machine: Machine
}

export interface ScaleResults {
  readonly startedAt: string
  readonly seconds: number
  readonly rows: readonly ScaleRow[]
}

export async function runScaleBench(options: BenchOptions, deps: BenchDeps): Promise<ScaleResults> {
  const startedAt = new Date().toISOString()
  const seconds = options.seconds * options.rounds
  const rows: ScaleRow[] = []
  for (const nodes of SIZES) rows.push(await measureSize(nodes, seconds, deps))
  return { startedAt, seconds, rows }
}

async function measureSize(nodes: number, seconds: number, { say, signal }: BenchDeps): Promise<ScaleRow> {
  await using run = beginRun(signal)
  say(`${nodes} nodes: waiting for the balancers to spread ${RANGES} ranges`)
  const system = await startOurs(run.children, CLONE, { count: nodes, balances: true })
  for (let i = 1; i < RANGES; i++) {
    const key = keyOf(Math.floor((i * DEFAULT_KEYS) / RANGES))
    await until('a split', BALANCED_WITHIN_MS, () => system.client.split({ key }))
  }
  await until('an even placement', BALANCED_WITHIN_MS, async () => (await isBalanced(system)) || undefined)
  const load = { endpoints: system.endpoints, keys: DEFAULT_KEYS, inFlight: 32, warmUpSeconds: 0 }
  await clientLoad(run.children, { ...load, seconds: WARM_UP_SECONDS })
  const before = system.nodes.map(({ pid }) => cpuSeconds(pid))
  const result = await clientLoad(run.children, { ...load, seconds, perSecond: PUTS_PER_SECOND })
  const used = system.nodes.map(({ pid }, at) => cpuSeconds(pid) - (before[at] as number))
  await system.close()
  return {
    nodes,
    perSecond: result.acknowledged / result.seconds,
    busiestMicroseconds: (Math.max(...used) * 1e6) / result.puts,
    cores: used.reduce((sum, one) => sum + one) / result.seconds,
    machine: run.machine,
  }
}

/** No replica is moving, and no node has more than one replica or leader above its even share. */
async function isBalanced({ client, nodes }: OurSystem): Promise<boolean> {
  const { ranges } = clusterView(await client.describe({ timeoutMs: 5_000 }))
  const isEven = (holders: readonly (string | undefined)[]): boolean =>
    nodes.every(
      ({ name }) => Math.abs(holders.filter((one) => one === name).length - holders.length / nodes.length) <= 1,
    )
  return (
    ranges.every(({ voters, learners }) => voters.length === 3 && learners.length === 0) &&
    isEven(ranges.flatMap(({ voters }) => voters.map(({ node }) => node))) &&
    isEven(ranges.map(({ leader }) => leader?.node))
  )
}

export const scaleTable = ({ rows }: ScaleResults): Table => [
  ['Nodes', 'Puts/s', 'Busiest node, CPU µs per put', 'Ratio to 3 nodes', 'Cores used by all nodes'],
  ...rows.map(({ nodes, perSecond, busiestMicroseconds, cores }) => [
    String(nodes),
    count(perSecond),
    count(busiestMicroseconds),
    (busiestMicroseconds / (rows[0] as ScaleRow).busiestMicroseconds).toFixed(2),
    cores.toFixed(2),
  ]),
]
