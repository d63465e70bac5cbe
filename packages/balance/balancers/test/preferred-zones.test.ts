import { describe, expect, test } from '@jest/globals'
import type { View } from '@base-kv/runtime/internal'
import { BalancerHarness, leaderCounts, ModelCluster, modelStore } from '@base-kv/test-kit'
import { rangeLeader } from '../src/index.ts'
import { balancer, modelReads } from './default-balancers.ts'
import { className, MINUTE_MS, ModelBench } from './model-bench.ts'

/** Store n is in the n-th zone given. Unless `members` says otherwise, every store has a voter of every range. */
function cluster(zones: readonly string[], ranges: number, members?: (i: number) => number[]): ModelCluster {
  const model = new ModelCluster(0)
  for (const [at, zone] of zones.entries()) model.addStore(at + 1, zone)
  model.addRanges(ranges, members ?? ((i) => zones.map((_, n) => ((i + n) % zones.length) + 1)))
  return model
}

const preferring = (preferredZones: readonly string[], view: Partial<View> = {}) =>
  new BalancerHarness(rangeLeader, {}, { preferredZones, explain: true, ...view })

function findingsOf(model: ModelCluster, harness: ReturnType<typeof preferring>) {
  harness.settle(model)
  return [...(harness.look(model).findings?.values() ?? [])]
}

describe('leaders', () => {
  test('are spread within the first zone, each in one transfer', () => {
    const model = cluster(['east', 'east', 'west', 'west', 'far'], 10)
    expect(preferring(['east', 'west']).settle(model)).toBe(6)
    expect(leaderCounts(model)).toEqual([5, 5, 0, 0, 0])
  })

  test('go to the next zone while the first has no fit voter, and then to all other zones alike', () => {
    const model = cluster(['east', 'west', 'west', 'far', 'other'], 10)
    const harness = preferring(['east', 'west'])
    harness.settle(model)
    model.stores.get(1)!.leaving = 'pauses'
    expect(harness.settle(model)).toBe(10)
    expect(leaderCounts(model)).toEqual([0, 5, 5, 0, 0])
    for (const n of [2, 3]) model.stores.get(n)!.lowSpace = true
    harness.settle(model)
    expect(leaderCounts(model)).toEqual([0, 0, 0, 5, 5])
    model.stores.get(1)!.leaving = 'no'
    harness.settle(model)
    expect(leaderCounts(model)).toEqual([10, 0, 0, 0, 0])
  })

  test('are placed range by range if the voter in the first zone lags or is missing', () => {
    const model = cluster(['east', 'west', 'far', 'other'], 3, (i) => (i === 0 ? [3, 4, 2] : [3, 1, 2]))
    model.behind.add('2/1')
    const reasons = findingsOf(model, preferring(['east', 'west'])).map(({ reason }) => reason)
    expect(model.ranges.map(({ leader }) => leader)).toEqual([2, 2, 1])
    expect(reasons).toEqual([
      'n2 is in the preferred zone west; it is the only live voter of the range there; the range has no live voter in zone east',
      'n2 is in the preferred zone west; it is the only live voter of the range there; n1 is not keeping up with the leader',
      'n1 is in the preferred zone east; it is the only live voter of the range there',
    ])
  })

  test('follow a pin out of the preferred zone', () => {
    const model = cluster(['east', 'west', 'far'], 3)
    const pinned = model.describe(1).ranges[0]!.id
    const leaders = new Map([[pinned, { store: modelStore(3), leftMs: Infinity }]])
    preferring(['east'], { pins: { leaders, splits: new Map() } }).settle(model)
    expect(model.ranges.map(({ leader }) => leader)).toEqual([3, 1, 1])
  })

  test('move for load only within the zone, whose share is not counted as an excess', () => {
    const model = cluster(['east', 'east', 'west'], 4, (i) => (i < 2 ? [1, 2, 3] : [2, 1, 3]))
    for (const range of model.ranges) range.hints = [modelReads(range.id <= 2 ? 20_000 : 100)]
    const findings = findingsOf(model, preferring(['east']))
    expect(leaderCounts(model)).toEqual([2, 2, 0])
    expect([model.range(1).leader, model.range(2).leader].sort((a, b) => a - b)).toEqual([1, 2])
    expect(findings.map(({ status }) => status)).toEqual(['ok', 'ok', 'ok', 'ok'])
  })
})

