/** Balancers with opposite goals: the higher priority wins, and the cluster converges. */
import { describe, expect, test } from '@jest/globals'
import type { Command, RouteEntry } from '@base-kv/landscape'
import { explain, type View } from '@base-kv/runtime/internal'
import { leaderCounts, ModelCluster, modelStore, spread } from '@base-kv/test-kit'
import { className, MINUTE_MS, ModelBench } from './model-bench.ts'

const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8]

function cluster(ranges: number, stores = 3) {
  const model = new ModelCluster(stores)
  model.addRanges(ranges, (i) => [0, 1, 2].map((n) => ((i + n) % stores) + 1))
  return model
}

const address = ({ store, range }: RouteEntry) => ({ store: store.id, range: range.id, ver: range.ver })

/** Moves every leader to store `n`, regardless of its health. */
const leadersOn =
  (n: number) =>
  ({ route, landscape }: View): Command[] =>
    route
      .filter(({ store }) => store.id !== modelStore(n) && landscape.stores.some(({ id }) => id === modelStore(n)))
      .map((entry) => ({ kind: 'transferLeader', ...address(entry), target: modelStore(n) }))

/** Adds store `n` as a further member of every range. */
const memberOn =
  (n: number, role: 'voters' | 'learners') =>
  ({ route }: View): Command[] =>
    route
      .filter(({ range: { config, state } }) => state === 'Normal' && !config[role].includes(modelStore(n)))
      .map((entry) => {
        const others = (ids: readonly string[]) => ids.filter((id) => id !== modelStore(n))
        const members = { voters: others(entry.range.config.voters), learners: others(entry.range.config.learners) }
        members[role].push(modelStore(n))
        return { kind: 'changeReplicas', ...address(entry), ...members } as Command
      })

const homeFight = (model: ModelCluster, seed = 1) =>
  new ModelBench(model, { seed, builtIn: { 'range-leader': {} }, custom: { home: leadersOn(2) } })

/** No move for three minutes after the first, and every node suppresses the same moves. */
function expectSettled(bench: ModelBench, winner: string) {
  bench.pass(1.5 * MINUTE_MS)
  expect(bench.pass(3 * MINUTE_MS)).toBe(0)
  const [first, ...others] = bench.suppressed()
  expect(first?.[0]).toContain(`by ${winner}`)
  for (const other of others) expect(other).toEqual(first)
}

describe('leader transfers', () => {
  test.each(SEEDS)('range-leader undoes each move of a custom balancer once (seed %i)', (seed) => {
    const model = cluster(3)
    const bench = homeFight(model, seed)
    expectSettled(bench, 'range-leader')
    expect(leaderCounts(model)).toEqual([1, 1, 1])
    expect(bench.done).toHaveLength(4)
  })

  test.each([1, 2])('a fight over more ranges than the history holds ends too (seed %i)', (seed) => {
    const model = cluster(240)
    const bench = homeFight(model, seed)
    expectSettled(bench, 'range-leader')
    expect(spread(leaderCounts(model))).toBeLessThanOrEqual(1)
  })

  test.each(SEEDS)('of two custom balancers, the first by name wins (seed %i)', (seed) => {
    const model = cluster(3)
    const bench = new ModelBench(model, { seed, builtIn: {}, custom: { b: leadersOn(3), a: leadersOn(1) } })
    expectSettled(bench, 'a')
    expect(leaderCounts(model)).toEqual([3, 0, 0])
  })

  test('a custom balancer without a rival is never suppressed', () => {
    const model = cluster(6)
    const bench = new ModelBench(model, { builtIn: { 'replica-count': {} }, custom: { home: leadersOn(2) } })
    bench.pass(MINUTE_MS)
    bench.nodes.kill(2)
    bench.pass(10_000)
    bench.nodes.start(2)
    bench.pass(20_000)
    expect(leaderCounts(model).sort()).toEqual([0, 0, 6])
    expect(model.range(1).leader).toBe(2)
  })
})

