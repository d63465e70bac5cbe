/** An operator's change ends the cool-downs and back-offs that began before it, and no other wait. */
import { describe, expect, test } from '@jest/globals'
import { leaderCounts, ModelCluster } from '@base-kv/test-kit'
import { className, MINUTE_MS, ModelBench } from './model-bench.ts'

const REPLICAS = className('ReplicaCnt')
const LEADERS = className('RangeLeader')
/** Gossip, an evaluation and the command; far below any cool-down. */
const AT_ONCE_MS = 4_000

function oneRange(stores: number, rules: Record<string, number>, options: { seed?: number; copyMs?: number } = {}) {
  const model = new ModelCluster(stores)
  model.addRanges(1, () => [1, 2, 3])
  const bench = new ModelBench(model, { builtIn: { 'replica-count': rules }, ...options })
  return { model, bench, range: model.range(1) }
}

describe.each([1, 2, 3, 4])('seed %i', (seed) => {
  test('learnersPerRange: 0 removes learners that have just been added', () => {
    const { bench, range } = oneRange(5, { learnersPerRange: -1 }, { seed })
    bench.until(() => bench.done.length === 1)
    bench.pass(6_000)
    bench.override({ [REPLICAS]: { rules: { learnersPerRange: 0 } } })
    expect(bench.until(() => range.learners.length === 0)).toBeLessThan(AT_ONCE_MS)
  })

  test.each([0, 300, 500, 700, 1_000])('so it does %i ms after another change', (gapMs) => {
    const { bench, range } = oneRange(3, { learnersPerRange: -1 }, { seed })
    bench.pass(5_000)
    bench.override({ [REPLICAS]: { rules: { votersPerRange: 1 } } })
    bench.pass(gapMs)
    bench.override({ [REPLICAS]: { rules: { votersPerRange: 1, learnersPerRange: 0 } } })
    expect(bench.until(() => range.voters.length + range.learners.length === 1)).toBeLessThan(AT_ONCE_MS)
  })

  test('enabling range-leader moves leaders that have just changed', () => {
    const model = new ModelCluster(3)
    model.addRanges(3, (i) => [0, 1, 2].map((n) => ((i + n) % 3) + 1))
    const bench = new ModelBench(model, { seed, builtIn: {} })
    bench.pass(MINUTE_MS)
    for (const leader of [2, 1]) {
      for (const range of model.ranges) bench.nodes.changed(Object.assign(range, { leader, term: range.term + 1 }))
      bench.pass(2_000)
    }
    bench.override({ [LEADERS]: { disable: false } })
    expect(bench.until(() => leaderCounts(model).join() === '1,1,1')).toBeLessThan(AT_ONCE_MS)
  })
})

test('a back-off ends', () => {
  const { bench, range } = oneRange(5, { votersPerRange: 5 })
  range.isStuck = true
  bench.pass(70_000)
  range.isStuck = false
  bench.override({ [REPLICAS]: { rules: { votersPerRange: 1 } } })
  expect(bench.until(() => range.voters.length === 1)).toBeLessThan(AT_ONCE_MS)
})

test('overrides that change nothing end no back-off', () => {
  const { bench, range } = oneRange(5, { votersPerRange: 5 })
  range.isStuck = true
  bench.pass(70_000)
  range.isStuck = false
  bench.override({ [REPLICAS]: { rules: { votersPerRange: 5 } } })
  expect(bench.pass(20_000)).toBe(0)
})

test('a cool-down that begins after the change is kept, and every node knows', () => {
  const { bench, range } = oneRange(5, {})
  bench.pass(5_000)
  bench.override({ [REPLICAS]: { rules: { copysets: 0 } } })
  bench.pass(5_000)
  bench.nodes.changed(Object.assign(range, { learners: [4], ver: range.ver + 1 }))
  expect(bench.pass(25_000)).toBe(0)
  for (const n of [1, 2, 3, 4, 5])
    expect(
      bench.nodes
        .controller(n)
        .plan()
        .filter(({ command }) => command),
    ).toEqual([])
  expect(bench.pass(10_000)).toBe(1)
})

test('a replica that is fetching the data is not planned away', () => {
  const model = new ModelCluster(4)
  model.addRanges(4, () => [1, 2, 3])
  const bench = new ModelBench(model, { builtIn: { 'replica-count': {} }, copyMs: 10_000_000 })
  bench.pass(5_000)
  expect(model.ranges.some(({ learners }) => learners.length > 0)).toBe(true)
  bench.override({ [REPLICAS]: { rules: { copysets: 0 } } })
  bench.pass(8_000)
  for (const n of [1, 2]) {
    expect(
      bench.nodes
        .controller(n)
        .plan()
        .filter(({ command }) => command?.kind === 'changeReplicas'),
    ).toEqual([])
  }
})

test('a dead voter is still given replaceDeadAfterMs', () => {
  const { bench } = oneRange(4, {})
  bench.pass(5_000)
  bench.nodes.kill(3)
  bench.pass(10_000)
  bench.override({ [REPLICAS]: { rules: { copysets: 0 } } })
  expect(bench.pass(40_000)).toBe(0)
  bench.override({ [REPLICAS]: { rules: { replaceDeadAfterMs: 1_000 } } })
  expect(bench.pass(AT_ONCE_MS)).toBe(1)
})