test.each([
  [['eats'], 'blocked', [1, 1, 1]],
  [['eats', 'west'], 'blocked', [0, 3, 0]],
  [['west', 'eats'], 'ok', [0, 3, 0]],
])('the explanation names the misspelt zone of %j, and the zones that exist', (zones, status, counts) => {
  const model = cluster(['east', 'west', 'far'], 3)
  expect(findingsOf(model, preferring(zones))[0]).toMatchObject({
    status,
    rule: 'preferredZones',
    reason: expect.stringContaining(
      'no live node is in the preferred zone eats (the live nodes are in east, far, west)',
    ),
  })
  expect(leaderCounts(model)).toEqual(counts)
})

test.each([
  [['east', 'west', 'far'], 0],
  [['east', 'east', 'far'], 1],
])('a busy range on nodes in %j is split only if the preferred zone can share its parts', (zones, splits) => {
  const model = cluster(zones, 1)
  model.range(1).hints = [modelReads(20_000, 'm')]
  expect(balancer('range-split', {}, { preferredZones: ['east'] }).look(model).moves).toHaveLength(splits)
})

describe.each([1, 2, 3])('with all balancers and delayed gossip, seed %i', (seed) => {
  const builtIn = { 'replica-count': {}, 'range-leader': { preferredZones: ['east', 'west'] }, 'range-split': {} }

  test('a node that keeps restarting gets its leaders back only once it stays up', () => {
    const model = cluster(['east', 'west', 'far'], 6)
    const bench = new ModelBench(model, { seed, builtIn })
    bench.until(() => leaderCounts(model)[0] === 6)
    const restart = (): void => {
      bench.nodes.kill(1)
      bench.pass(10_000)
      bench.nodes.start(1, 'east')
      bench.pass(45_000)
    }
    restart()
    expect(model.ranges.map(({ leader }) => leader)).toEqual([1, 1, 1, 1, 1, 1])
    for (let left = 4; left > 0; left--) {
      restart()
      expect(model.ranges.map(({ leader }) => leader)).toEqual([2, 2, 2, 2, 2, 2])
    }
    bench.until(() => model.ranges.every(({ leader }) => leader === 1))
    expect(bench.pass(30 * MINUTE_MS)).toBe(0)
  })

  test('busy ranges cause no copies, and come to rest, although some have no voter in the first zone', () => {
    const zones = ['east', 'west', 'far', 'other']
    const model = cluster([...zones, ...zones], 16, (i) => [0, 1, 2].map((n) => ((i + n) % 8) + 1))
    for (const range of model.ranges) range.hints = [modelReads(2_000, '', { splitShare: 0 })]
    const bench = new ModelBench(model, { seed, builtIn })
    bench.pass(5 * MINUTE_MS)
    expect(leaderCounts(model)).toEqual([6, 2, 0, 0, 6, 2, 0, 0])
    expect(bench.done.filter(({ command }) => command.kind !== 'transferLeader')).toEqual([])
    expect(bench.pass(30 * MINUTE_MS)).toBe(0)
  })

  test('an empty list overrides the configured one at once', () => {
    const model = cluster(['east', 'west', 'far'], 6)
    const bench = new ModelBench(model, { seed, builtIn })
    bench.until(() => leaderCounts(model)[0] === 6)
    bench.pass(2_000)
    bench.override({ [className('RangeLeader')]: { rules: { preferredZones: [] } } })
    bench.pass(8_000)
    expect(leaderCounts(model)).toEqual([2, 2, 2])
  })
})