describe('replicas', () => {
  test.each(SEEDS.flatMap((seed) => (['voters', 'learners'] as const).map((role) => [role, seed] as const)))(
    'replica-count wins against a balancer that adds %s (seed %i)',
    (role, seed) => {
      const model = new ModelCluster(4)
      model.addRanges(1, () => [1, 2, 3])
      const custom = { more: (view: View) => (role === 'voters' ? fourVoters(view) : memberOn(4, role)(view)) }
      expectSettled(new ModelBench(model, { seed, builtIn: { 'replica-count': {} }, custom }), 'replica-count')
      expect(model.range(1)).toMatchObject({ voters: { length: 3 }, learners: [] })
    },
  )
  /** Adds whichever store replica-count has removed. */
  const fourVoters = (view: View) => [1, 2, 3, 4].flatMap((n) => memberOn(n, 'voters')(view)).slice(0, 1)

  test('replica-count adds a replica again that unreachable-replica has removed', () => {
    const model = cluster(1)
    const bench = new ModelBench(model, { builtIn: { 'replica-count': {} }, custom: { idle: () => [] } })
    for (let round = 0; round < 3; round++) {
      model.lost.add('1/3')
      bench.nodes.changed(model.range(1))
      bench.until(() => model.range(1).voters.length === 2)
      model.lost.clear()
      expect(bench.until(() => model.range(1).voters.length === 3)).toBeLessThan(10_000)
    }
  })
})

describe('splits and merges', () => {
  /** Splits every range that has its original boundaries. */
  const halve = ({ route }: View): Command[] =>
    route
      .filter(({ boundary: { start, end } }) => start?.at(-1) !== 0x6d && end?.at(-1) !== 0x6d)
      .map((entry) => ({
        kind: 'split',
        ...address(entry),
        key: Uint8Array.of(...(entry.boundary.start ?? [0x30]), 0x6d),
      }))

  test.each(SEEDS)('range-merge wins against a balancer that splits (seed %i)', (seed) => {
    const model = cluster(1)
    const bench = new ModelBench(model, { seed, builtIn: { 'range-merge': { coldForMs: 5_000 } }, custom: { halve } })
    expectSettled(bench, 'range-merge')
    expect(bench.done.map(({ command }) => command.kind)).toEqual(['split', 'merge'])
  })

  test('range-split wins against range-merge', () => {
    const model = cluster(2)
    const bench = new ModelBench(model, {
      builtIn: { 'range-merge': { coldForMs: 5_000 }, 'range-split': { maxSizePerRange: 1_000 } },
    })
    bench.until(() => model.ranges.length === 1)
    // The estimate of the merged range is far above that of its halves.
    Object.assign(model.range(1), { size: 2_000, middleKey: 'm' })
    bench.nodes.changed(model.range(1))
    bench.until(() => model.ranges.length === 2)
    for (const range of model.ranges) bench.nodes.changed(Object.assign(range, { size: 0 }))
    expectSettled(bench, 'range-split')
    expect(model.ranges).toHaveLength(2)
  })

  test('a split that nothing has undone is merged as soon as it is cold', () => {
    const model = cluster(1)
    Object.assign(model.range(1), { size: 2_000, middleKey: 'm' })
    const bench = new ModelBench(model, {
      builtIn: { 'range-merge': { coldForMs: 5_000 }, 'range-split': { maxSizePerRange: 1_000 } },
    })
    bench.until(() => model.ranges.length === 2)
    for (const range of model.ranges) bench.nodes.changed(Object.assign(range, { size: 0 }))
    expect(bench.until(() => model.ranges.length === 1)).toBeLessThan(15_000)
  })
})

describe('health', () => {
  const ailments = { drained: { leaving: 'pauses' }, slow: { delayMs: 500 }, hung: { stalledMs: 10_000 } } as const

  test.each(Object.entries(ailments))('the loser still takes leaders off a node that is %s', (_name, ailment) => {
    const model = cluster(3)
    const bench = new ModelBench(model, { builtIn: {}, custom: { a: leadersOn(1), b: leadersOn(3) } })
    expectSettled(bench, 'a')
    Object.assign(model.stores.get(1)!, ailment)
    bench.nodes.says(1)
    expect(bench.until(() => leaderCounts(model)[0] === 0)).toBeLessThan(5_000)
    // Now the balancer with the higher priority must give way, but only while the node is unhealthy.
    expectSettled(bench, 'b')
    expect(leaderCounts(model)).toEqual([0, 0, 3])
    Object.assign(model.stores.get(1)!, { leaving: 'no', delayMs: 0, stalledMs: 0 })
    bench.nodes.says(1)
    expect(bench.until(() => leaderCounts(model)[0] === 3)).toBeLessThan(15_000)
  })

  test('the loser still adds a voter to a range that has lost one', () => {
    const model = new ModelCluster(4)
    model.addRanges(1, () => [1, 2, 3])
    const spare = (view: View) => [1, 2, 3, 4].flatMap((n) => (model.stores.has(n) ? memberOn(n, 'voters')(view) : []))
    const builtIn = { 'replica-count': { replaceDeadAfterMs: 3_600_000 } }
    const bench = new ModelBench(model, { builtIn, custom: { spare } })
    bench.until(() => bench.suppressed().every(({ length }) => length > 0) && model.range(1).voters.length === 3)
    bench.pass(5_000)
    const { voters, leader } = model.range(1)
    bench.nodes.kill(voters.find((n) => n !== leader)!)
    expect(bench.until(() => model.healthyVoters(model.range(1)) === 3)).toBeLessThan(15_000)
  })
})

