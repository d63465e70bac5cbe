/** A cluster grows and shrinks while its clients send all that they can. It runs on the balancers' model, with a fifth of a core for each node. */
import { CAPPED_CORE } from '../../packages/testing/sim/src/balance/cpu-model.ts'
import type { LoadedCluster } from '../../packages/testing/sim/src/balance/loaded-cluster.ts'
import { runWorkload } from '../../packages/testing/sim/src/balance/workload-run.ts'
import { getsAndPuts, type WorkloadEvent } from '../../packages/testing/sim/src/balance/workloads.ts'
import type { Row } from './judge.ts'
import { type Case, times } from './scenario.ts'

const GIB = 2 ** 30
const STEPS = [1, 3, 4, 6, 9, 3]
const STEP_S = 1_800
/** Of the best earlier rate with at most as many nodes. */
const RATE_KEPT_MIN = 0.97

const events = STEPS.slice(1).flatMap((nodes, step): WorkloadEvent[] => {
  const [atS, before] = [(step + 1) * STEP_S, STEPS[step]!]
  if (nodes < before) return [{ atS, decommission: times(before - nodes, (at) => nodes + 1 + at) }]
  // Nodes that are started together become visible one after another.
  return times(nodes - before, (at) => ({ atS: atS + at, start: [before + 1 + at] }))
})

function grow(name: string, bytes: number, inFlight: number, seed: number): Row[] {
  const steps = STEPS.map(() => ({ failures: [] as string[], rate: 0, slowestMs: 0 }))
  const observe = (second: number, cluster: LoadedCluster): void => {
    const at = Math.floor(second / STEP_S)
    const nodes = STEPS[at]!
    const misplaced = cluster.ranges.filter(
      ({ voters }) => voters.filter((n) => n <= nodes).length < Math.min(nodes, 3),
    )
    steps[at] = {
      failures: misplaced.map(() => 'a range lacks a voter on the remaining nodes'),
      rate: cluster.settledService().keysPerSecond,
      slowestMs: Math.max(steps[at]!.slowestMs, cluster.service().latencyMs),
    }
  }
  const cluster = { name, about: '', nodes: 1, ranges: 1, capacity: CAPPED_CORE, inFlight, events }
  const load = { seconds: STEPS.length * STEP_S, phaseS: Infinity, streams: getsAndPuts, bytes: () => bytes }
  runWorkload({ ...cluster, ...load }, { seed, balances: true, observe })
  return steps.map((step, at) => {
    const [before = 0, nodes = 0] = [STEPS[at - 1], STEPS[at]]
    // The first two nodes that join add no capacity, but two more copies of each write.
    const earlier = steps.slice(0, at).filter((_, step) => STEPS[step]! >= 3 && STEPS[step]! <= nodes)
    return {
      ...step,
      name: `${name}/${at === 0 ? '1-node' : `${before}-to-${nodes}`}`,
      unit: 'calls/s',
      rateMin: RATE_KEPT_MIN * Math.max(0, ...earlier.map(({ rate }) => rate)),
    }
  })
}

const SIZES = { '13MB': 13e6, '400MB': 400e6, '2GiB': 2 * GIB, '50GiB': 50 * GIB }

export const growth: Case[] = Object.entries(SIZES).flatMap(([size, bytes]) =>
  [64, 512].map((inFlight): Case => {
    const name = `growth/${size}/${inFlight}`
    return { name, run: (seed) => grow(name, bytes, inFlight, seed) }
  }),
)
