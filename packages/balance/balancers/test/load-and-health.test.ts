/** The built-in balancers under default rules, with load, sizes, unhealthy nodes and pins. */
import { describe, expect, test } from '@jest/globals'
import type { RangeId } from '@base-kv/base'
import { summarizeNodes, type View } from '@base-kv/runtime/internal'
import {
  leaderCounts,
  type BalancerHarness,
  ModelCluster,
  modelLoad,
  ModelNodes,
  modelStore,
  seededRandom,
  VirtualTime,
  voterCounts,
} from '@base-kv/test-kit'
import { balancer, balancers, modelReads } from './default-balancers.ts'

const MB = 1e6
const id = (n: number) => `1_${n}` as RangeId

/** The ranges start on the first three stores, led in rotation. */
function cluster(stores: number, ranges: number) {
  const model = new ModelCluster(stores)
  model.addRanges(ranges, (i) => [0, 1, 2].map((n) => ((i + n) % 3) + 1))
  return model
}

const running = (model: ModelCluster) =>
  new ModelNodes(model, { balancers, gossipMs: 300, copyMs: 500 }, { time: new VirtualTime(), random: seededRandom(1) })
const first = (evaluator: BalancerHarness<unknown>, model: ModelCluster) => {
  const { moves, findings } = evaluator.look(model)
  return moves[0] ?? findings?.get(id(1))
}
const isSplit = { command: { kind: 'split' } }

describe('splits', () => {
  test.each([
    ['sustained reads', [modelReads(1_500, 'm')], { ...isSplit, rule: 'benefit' }],
    ['reads and writes together', [modelLoad(600, 'm'), modelReads(600, 'm')], isSplit],
    ['large entries at a low rate', [modelLoad(50, 'm', { ioDensity: 200 })], { status: 'ok', measured: 50 }],
    [
      'batches across the split key',
      [modelLoad(9_000, 'm', { straddleShare: 0.5 })],
      { status: 'blocked', rule: 'straddleShare' },
    ],
    ['a burst', [modelLoad(9_000, 'm', { sustainedRate: 0 })], { status: 'waiting' }],
    ['ascending keys', [modelLoad(9_000, 'm', { splitShare: 0 })], { status: 'blocked', rule: 'splitShare' }],
  ])('%s', (_name, hints, expected) => {
    const model = cluster(3, 1)
    model.range(1).hints = hints
    expect(first(balancer('range-split'), model)).toMatchObject(expected)
  })

  test('ranges below the limit split only where they are too coarse to spread', () => {
    const splits = (ranges: number) => {
      const model = cluster(3, ranges)
      for (const range of model.ranges) range.hints = [modelReads(900, `${range.start}0`)]
      return balancer('range-split')
        .look(model)
        .moves.map(({ command }) => command.range)
    }
    expect(splits(3)).toEqual([])
    expect(splits(4)).toEqual([id(1)])
  })

  test('hot ranges stop splitting once the nodes are evenly loaded, unless the rule is set', () => {
    const model = cluster(3, 3)
    for (const range of model.ranges) range.hints = [modelLoad(5_000, `${range.start}0`)]
    expect(first(balancer('range-split'), model)).toMatchObject({ status: 'ok', rule: 'leaderLoad' })
    expect(first(balancer('range-split', { maxLoadPerRange: 1_000 }), model)).toMatchObject(isSplit)
  })

  test('a busy leader splits, unless the CPU rule is set', () => {
    const model = cluster(3, 1)
    model.range(1).hints = [modelReads(5_000, 'm')]
    model.stores.get(1)!.cpu = 0.95
    expect(first(balancer('range-split'), model)).toMatchObject(isSplit)
    expect(first(balancer('range-split', { maxCpuUsagePerRange: 0.8 }), model)).toMatchObject({
      status: 'blocked',
      measured: 0.95,
      limit: 0.8,
    })
  })

  test.each([
    [3, 4, {}, 16_384],
    [6, 4, {}, 2_048],
    [6, 90, {}, 3_000],
    [12, 90, {}, 2_250],
    [3, 4, { maxSizePerRange: 64 * 2 ** 20 }, 64],
  ])('the size limit of %d nodes with %d ranges of 100 MiB and rules %j is %d MiB', (stores, ranges, set, limitMiB) => {
    const model = cluster(stores, ranges)
    for (const store of model.stores.values()) store.diskBytes = 1e12
    for (const range of model.ranges) Object.assign(range, { size: 100 * 2 ** 20, middleKey: `${range.start}0` })
    expect(first(balancer('range-split', set), model)).toMatchObject({
      rule: 'maxSizePerRange',
      limit: limitMiB * 2 ** 20,
      ...(limitMiB < 100
        ? isSplit
        : {
            status: 'ok',
            reason: expect.stringContaining(
              stores > 3 ? 'so that other nodes can take a part' : 'so that a replica is quick to copy',
            ),
          }),
    })
  })

  test('an idle range splits by size despite CPU and the default cap, but not past a set cap or below the serving level', () => {
    const model = cluster(3, 20)
    Object.assign(model.range(1), { size: 3_000 * MB, middleKey: '0' })
    for (const store of model.stores.values()) store.cpu = 1
    expect(first(balancer('range-split'), model)).toMatchObject({ ...isSplit, rule: 'maxSizePerRange' })
    expect(first(balancer('range-split', { maxRangesPerStore: 16 }), model)).toMatchObject({
      rule: 'maxRangesPerStore',
      measured: 20,
    })
    model.range(1).level = 4
    for (const rules of [{}, { maxSizePerRange: MB }])
      expect(first(balancer('range-split', rules), model)).toMatchObject({ status: 'waiting', rule: 'level' })
  })
})

