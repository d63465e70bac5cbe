import { describe, expect, test } from '@jest/globals'
import type { Command } from '@base-kv/landscape'
import { explain, type View } from '@base-kv/runtime/internal'
import { ModelCluster, modelStore, voterCounts } from '@base-kv/test-kit'
import { type BenchOptions, className, MINUTE_MS, ModelBench } from './model-bench.ts'

const GIB = 2 ** 30
const DISK = { diskBytes: 1_000 * GIB }
const REPLICAS = { 'replica-count': {} }
const firstThree = (i: number) => [0, 1, 2].map((n) => 1 + ((i + n) % 3))

function start(stores: number, ranges: number, options: Partial<BenchOptions> = {}, votersOf = firstThree) {
  const model = new ModelCluster(stores)
  model.addRanges(ranges, votersOf)
  for (const range of model.ranges) Object.assign(range, { size: GIB })
  for (const store of model.stores.values()) Object.assign(store, DISK)
  const bench = new ModelBench(model, { builtIn: REPLICAS, ...options })
  const copiesTo = (n: number) => model.ranges.filter(({ copying }) => copying?.includes(n))
  const rulesInWhy = () => {
    const { instances, situation } = bench.nodes.controller(1).snapshot()
    return explain(instances, situation).flatMap(({ balancers }) => balancers.map(({ rule }) => rule))
  }
  return { model, bench, nodes: bench.nodes, copiesTo, rulesInWhy }
}

describe('the admission of copies', () => {
  const SLOW = { copyMs: 10_000 * MINUTE_MS }

  test('all leaders together send a store three copies, and the others say why they wait', () => {
    const { bench, copiesTo, rulesInWhy } = start(4, 24, SLOW)
    bench.pass(MINUTE_MS)
    expect(copiesTo(4)).toHaveLength(3)
    expect(rulesInWhy()).toContain('copySlots')
  })

  test('one leader moves three of its ranges to three new stores at once', () => {
    const { bench, nodes, copiesTo } = start(6, 12, SLOW, () => [1, 2, 3])
    for (const n of [1, 2, 3]) nodes.says(n)
    bench.pass(MINUTE_MS)
    expect(copiesTo(4)).toHaveLength(3)
  })

  test('a repair does not wait for the copies for balance', () => {
    const { model, bench, nodes, copiesTo } = start(4, 24, SLOW)
    bench.pass(MINUTE_MS)
    const range = model.ranges.find(({ copying }) => !copying)!
    Object.assign(range, { voters: [range.leader], ver: 1 })
    nodes.changed(range)
    bench.pass(5_000)
    expect(copiesTo(4)).toContain(range)
  })

  test('a repair does not wait for a decommission', () => {
    const { model, bench, nodes, copiesTo } = start(4, 24, SLOW)
    const range = model.ranges.at(-3)!
    range.voters = [1, 2, 9]
    model.stores.get(3)!.leaving = 'forGood'
    nodes.changed(range)
    nodes.says(3)
    bench.pass(3 * MINUTE_MS)
    expect(copiesTo(4)).toContain(range)
  })

  test('leaders that start nothing do not keep the slots from another', () => {
    const { bench, nodes, copiesTo } = start(4, 12, SLOW, (i) => firstThree(i < 6 ? 0 : 1))
    nodes.controller(1).overrides(new Map([[className('ReplicaCnt'), { disable: true, rules: {} }]]))
    bench.pass(MINUTE_MS)
    expect(copiesTo(4)).toHaveLength(3)
  })

  const addLearner = ({ route: [entry] }: View): Command[] => {
    const { store, range } = entry!
    if (range.config.learners.length > 0) return []
    return [
      {
        kind: 'changeReplicas',
        store: store.id,
        range: range.id,
        ver: range.ver,
        voters: range.config.voters,
        learners: [modelStore(4)],
      },
    ]
  }

  test.each([
    ['a custom balancer', 4, { builtIn: {}, custom: { addLearner } }],
    ['a merge', 1, { builtIn: { 'range-merge': { maxSizeToMerge: 4 * GIB, coldForMs: 10_000 } } }],
  ])('%s copies only once the receiver has space', (_name, receiver, options) => {
    const { model, bench, nodes, rulesInWhy } = start(4, 2, options, (i) => (i === 0 ? [1, 2, 3] : [2, 3, 4]))
    const setFree = (free: number) => {
      model.stores.get(receiver)!.free = free
      nodes.says(receiver)
    }
    bench.override({ addLearner: { disable: true } })
    setFree(0.100_5)
    bench.pass(3_000)
    bench.override({})
    expect(bench.pass(MINUTE_MS)).toBe(0)
    expect(rulesInWhy()).toContain('diskFreeBytes')
    setFree(0.102)
    expect(bench.pass(MINUTE_MS)).toBe(1)
  })

  test('two copies of one evaluation do not take the same disk space', () => {
    const addLearners = (view: View): Command[] =>
      view.route.flatMap((entry) => addLearner({ ...view, route: [entry] }))
    const { model, bench, nodes, copiesTo } = start(4, 2, { ...SLOW, builtIn: {}, custom: { addLearners } }, () => [
      1, 2, 3,
    ])
    bench.override({ addLearners: { disable: true } })
    // The disk can take one and a half ranges before it is 90% full.
    model.stores.get(4)!.free = 0.101_5
    nodes.says(4)
    bench.pass(3_000)
    bench.override({})
    bench.pass(MINUTE_MS)
    expect(copiesTo(4)).toHaveLength(1)
  })
})

