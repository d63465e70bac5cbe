/** Whatever state one range or node is in, the balancers still relieve the others. */
import { describe, expect, test } from '@jest/globals'
import { builtInFactories } from '@base-kv/balancers'
import { configure, explain, FactoryRegistry } from '@base-kv/runtime/internal'
import { ModelNodes, seededRandom, VirtualTime, voterCounts } from '@base-kv/test-kit'
import { CAPPED_CORE } from '../src/balance/cpu-model.ts'
import { LoadedCluster } from '../src/balance/loaded-cluster.ts'
import type { Stream, Workload } from '../src/balance/workloads.ts'

const stream = (keysPerSecond: number, writeShare: number, low: number, high: number): Stream => ({
  keysPerSecond,
  writeShare,
  costPerKey: 1,
  shareBefore: (at) => Math.min(1, Math.max(0, (at - low) / (high - low))),
})

function start(seed: number, workload: Partial<Workload>, named: Record<string, Record<string, number>> | null = null) {
  const [time, random] = [new VirtualTime(0), seededRandom(seed)]
  const cluster = new LoadedCluster(
    { phaseS: Infinity, noise: 0.02, bytes: () => 32 * 2 ** 20, ...workload } as Workload,
    { clock: time, random },
  )
  const { balancers } = configure(new FactoryRegistry(builtInFactories(4)), 'kv.store', { named })
  const nodes = new ModelNodes(
    cluster,
    { balancers, gossipMs: 100 + random.below(400), copyMs: 4_000 },
    { time, random, onLandscape: (n, landscape) => cluster.observe(n, landscape) },
  )
  let second = 0
  const run = (seconds: number) => {
    for (const until = second + seconds; second < until;) {
      cluster.serve(second++)
      nodes.pass(1_000)
      if (second % 5 === 0) for (const n of cluster.stores.keys()) if (cluster.report(n).hasChanged) nodes.says(n)
    }
  }
  return { cluster, nodes, random, run }
}

type Site = ReturnType<typeof start>

/** Each affects the last range, which is on stores 4 to 6. */
const OBSTACLES: Record<string, { load?: Stream; begin?(site: Site): void }> = {
  'has a hot key': { load: stream(30_000, 0, 0.9, 0.9 + 1e-12) },
  'is busier, and fails every command': {
    load: stream(20_000, 0, 0.85, 1),
    begin: ({ cluster }) => void (cluster.ranges.at(-1)!.isStuck = true),
  },
  'has five voters, and fails every command': {
    begin: ({ cluster }) => void Object.assign(cluster.ranges.at(-1)!, { voters: [4, 5, 6, 1, 2], isStuck: true }),
  },
  'is copied for ever': {
    begin({ cluster }) {
      const range = cluster.ranges.at(-1)!
      const target = {
        voters: [range.leader, ...range.voters.filter((n) => n !== range.leader).slice(1), 1],
        learners: [],
      }
      Object.assign(range, { learners: [1], ver: 1, target: { ...target, term: range.term } })
    },
  },
  'has lost its quorum': { begin: ({ nodes }) => [4, 5].forEach((n) => nodes.kill(n)) },
  'has no replica left': { begin: ({ nodes }) => [4, 5, 6].forEach((n) => nodes.kill(n)) },
}
const CASES = Object.keys(OBSTACLES).map((name, at) => [name, at + 1] as const)

describe.each(CASES)('beside a range that %s (seed %d)', (name, seed) => {
  const { load, begin } = OBSTACLES[name]!
  function withObstacle(streams: Stream[], ranges: number): Site {
    const site = start(seed, { nodes: 6, ranges, streams: () => [...streams, ...(load ? [load] : [])] })
    site.run(1 + site.random.below(5))
    begin?.(site)
    site.nodes.changed(site.cluster.ranges.at(-1)!)
    return site
  }

  test('a hot range is split, and its leaders spread', () => {
    const { cluster, run } = withObstacle([stream(6_000, 0.05, 0, 0.5)], 2)
    run(240)
    const parts = cluster.ranges.slice(0, -1).filter(({ start }) => start < cluster.ranges.at(-1)!.start)
    expect(new Set(parts.map(({ leader }) => leader)).size).toBeGreaterThanOrEqual(2)
  })

  test('a new node gets replicas', () => {
    const { cluster, nodes, run } = withObstacle([], 12)
    nodes.start(7)
    run(150)
    expect(voterCounts(cluster).at(-1)).toBeGreaterThanOrEqual(3)
  })
})

test('a manual placement is not taken for a move', () => {
  const named = { 'range-leader': {}, 'range-split': {} }
  const { cluster, nodes, run } = start(1, { nodes: 6, ranges: 2, streams: () => [stream(6_000, 0.05, 0, 0.5)] }, named)
  cluster.ranges[1]!.voters.push(2, 3)
  nodes.changed(cluster.ranges[1]!)
  run(120)
  expect(Math.max(...cluster.loads())).toBeLessThan(3_500)
})

test('a range is not split if no enabled balancer would move the parts of a split; enable range-leader or replica-count', () => {
  const { cluster, nodes, run } = start(
    1,
    { nodes: 6, ranges: 1, streams: () => [stream(6_000, 0.05, 0, 1)] },
    { 'range-split': {} },
  )
  run(120)
  expect(cluster.ranges).toHaveLength(1)
  const { instances, situation } = nodes.controller(1).snapshot()
  expect(
    explain(instances, situation)[0]!.balancers.find(({ shortName }) => shortName === 'range-split'),
  ).toMatchObject({
    status: 'blocked',
    reason: 'no enabled balancer would move the parts of a split; enable range-leader or replica-count',
  })
})

test.each([
  ['one copyset', [1, 2]],
  ['both copysets', [1, 4]],
])('two nodes at 40%% speed in %s get less load, so that clients get more', (_name, slow) => {
  const speedOf = (n: number) => (slow.includes(n) ? 0.4 : 1)
  const streams = () => [stream(11_000, 0.5, 0, 1)]
  const { cluster, run } = start(1, { nodes: 6, ranges: 6, size: CAPPED_CORE, speedOf, streams })
  const before = cluster.service().share
  run(400)
  expect(cluster.service().share).toBeGreaterThan(1.5 * before)
})

test.each([3, 4, 6])('%i nodes spread a large range within a burst of reads that lasts 45 s', (nodes) => {
  const streams = (phase: number) => (phase === 1 ? [stream(300_000, 0, 0, 1)] : [])
  const { cluster, run } = start(1, { nodes, ranges: 1, phaseS: 45, bytes: () => 1.8 * 2 ** 30, streams })
  run(90)
  expect(new Set(cluster.ranges.map(({ leader }) => leader)).size).toBeGreaterThan(1)
})
