/** A cluster grows and shrinks while its clients send all that they can. It runs on the balancers' model. */
import { CAPPED_CORE, FAST_CORE, type NodeSize, WHOLE_CORE } from '../../packages/testing/sim/src/balance/cpu-model.ts'
import type { LoadedCluster } from '../../packages/testing/sim/src/balance/loaded-cluster.ts'
import { SlowestPeriod } from '../../packages/testing/sim/src/balance/slowest-period.ts'
import { runWorkload } from '../../packages/testing/sim/src/balance/workload-run.ts'
import { getsAndPuts, type Stream, type WorkloadEvent } from '../../packages/testing/sim/src/balance/workloads.ts'
import type { Row } from './judge.ts'
import { type Case, times } from './scenario.ts'

const GIB = 2 ** 30
/** Each number of nodes lasts this long, and longer for much data. */
const STEP_S = 1_800
const STEP_S_PER_GIB = 450
/** The sizes up to which the data may stay in one range: while every node holds it, and on more nodes. */
const ONE_RANGE_BYTES_MAX = { everywhere: 16 * GIB, spread: 2 * GIB }
/** Of the best earlier rate with at most as many nodes, or of the rate before the balancers have changed anything. */
const RATE_KEPT_MIN = 0.97
const RATE_KEPT_BY_FOURTH_MIN = 0.8

interface Growth {
  readonly name: string
  readonly nodeCounts: readonly number[]
  readonly size: NodeSize
  readonly bytes: number
  readonly inFlight: number
  /** Equally many gets and puts by default. */
  readonly streams?: () => Stream[]
  readonly hasPlainCalls?: boolean
  /** What each move must reach: its time, and its mean rate as a share of the rate before. */
  readonly target?: { readonly seconds: number; readonly rateKept: number }
}

/** What happens from one change of the nodes to the next. */
class Step {
  failures: string[] = []
  /** In the first second, and at the end. */
  firstRate: number | undefined
  rate = 0
  slowestMs = 0
  readonly slowest = new SlowestPeriod()
  /** Until the end of the last copy. */
  moved = { seconds: 0, calls: 0 }
  readonly nodes: number
  #seconds = 0
  #calls = 0

  constructor(nodes: number) {
    this.nodes = nodes
  }

