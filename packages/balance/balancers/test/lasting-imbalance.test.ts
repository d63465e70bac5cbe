/** How long an imbalance of load must last for each kind of move, and what `why` reports meanwhile. */
import { describe, expect, test } from '@jest/globals'
import type { RangeId } from '@base-kv/base'
import { constantHistory, loadStatistics } from '@base-kv/landscape'
import { explain, summarizeNodes } from '@base-kv/runtime/internal'
import {
  type BalancerHarness,
  ModelCluster,
  modelLoad,
  ModelNodes,
  type ModelRange,
  seededRandom,
  VirtualTime,
} from '@base-kv/test-kit'
import { balancer, balancers } from './default-balancers.ts'

const MIB = 1_048_576

/** Triples of stores, each with an equal run of the ranges, led in rotation. */
function cluster(stores: number, ranges: number) {
  const model = new ModelCluster(stores)
  model.addRanges(ranges, (i) => [0, 1, 2].map((n) => 3 * Math.floor((i * stores) / 3 / ranges) + ((i + n) % 3) + 1))
  return model
}

/** @param means from the shortest time scale; the others are 0 */
function load(range: ModelRange, rate: number, means?: number[]): void {
  range.hints = rate > 0 ? [modelLoad(rate, `${range.start}0`)] : []
  range.statistics = loadStatistics(means ? { reads: [], writes: means } : constantHistory(0, rate))
}

const loadLeader = (model: ModelCluster, n: number, rate = 400) =>
  model.ranges.forEach((range) => load(range, range.leader === n ? rate : 10))

const finding = (evaluator: BalancerHarness<unknown>, model: ModelCluster, range = 1) =>
  evaluator.look(model).findings?.get(`1_${range}` as RangeId)

/** Executes the first moves. @returns when they came */
function secondsUntilMove(evaluator: BalancerHarness<unknown>, model: ModelCluster, max = 1_000): number | null {
  for (let seconds = 0; seconds <= max; seconds++, model.nowMs += 1_000) {
    const { moves } = evaluator.look(model)
    for (const { command } of moves) model.carryOut(command)
    if (moves.length > 0) return seconds
  }
  return null
}

function pass(evaluator: BalancerHarness<unknown>, model: ModelCluster, seconds: number): void {
  expect(secondsUntilMove(evaluator, model, seconds)).toBeNull()
}

describe('transfers', () => {
  test('wait until their benefit covers their cost, and report both', () => {
    const [model, leaders] = [cluster(3, 9), balancer('range-leader')]
    loadLeader(model, 1)
    expect(finding(leaders, model)).toMatchObject({
      status: 'waiting',
      rule: 'benefit',
      measured: 0,
      limit: 200,
      waitMs: 10_500,
      reason: expect.stringMatching(
        /^n1 has 186% more than its share of the load on leaders, but the imbalance has just begun, and must last 11 s to justify moving a leader$/,
      ),
    })
    expect(secondsUntilMove(leaders, model)).toBe(11)
  })

  test('wait three times as long for load that is not sustained', () => {
    const model = cluster(3, 9)
    loadLeader(model, 1)
    for (const range of model.ranges) range.hints = [modelLoad(range.hints[0]!.load.rate!, '', { sustainedRate: 0 })]
    expect(secondsUntilMove(balancer('range-leader'), model)).toBe(32)
  })

  test('do not follow load that has ended', () => {
    const model = cluster(3, 9)
    loadLeader(model, 1)
    for (const range of model.ranges) range.hints = []
    pass(balancer('range-leader'), model, 60)
  })

  test('follow the cost of keys, not their number', () => {
    const model = cluster(3, 9)
    for (const range of model.ranges) range.hints = [modelLoad(200, '', { costPerKey: range.leader === 1 ? 3 : 0.2 })]
    balancer('range-leader').settle(model)
    expect([1, 4, 7].map((id) => model.range(id).leader).sort()).toEqual([1, 2, 3])
  })

  test('back off while the imbalance keeps returning, and recover when it stays away', () => {
    const [model, leaders] = [cluster(3, 30), balancer('range-leader')]
    const round = (calmSeconds: number) => {
      loadLeader(model, 0)
      leaders.settle(model)
      pass(leaders, model, calmSeconds)
      loadLeader(model, 1)
      const seconds = secondsUntilMove(leaders, model)
      leaders.look(model)
      return seconds
    }
    expect([20, 20, 20].map(round)).toEqual([11, 40, 80])
    expect(round(600)).toBe(11)
  })

  test("stop backing off after an operator's change", () => {
    const waivedUntilMs = new Map<RangeId, number>()
    const [model, leaders] = [cluster(3, 30), balancer('range-leader', {}, { waivedUntilMs })]
    const round = (isChanged: boolean) => {
      loadLeader(model, 0)
      leaders.settle(model)
      pass(leaders, model, 20)
      if (isChanged) waivedUntilMs.set('1_1' as RangeId, model.nowMs)
      loadLeader(model, 1)
      const seconds = secondsUntilMove(leaders, model)
      leaders.look(model)
      return seconds
    }
    expect([false, false, true].map(round)).toEqual([11, 40, 11])
  })

  test('do not avoid the leader of dist.worker for matches, which all its replicas answer', () => {
    const [own, other] = [cluster(3, 30), cluster(3, 1)]
    other.range(1).hints = [{ ...modelLoad(9_000, 'm'), type: 'kv_io_query' }]
    const leaderLoads = (service: string) => {
      const landscapes = new Map([
        ['kv.store', own.landscape()],
        [service, other.landscape()],
      ])
      return [...summarizeNodes('kv.store', landscapes).values()].map(({ work }) => work!.get('current')!.leader)
    }
    expect([leaderLoads('retain.store'), leaderLoads('dist.worker')]).toEqual([
      [9_000, 0, 0],
      [0, 0, 0],
    ])
  })

  test.each([1, 2])('are not reported as blocked if three nodes have only %d ranges', (ranges) => {
    const [model, leaders] = [cluster(3, ranges), balancer('range-leader')]
    load(model.range(1), 5_000)
    expect(finding(leaders, model)).toMatchObject({ status: 'ok', reason: expect.stringContaining('leads 1 range') })
  })

  test('of a hot key are reported as useless, not as waiting for the cool-down', () => {
    const [model, leaders] = [cluster(3, 3), balancer('range-leader')]
    load(model.range(1), 5_000)
    leaders.look(model)
    for (const range of model.ranges) Object.assign(range, { leader: (range.leader % 3) + 1, term: 2 })
    expect(finding(leaders, model)).toMatchObject({
      status: 'blocked',
      reason: expect.stringContaining('only move the excess'),
    })
  })
})