describe('a suppression', () => {
  test('is explained, and reported in the state of the loser', () => {
    const bench = homeFight(cluster(3))
    bench.pass(MINUTE_MS)
    for (const controller of [1, 2, 3].map((n) => bench.nodes.controller(n))) {
      const { instances, situation } = controller.snapshot()
      const blocked = explain(instances, situation).flatMap(({ balancers }) =>
        balancers.filter(({ rule }) => rule === 'conflict'),
      )
      const reason = 'wanted, but it would undo a move of range-leader, which has the higher priority'
      const one = { balancer: 'home', status: 'blocked', reason, waitMs: expect.any(Number) }
      expect(blocked).toMatchObject([one, one])
      expect(controller.states().get('home')?.conflicts).toEqual([
        { winner: className('RangeLeader'), winnerName: 'range-leader', aspect: 'leader' },
      ])
    }
  })

  test.each([1, 2, 3])('expires, and is longer each time, up to a day (seed %i)', (seed) => {
    const bench = homeFight(cluster(3), seed)
    bench.pass(4 * 24 * 60 * MINUTE_MS)
    const pauses = bench.done.slice(1).map(({ atMs }, i) => Math.round((atMs - bench.done[i]!.atMs) / MINUTE_MS))
    expect(pauses.filter((minutes) => minutes > 5)).toEqual([20, 80, 320, 1_280, 1_440, 1_440])
    expect(bench.done.length).toBeLessThan(50)
  })

  test("ends with an operator's change", () => {
    const model = cluster(3)
    const bench = homeFight(model)
    expectSettled(bench, 'range-leader')
    bench.override({ [className('RangeLeader')]: { disable: true } })
    expect(bench.until(() => leaderCounts(model)[1] === 3)).toBeLessThan(3_000)
    expect(bench.nodes.controller(1).states().get('home')).not.toHaveProperty('conflicts')
    bench.override({})
    bench.pass(MINUTE_MS)
    bench.override({ [className('RangeMerge')]: { rules: { coldForMs: 1 } } })
    expect(bench.pass(3_000)).toBeGreaterThan(0)
  })

  test('outlives a restart of every node, and the restarted node plans like the others', () => {
    const model = cluster(1)
    const halve = ({ route }: View): Command[] =>
      route.length === 1 ? [{ kind: 'split', ...address(route[0]!), key: Uint8Array.of(0x6d) }] : []
    const bench = new ModelBench(model, { builtIn: { 'range-merge': { coldForMs: 5_000 } }, custom: { halve } })
    bench.pass(30_000)
    for (const n of [1, 2, 3]) {
      bench.nodes.kill(n)
      bench.pass(n === 2 ? 100 : 10_000)
      bench.nodes.start(n)
      bench.pass(10_000)
      expect(bench.suppressed()).toEqual([1, 2, 3].map(() => ['halve split 1_1 by range-merge']))
    }
    expect(bench.done).toHaveLength(2)
  })
})

test('a reported move of an unknown kind is ignored, and the rest of the report is used', () => {
  const controller = homeFight(cluster(3)).nodes.controller(1)
  controller.landscape(cluster(3).landscape())
  const empty = {
    startedMs: 0,
    stores: [],
    timestamps: [],
    failures: [],
    failedNewcomers: [],
    run: 1,
    moves: [],
    waivers: [],
  }
  const move = { balancer: 'home', range: '1_1', atMs: 0, aspect: 'leader', changes: ['+a'] }
  const later = { ...empty, moves: [move, { ...move, aspect: 'unknown' }] }
  controller.history(new Map([empty, later].map((report, i) => [modelStore(i + 2), JSON.stringify([0, report])])))
  const { reports, moves } = controller.snapshot().situation
  expect(reports?.size).toBe(3)
  expect(moves).toMatchObject([{ aspect: 'leader' }])
})
