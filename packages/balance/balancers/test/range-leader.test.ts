import { describe, expect, test } from '@jest/globals'
import { leaderCounts, BalancerHarness, ModelCluster, modelStore, spread } from '@base-kv/test-kit'
import { rangeLeader } from '../src/index.ts'

const everywhere = () => [1, 2, 3]
const newEvaluator = () => new BalancerHarness(rangeLeader, {})
const busy = (requests: number) => ({
  type: 'kv_io_mutation' as const,
  load: {
    ioDensity: 1,
    ioLatencyNanos: 1,
    avgLatencyNanos: 1,
    reads: 0,
    writes: requests,
    bytes: requests,
    keys: 100,
    rate: requests / 5,
  },
  splitKey: null,
})

describe('range leader balancer', () => {
  test('thirty ranges led by one of three stores end at ten each, in twenty moves', () => {
    const model = new ModelCluster(3)
    model.addRanges(30, everywhere)
    expect(newEvaluator().settle(model)).toBe(20)
    expect(leaderCounts(model)).toEqual([10, 10, 10])
  })

  test('a store keeps its other range while it moves one to new stores', () => {
    const model = new ModelCluster(6)
    model.addRanges(2, everywhere)
    const [moving] = model.ranges
    moving!.target = { voters: [4, 5, 6], learners: [], term: moving!.term }
    expect(newEvaluator().settle(model)).toBe(0)
    moving!.target = undefined
    expect(newEvaluator().settle(model)).toBe(1)
  })

  test('a store gets no further leaders while it still serves a range that it is moving away', () => {
    const model = new ModelCluster(4)
    model.addRanges(7, (i) => (i === 0 ? [1, 2, 3] : i < 4 ? [2, 1, 3] : [3, 1, 2]))
    for (const [i, range] of model.ranges.entries()) range.hints = [busy(i === 0 ? 6_000 : 2_000)]
    const [moving] = model.ranges
    moving!.target = { voters: [4, 2, 3], learners: [], term: moving!.term }
    expect(newEvaluator().settle(model)).toBe(0)
  })

  test('a store that is moving a range away gives up its surplus of other leaders', () => {
    const model = new ModelCluster(4)
    model.addRanges(9, everywhere)
    const [moving] = model.ranges
    moving!.target = { voters: [4, 2, 3], learners: [], term: moving!.term }
    expect(newEvaluator().settle(model)).toBeGreaterThanOrEqual(6)
  })

  test('an even distribution is left alone', () => {
    const model = new ModelCluster(3)
    model.addRanges(4, (i) => [(i % 3) + 1, ((i + 1) % 3) + 1, ((i + 2) % 3) + 1])
    expect(newEvaluator().settle(model)).toBe(0)
  })

  test('a dead store is never a target, however few it leads', () => {
    const model = new ModelCluster(3)
    model.addRanges(3, (i) => [(i % 3) + 1, ((i + 1) % 3) + 1, ((i + 2) % 3) + 1])
    const evaluator = newEvaluator()
    evaluator.look(model)
    model.kill(3)
    const { moves } = evaluator.look(model)
    expect(
      moves.filter(({ command }) => command.kind === 'transferLeader' && command.target === modelStore(3)),
    ).toEqual([])
    expect(leaderCounts(model).reduce((a, b) => a + b)).toBe(3)
  })

  test('a lagging voter is not a target until it has caught up', () => {
    const model = new ModelCluster(2)
    model.addRanges(2, () => [1, 2])
    for (const { id } of model.ranges) model.behind.add(`${id}/2`)
    expect(newEvaluator().look(model).moves).toEqual([])
    model.behind.clear()
    expect(newEvaluator().settle(model)).toBe(1)
  })

  test('a store with a hung disk, or a flapping one, gives up its leaders', () => {
    const model = new ModelCluster(3)
    model.addRanges(3, (i) => [(i % 3) + 1, ((i + 1) % 3) + 1, ((i + 2) % 3) + 1])
    const evaluator = newEvaluator()
    evaluator.look(model)
    const hung = model.stores.get(2)
    if (hung) hung.stalledMs = 8_000
    evaluator.settle(model)
    expect(model.ranges.map(({ leader }) => leader)).not.toContain(2)
  })

  test('a store with a nearly full disk gives up its leaders, and gets none until it has room', () => {
    const model = new ModelCluster(3)
    model.addRanges(6, everywhere)
    const full = model.stores.get(2)!
    full.lowSpace = true
    const evaluator = newEvaluator()
    evaluator.settle(model)
    expect(leaderCounts(model)).toEqual([3, 0, 3])
    full.lowSpace = false
    evaluator.settle(model)
    expect(leaderCounts(model)).toEqual([2, 2, 2])
    full.lowSpace = true
    evaluator.settle(model)
    expect(leaderCounts(model)).toEqual([3, 0, 3])
  })

  test('a voter with a slow disk takes over only from a leader that ranks below it', () => {
    const model = new ModelCluster(3)
    model.addRanges(1, everywhere)
    for (const n of [2, 3]) model.stores.get(n)!.stalledMs = 3_000
    const leader = model.stores.get(1)!
    leader.delayMs = 100
    expect(newEvaluator().look(model).moves).toEqual([])
    leader.leaving = 'pauses'
    expect(newEvaluator().look(model).moves).toHaveLength(1)
  })

  test('a learner is not a target', () => {
    const model = new ModelCluster(2)
    model.addRanges(
      4,
      () => [1],
      () => [2],
    )
    expect(newEvaluator().look(model).moves).toEqual([])
  })

  test('a busy range is exchanged for a quiet one, once', () => {
    const model = new ModelCluster(2)
    model.addRanges(4, (i) => (i < 2 ? [1, 2] : [2, 1]))
    for (const [i, requests] of [20_000, 19_000, 10, 20].entries()) model.range(i + 1).hints = [busy(requests)]
    expect(newEvaluator().settle(model)).toBe(2)
    const load = (n: number) =>
      model.ranges
        .filter(({ leader }) => leader === n)
        .reduce((sum, { hints }) => sum + (hints[0]?.load.writes ?? 0), 0)
    expect([load(1), load(2)].sort((a, b) => b - a)).toEqual([20_010, 19_020])
    expect(leaderCounts(model)).toEqual([2, 2])
  })

  test('a single range with all the load does not move', () => {
    const model = new ModelCluster(3)
    model.addRanges(3, (i) => [(i % 3) + 1, ((i + 1) % 3) + 1, ((i + 2) % 3) + 1])
    model.range(1).hints = [busy(100_000)]
    expect(newEvaluator().settle(model)).toBe(0)
  })

  test('transfers are chained through balanced stores if two stores share no range', () => {
    const model = new ModelCluster(3)
    // 1 and 3 share no range.
    model.addRanges(9, (i) => (i < 6 ? [1, 2] : [2, 3]))
    newEvaluator().settle(model)
    expect(spread(leaderCounts(model))).toBeLessThanOrEqual(1)
  })
})