test('cold ranges merge by default, but not across a pin, into a range that would split, or below the serving level', () => {
  const model = cluster(3, 2)
  Object.assign(model.range(1), { size: 3 * MB, hints: [modelLoad(2)] })
  const merge = (view: Partial<View>) => first(balancer('range-merge', { coldForMs: 0 }, view), model)
  expect(merge({})).toMatchObject({ command: { kind: 'merge' } })
  expect(merge({ pins: { splits: new Map([[id(2), { leftMs: 500 }]]), leaders: new Map() } })).toMatchObject({
    status: 'ok',
    rule: 'pin',
    waitMs: 500,
  })
  expect(merge({ splitSizeBytes: 2 * MB })).toMatchObject({ status: 'ok', limit: MB })
  for (const range of model.ranges.toReversed()) {
    range.level = 4
    expect(merge({})).toMatchObject({ status: 'waiting', rule: 'level' })
  }
})

describe('leaders', () => {
  test('leave a node that also follows another busy range, for a voter that holds only their range', () => {
    const model = new ModelCluster(4)
    model.addRanges(2, (i) => (i === 0 ? [1, 2, 3] : [4, 2, 1]))
    for (const range of model.ranges) range.hints = [modelLoad(5_000)]
    expect(balancer('range-leader').look(model).moves).toMatchObject([
      { rule: 'voterCount', command: { kind: 'transferLeader', range: id(1), target: modelStore(3) } },
    ])
  })

  test('leave a slow node until it recovers, but stay if all nodes are slow', () => {
    const model = cluster(3, 6)
    const leaders = balancer('range-leader')
    model.stores.get(3)!.delayMs = 120
    leaders.settle(model)
    expect(leaderCounts(model)).toEqual([3, 3, 0])
    for (const store of model.stores.values()) store.delayMs = 120
    leaders.settle(model)
    expect(leaderCounts(model)).toEqual([2, 2, 2])
  })

  test('follow load before count', () => {
    const model = cluster(3, 9)
    for (const range of model.ranges) range.hints = [modelLoad(range.id === 1 ? 2_000 : 500)]
    balancer('range-leader').settle(model)
    expect(leaderCounts(model)).toEqual([1, 4, 4])
  })

  test('follow pins, except to an unhealthy node', () => {
    const model = cluster(3, 3)
    const pins = {
      splits: new Map(),
      leaders: new Map([1, 2, 3].map((n) => [id(n), { store: modelStore(1), leftMs: Infinity }])),
    }
    const leaders = balancer('range-leader', {}, { pins })
    leaders.settle(model)
    expect(leaderCounts(model)).toEqual([3, 0, 0])
    model.stores.get(1)!.leaving = 'pauses'
    leaders.settle(model)
    expect(leaderCounts(model)[0]).toBe(0)
  })

  test('of different services spread over the nodes, and avoid a disk that is hung for another service', () => {
    const services = new Map(['kv.store', 'dist.worker', 'inbox.store'].map((name) => [name, cluster(3, 1)]))
    const settle = () =>
      [...services].map(([name, model]) => {
        const nodes = summarizeNodes(name, new Map([...services].map(([other, one]) => [other, one.landscape()])))
        balancer('range-leader', {}, { nodes }).settle(model)
        return model.range(1).leader
      })
    expect(settle()).toEqual([1, 2, 3])
    services.get('inbox.store')!.stores.get(1)!.stalledMs = 9_000
    expect(settle()).not.toContain(1)
  })

  test('are spread after each of two rolling restarts', () => {
    const model = cluster(3, 12)
    const nodes = running(model)
    for (let round = 0; round < 2; round++) {
      for (const n of [1, 2, 3]) {
        nodes.pass(3_000)
        nodes.kill(n)
        nodes.pass(2_000)
        nodes.start(n)
      }
      nodes.pass(30_000)
      expect(leaderCounts(model)).toEqual([4, 4, 4])
    }
  })
})