test.each([
  ['a voter is being decommissioned', 0, 2, { leaving: 'forGood' }],
  ['a learner has a full disk', -1, 5, { free: 0.04 }],
])('a diverged range replaces a dead voter while %s', (_name, learnersPerRange, kept, trouble) => {
  const { model, bench, nodes } = start(5, 1, { builtIn: { 'replica-count': { learnersPerRange } } })
  const range = Object.assign(model.ranges[0]!, { differ: true })
  nodes.changed(range)
  bench.pass(MINUTE_MS)
  Object.assign(model.stores.get(kept)!, trouble)
  nodes.says(kept)
  nodes.kill(3)
  bench.pass(15 * MINUTE_MS)
  expect(range.voters.filter((n) => n !== 3)).toHaveLength(3)
  expect([...range.voters, ...range.learners]).toContain(kept)
  const { instances, situation } = nodes.controller(1).snapshot()
  expect(explain(instances, situation)[0]?.balancers).toContainEqual(
    expect.objectContaining({ status: 'blocked', reason: expect.stringContaining('diverged') }),
  )
})

describe.each([{ leaving: 'forGood' }, { free: 0.04 }])('a diverged range keeps a voter with %j', (trouble) => {
  test.each([
    ['replaces a hung voter', [1, 2, 3], 0],
    ['adds a missing voter', [1, 2], 0],
    ['adds a missing learner', [1, 2, 4], 1],
  ])('and %s', (_name, voters, learnersPerRange) => {
    const model = new ModelCluster(6)
    model.addRanges(1, () => voters)
    const range = Object.assign(model.ranges[0]!, { size: GIB, differ: true })
    for (const [n, store] of model.stores) Object.assign(store, DISK, n === 2 && trouble)
    model.stores.get(3)!.stalledMs = 400_000
    new ModelBench(model, { builtIn: { 'replica-count': { learnersPerRange } } }).pass(15 * MINUTE_MS)
    expect(range.voters.filter((n) => n !== 3)).toHaveLength(3)
    expect(range.voters).toContain(2)
    expect(range.learners).toHaveLength(learnersPerRange)
  })
})