describe('copies', () => {
  const skewed = (size: number) => {
    const model = cluster(6, 12)
    for (const range of model.ranges) range.size = size
    busy(model, 1)
    return model
  }
  const busy = (model: ModelCluster, n: number) =>
    model.ranges.forEach((range) => load(range, range.voters.includes(n) ? 900 : 0))

  test.each([
    [0, 46],
    [10, 88],
    [100, 463],
  ])('of three replicas of %d MiB wait %d s', (mib, seconds) => {
    const [model, replicas] = [skewed(mib * MIB), balancer('replica-count')]
    expect(finding(replicas, model)).toMatchObject({ status: 'waiting', rule: 'benefit', measured: 0 })
    expect(secondsUntilMove(replicas, model)).toBe(seconds)
  })

  test('outlast the cycle once a correction has been reversed', () => {
    const [model, replicas] = [skewed(0), balancer('replica-count')]
    replicas.settle(model, 5_000)
    model.nowMs += 8 * 3_600_000
    busy(model, 4)
    pass(replicas, model, 600)
    const waiting = [...replicas.look(model).findings!.values()].find(({ rule }) => rule === 'loadBackOffMs')
    expect(waiting?.limit).toBeGreaterThan(24 * 3_600_000)
    model.nowMs += waiting!.waitMs!
    expect(secondsUntilMove(replicas, model)).toBe(0)
  })

  test('are not reported as blocked by one node if another could take the replica', () => {
    const model = new ModelCluster(5)
    model.addRanges(60, () => [1, 2, 3])
    model.stores.get(4)!.lowSpace = true
    const { findings } = balancer('replica-count').look(model)
    expect(findings!.get('1_60' as RangeId)?.reason).toMatch(/n5 has \d+, but other ranges move first$/)
  })
})

describe('merges', () => {
  test('ranges that were busy in the last day do not merge where that could copy data, unless a rule is set', () => {
    const merges = (stores: number, set = {}) => {
      const model = new ModelCluster(stores)
      model.addRanges(2, () => [1, 2, 3])
      for (const range of model.ranges) Object.assign(range, { size: 1_048_576 })
      load(model.range(1), 0, [0, 0, 0, 0, 200])
      return secondsUntilMove(balancer('range-merge', set), model, 700) !== null
    }
    expect([merges(6), merges(3), merges(6, { coldForMs: 600_000 })]).toEqual([false, true, true])
  })
})

test('a restarted node waits as long as the nodes that saw the imbalance begin', () => {
  const model = cluster(6, 12)
  model.addStore(7)
  for (const range of model.ranges) {
    range.size = 200 * MIB
    load(range, range.id <= 6 ? 900 : 0)
  }
  const placing = balancers.filter(({ factory }) => factory.shortName === 'replica-count')
  const singleMoves = new Map(
    placing.map(({ factory }) => [factory.className, { disable: false, rules: { copysets: 0 } }]),
  )
  const nodes = new ModelNodes(
    model,
    { balancers: placing, gossipMs: 300, copyMs: 500 },
    { time: new VirtualTime(), random: seededRandom(1) },
  )
  nodes.overrides(singleMoves)
  nodes.pass(60_000)
  nodes.kill(6)
  nodes.start(6)
  nodes.pass(70_000)
  const waits = [...model.stores.keys()].map((n) => {
    const { instances, situation } = nodes.controller(n).snapshot()
    const all = explain(instances, situation).flatMap((range) => range.balancers)
    return Math.min(...all.flatMap(({ rule, waitMs }) => (rule === 'benefit' ? waitMs! : [])))
  })
  expect(waits[0]).toBeLessThan(445_000)
  for (const waitMs of waits) expect(Math.abs(waitMs - waits[0]!)).toBeLessThan(1_000)
})