  observe(cluster: LoadedCluster, seconds: number): void {
    const { keysPerSecond, latencyMs } = cluster.service()
    const isCopying = cluster.copies.count > 0
    this.failures = cluster.ranges
      .filter(({ voters }) => voters.filter((n) => n <= this.nodes).length < Math.min(this.nodes, 3))
      .map(() => 'a range lacks a voter on the remaining nodes')
    if (isCopying) this.failures.push('the copying has not ended')
    this.firstRate ??= keysPerSecond
    this.rate = keysPerSecond
    this.slowestMs = Math.max(this.slowestMs, latencyMs)
    this.slowest.add(keysPerSecond, seconds)
    this.#seconds += seconds
    this.#calls += seconds * keysPerSecond
    if (isCopying) this.moved = { seconds: this.#seconds, calls: this.#calls }
  }
}

function run(growth: Growth, seed: number): Step[] {
  const { name, nodeCounts, size, bytes, inFlight, streams = getsAndPuts, hasPlainCalls } = growth
  const stepS = STEP_S + STEP_S_PER_GIB * Math.floor(bytes / GIB)
  const events = nodeCounts.slice(1).flatMap((nodes, step): WorkloadEvent[] => {
    const [atS, before] = [(step + 1) * stepS, nodeCounts[step]!]
    if (nodes < before) return [{ atS, decommission: times(before - nodes, (at) => nodes + 1 + at) }]
    // Nodes that are started together become visible one after another.
    return times(nodes - before, (at) => ({ atS: atS + at, start: [before + 1 + at] }))
  })
  const steps = nodeCounts.map((nodes) => new Step(nodes))
  const observe = (second: number, cluster: LoadedCluster, seconds: number): void =>
    steps[Math.floor(second / stepS)]!.observe(cluster, seconds)
  const cluster = { name, about: '', nodes: nodeCounts[0]!, ranges: 1, size, inFlight, hasPlainCalls, events }
  const load = { seconds: steps.length * stepS, phaseS: Infinity, streams, bytes: () => bytes }
  runWorkload({ ...cluster, ...load }, { seed, balances: true, observe })
  return steps
}

function rowsOf({ name, bytes, target }: Growth, steps: readonly Step[]): Row[] {
  return steps.flatMap(({ nodes, failures, firstRate = 0, rate, slowestMs, slowest, moved }, at): Row[] => {
    const before = steps[at - 1]
    const settled = { failures, rate, unit: 'calls/s', slowestMs }
    if (!before) {
      const rateMin = bytes <= ONE_RANGE_BYTES_MAX.everywhere ? RATE_KEPT_MIN * firstRate : 0
      return [{ ...settled, name: `${name}/${nodes}-node${nodes > 1 ? 's' : ''}`, rateMin }]
    }
    const step = `${name}/${before.nodes}-to-${nodes}`
    // The first two nodes that join add no capacity, but two more copies of each write.
    // A fourth gets its share of a large range by splits for size, which add more leaders than it makes up for.
    const isSplitForNode = nodes === 4 && bytes > ONE_RANGE_BYTES_MAX.spread && bytes <= ONE_RANGE_BYTES_MAX.everywhere
    const earlier = steps.slice(0, at).filter((one) => one.nodes >= 3 && one.nodes <= nodes)
    const kept = isSplitForNode ? RATE_KEPT_BY_FOURTH_MIN : RATE_KEPT_MIN
    const move = { failures: [], unit: 'calls/s', slowestMs: 1_000 * moved.seconds }
    const rows: Row[] = [
      { ...settled, name: step, rateMin: kept * Math.max(0, ...earlier.map((one) => one.rate)) },
      { ...move, name: `${step}/move`, rate: slowest.rate },
    ]
    if (!target) return rows
    const required = { rateMin: target.rateKept * before.rate, slowestMsMax: 1_000 * target.seconds }
    return [...rows, { ...move, ...required, name: `${step}/mean`, rate: moved.calls / moved.seconds }]
  })
}

const SIZES = { '13MB': 13e6, '400MB': 400e6, '2GiB': 2 * GIB, '50GiB': 50 * GIB }
const doubling = { nodeCounts: [3, 6], size: CAPPED_CORE, inFlight: 512 }
const MIXES = {
  gets: (): Stream[] => getsAndPuts().filter(({ writeShare }) => writeShare === 0),
  mix: getsAndPuts,
  puts: (): Stream[] => getsAndPuts().filter(({ writeShare }) => writeShare === 1),
}
const upToSix = { nodeCounts: [3, 4, 6, 3], bytes: SIZES['400MB'] }

const growths: Growth[] = [
  ...Object.entries(SIZES).flatMap(([label, bytes]) =>
    [64, 512].map((inFlight) => ({
      name: `growth/${label}/${inFlight}`,
      nodeCounts: [1, 3, 4, 6, 9, 3],
      size: CAPPED_CORE,
      bytes,
      inFlight,
    })),
  ),
  ...(['gets', 'mix'] as const).flatMap((mix) =>
    [64, 192].map((inFlight) => ({
      ...upToSix,
      name: `growth/plain-${mix}/${inFlight}`,
      size: CAPPED_CORE,
      inFlight,
      streams: MIXES[mix],
      hasPlainCalls: true,
    })),
  ),
  ...Object.entries(MIXES).map(([mix, streams]) => ({
    ...upToSix,
    name: `growth/few-${mix}/16`,
    size: FAST_CORE,
    inFlight: 16,
    streams,
  })),
  { ...doubling, name: 'growth/12GiB/512', nodeCounts: [3, 4], bytes: 12 * GIB, size: WHOLE_CORE },
  { ...doubling, name: 'growth/doubling/12GiB', bytes: 12 * GIB, size: WHOLE_CORE },
  { ...doubling, name: 'growth/doubling/13MB', bytes: SIZES['13MB'] },
  { ...doubling, name: 'growth/doubling/400MB', bytes: SIZES['400MB'] },
  {
    ...doubling,
    name: 'growth/doubling/50GiB',
    bytes: SIZES['50GiB'],
    size: WHOLE_CORE,
    // The rate limits of the stores allow no less than 30 minutes. The simulator's README says where the time goes.
    target: { seconds: 2_700, rateKept: 0.85 },
  },
]

export const growth: Case[] = growths.map((one) => ({ name: one.name, run: (seed) => rowsOf(one, run(one, seed)) }))