test.each([
  ['voters drops a dead voter', [1, 2, 3, 4, 5], []],
  ['voters drops a dead learner', [1, 2, 3, 4], [5]],
  ['learners drops a dead learner', [1, 2, 3], [4, 5]],
])('a diverged range with too many %s', (_name, voters, learners) => {
  const model = new ModelCluster(5)
  model.addRanges(1, () => voters)
  const range = Object.assign(model.ranges[0]!, { learners, differ: true })
  const bench = new ModelBench(model, { builtIn: REPLICAS })
  bench.nodes.kill(5)
  bench.pass(15 * MINUTE_MS)
  expect([...range.voters, ...range.learners]).toEqual([1, 2, 3, 4])
})

test.each([[[4]], [[4, 5]]])('a diverged range keeps its surplus learners %j during a short outage', (learners) => {
  const model = new ModelCluster(5)
  model.addRanges(1, firstThree)
  const range = Object.assign(model.ranges[0]!, { learners: [...learners], differ: true })
  const bench = new ModelBench(model, { builtIn: REPLICAS })
  bench.pass(MINUTE_MS)
  bench.nodes.kill(4)
  bench.pass(15_000)
  expect(range.learners).toEqual(learners)
})

describe('a node that restarts', () => {
  function crashes(times: number, downMs: number, upMs: number) {
    const cluster = start(4, 8, {}, (i) => [1, 2, 3, 4].filter((n) => n !== 1 + (i % 4)))
    cluster.bench.pass(MINUTE_MS)
    for (let left = times; left > 0; left--) {
      cluster.nodes.kill(4)
      cluster.bench.pass(downMs)
      cluster.nodes.start(4, undefined, DISK)
      cluster.bench.pass(upMs)
    }
    return cluster
  }

  test('loses its replicas once if it is mostly down, and gets them back when it stays up', () => {
    const { model, bench } = crashes(20, 2 * MINUTE_MS, 10_000)
    expect([voterCounts(model), bench.done.length]).toEqual([[8, 8, 8, 0], 6])
    bench.pass(12 * MINUTE_MS)
    expect(voterCounts(model)).toEqual([6, 6, 6, 6])
  })

  test('keeps them if it is mostly up', () => {
    expect(crashes(30, MINUTE_MS, 4 * MINUTE_MS).bench.done).toEqual([])
  })

  test('keeps them while its machine reboots, although its sibling starts first', () => {
    const { model, bench, nodes } = start(6, 8, {}, (i) => (i % 2 === 0 ? [1, 3, 5] : [2, 4, 6]))
    const hardware = (n: number) => ({ ...DISK, machine: `m${Math.ceil(n / 2)}` })
    for (const n of [...model.stores.keys()]) {
      nodes.kill(n)
      nodes.start(n, undefined, hardware(n))
      bench.pass(11 * MINUTE_MS)
    }
    for (const minutes of [6, 4, 4, 4]) {
      for (const n of [1, 2]) nodes.kill(n)
      bench.pass(minutes * MINUTE_MS)
      for (const n of [1, 2]) {
        nodes.start(n, undefined, hardware(n))
        bench.pass(10_000)
      }
    }
    expect(bench.done).toEqual([])
  })

  test('gives replicas to a new node', () => {
    const { model, bench, nodes } = start(3, 8)
    for (const n of [1, 2, 3, 1, 2, 3]) {
      bench.pass(20_000)
      nodes.kill(n)
      bench.pass(8_000)
      nodes.start(n, undefined, DISK)
    }
    nodes.start(4, undefined, DISK)
    bench.pass(MINUTE_MS)
    expect(voterCounts(model)).toEqual([6, 6, 6, 6])
  })
})

test('other ranges move to a new store in place of diverged ones', () => {
  const model = new ModelCluster(4)
  model.addRanges(8, firstThree)
  for (const [i, range] of model.ranges.entries()) Object.assign(range, { size: GIB, differ: i < 2 })
  for (const store of model.stores.values()) Object.assign(store, DISK)
  new ModelBench(model, { builtIn: REPLICAS }).pass(15 * MINUTE_MS)
  expect(voterCounts(model)).toEqual([6, 6, 6, 6])
})