describe('replicas', () => {
  test.each([[{ lowSpace: true }], [{ free: 0.02 }], [{ stalledMs: 40_000 }]])('leave a store with %j', (problem) => {
    const model = cluster(4, 3)
    Object.assign(model.stores.get(3)!, problem)
    running(model).pass(60_000)
    expect(voterCounts(model)).toEqual([3, 3, 0, 3])
  })

  test('stay on a full store rather than give up a zone', () => {
    const model = cluster(4, 1)
    for (const [n, store] of model.stores) store.zone = 'abca'[n - 1]!
    model.stores.get(3)!.lowSpace = true
    expect(first(balancer('replica-count'), model)).toMatchObject({
      status: 'blocked',
      reason: 'n3 is low on disk space, but n4 is in a zone that has a voter',
    })
  })

  test.each([
    ['stay despite uneven bytes', { size: 30 * MB }, [6, 6, 6, 0, 0, 0]],
    ['move for load', { hints: [modelLoad(900)] }, [3, 3, 3, 3, 3, 3]],
  ])('%s when counts are even', (_name, heavy, expected) => {
    const model = cluster(6, 12)
    for (const range of model.ranges) Object.assign(range, range.id <= 6 ? heavy : { voters: [4, 5, 6], leader: 4 })
    balancer('replica-count').settle(model, 20_000)
    const heavyCounts = [...model.stores.keys()].map(
      (n) => model.ranges.filter((range) => range.id <= 6 && range.voters.includes(n)).length,
    )
    expect(heavyCounts).toEqual(expected)
    expect(voterCounts(model)).toEqual([6, 6, 6, 6, 6, 6])
  })

  test.each([
    [4, [1, 2, 4]],
    [3, [1, 2]],
  ])('of a retired store go without a grace period, among %d stores', (stores, voters) => {
    const model = cluster(stores, 1)
    model.kill(3)
    const { moves } = balancer('replica-count').look(model, { ...model.landscape(), retired: [modelStore(3)] })
    expect(moves).toMatchObject([{ command: { voters: voters.map(modelStore) } }])
  })

  test.each([
    ['is completed by the next leader', () => {}, [[2, 3, 4]]],
    ['is given up if the new voter has died', (model: ModelCluster) => model.kill(4), [[1, 2, 3]]],
  ])('a move that an election interrupts %s', (_name, happen, expected) => {
    const model = cluster(4, 1)
    const replicas = balancer('replica-count')
    Object.assign(model.range(1), { learners: [4], ver: 1, target: { voters: [2, 3, 4], learners: [], term: 1 } })
    expect(replicas.look(model).moves).toEqual([])
    Object.assign(model.range(1), { leader: 2, term: 2 })
    happen(model)
    expect(replicas.look(model).moves).toMatchObject(
      expected.map((voters) => ({ command: { voters: voters.map(modelStore) } })),
    )
  })

  test('a lost quorum is the reason for doing nothing', () => {
    const model = cluster(3, 1)
    for (const n of [2, 3]) model.kill(n)
    expect(balancer('replica-count').look(model).reason).toBe(
      'range 1_1: quorum lost: 1 of 3 voters are live, and nothing can change until 2 are',
    )
  })
})

describe('shared history', () => {
  const healthAt = (nodes: ModelNodes, observer: number, n: number) =>
    nodes.controller(observer).snapshot().situation.health.get(modelStore(n))!

  test('a restarted node and a new node plan like the nodes that saw everything', () => {
    const model = cluster(3, 12)
    const nodes = running(model)
    nodes.overrides(new Map(balancers.map(({ factory }) => [factory.className, { disable: true, rules: {} }])))
    for (let i = 0; i < 2; i++) {
      nodes.pass(10_000)
      nodes.kill(3)
      nodes.pass(10_000)
      nodes.start(3)
    }
    nodes.pass(10_000)
    nodes.start(4)
    nodes.pass(5_000)
    const plan = (n: number) =>
      nodes
        .controller(n)
        .plan()
        .flatMap(({ command }) => command ?? [])
    expect(plan(1)).not.toEqual([])
    for (const n of [2, 3, 4]) {
      expect(healthAt(nodes, n, 3).restarts).toBe(2)
      expect(plan(n)).toEqual(plan(1))
    }
  })

  test.each([
    { restarts: 1, downMs: 10_000 },
    { restarts: 2, downMs: 10_000 },
    { restarts: 4, downMs: 10_000 },
    { restarts: 1, downMs: 570_000 },
    { restarts: 3, downMs: 250_000 },
  ])('after $restarts outages of $downMs ms, a store settles at the announced time', ({ restarts, downMs }) => {
    const nodes = running(cluster(3, 1))
    for (let i = 0; i < restarts; i++) {
      nodes.pass(10_000)
      nodes.kill(3)
      nodes.pass(downMs)
      nodes.start(3)
    }
    nodes.pass(5_000)
    nodes.pass(healthAt(nodes, 1, 3).settlesInMs! - 2_000)
    expect(healthAt(nodes, 1, 3).isFlapping).toBe(true)
    nodes.pass(4_000)
    expect(healthAt(nodes, 1, 3)).toMatchObject({ isFlapping: false, settlesInMs: null })
  })

  test('a new node knows how long a store has been down', () => {
    const nodes = running(cluster(3, 1))
    nodes.pass(5_000)
    nodes.kill(3)
    nodes.pass(40_000)
    nodes.start(4)
    nodes.pass(5_000)
    expect(Math.abs(healthAt(nodes, 4, 3).forMs - healthAt(nodes, 1, 3).forMs)).toBeLessThan(1_000)
  })

  test('a partitioned node does not make the others look restarted', () => {
    const model = cluster(3, 3)
    const nodes = running(model)
    for (const landscape of [{ stores: [model.describe(3)] }, model.landscape()]) {
      nodes.pass(5_000)
      nodes.controller(3).landscape(landscape)
    }
    nodes.pass(2_000)
    expect([2, 3].map((observer) => healthAt(nodes, observer, 1).restarts)).toEqual([0, 0])
  })

  test('after random restarts and a partition, no node is charged with a restart that did not happen', () => {
    for (let seed = 1; seed <= 30; seed++) {
      const random = seededRandom(seed)
      const all = [1, 2, 3, 4, 5].slice(0, 3 + random.below(3))
      const model = cluster(all.length, 1)
      const nodes = running(model)
      const killed: number[] = []
      for (let steps = 1 + random.below(4); steps > 0; steps--) {
        const down = all.filter(() => random.below(2) === 0)
        killed.push(...down)
        nodes.pass(5_000)
        for (const n of down) nodes.kill(n)
        nodes.pass(5_000)
        for (const n of down) nodes.start(n)
      }
      nodes.pass(5_000)
      const isolated = 1 + random.below(all.length)
      for (const landscape of [{ stores: [model.describe(isolated)] }, model.landscape()]) {
        nodes.controller(isolated).landscape(landscape)
        nodes.pass(5_000)
      }
      const overcounted = all.filter((n) =>
        all.some((observer) => healthAt(nodes, observer, n).restarts! > killed.filter((one) => one === n).length),
      )
      expect({ seed, overcounted }).toEqual({ seed, overcounted: [] })
    }
  })

  test('a restart still counts once after the only node that saw it was partitioned', () => {
    const model = cluster(3, 1)
    const nodes = running(model)
    nodes.pass(5_000)
    for (const n of [1, 2]) nodes.kill(n)
    nodes.pass(5_000)
    for (const n of [1, 2]) nodes.start(n)
    for (const landscape of [{ stores: [model.describe(3)] }, model.landscape()]) {
      nodes.pass(5_000)
      nodes.controller(3).landscape(landscape)
    }
    nodes.pass(2_000)
    for (const observer of [1, 2, 3])
      expect([1, 2, 3].map((n) => healthAt(nodes, observer, n).restarts)).toEqual([1, 1, 0])
  })
})
