/** How a range's load history is recorded, and how it follows the keys through transfers, splits and merges. */
import { expect, test } from '@jest/globals'
import { loadHistoryOf, type SplitHint } from '@base-kv/landscape'
import { leaderWorkOf, LoadRecorder, rangeUsage, replicaWorkOf } from '@base-kv/runtime/internal'
import { ModelCluster, modelLoad, modelStore, type ModelRange } from '@base-kv/test-kit'

const reads = (rate: number, costPerKey = 1): SplitHint => ({
  ...modelLoad(rate, '', { costPerKey }),
  type: 'kv_io_query',
})

/** Every five seconds, each store records the ranges it leads and sees what the others have published. */
function recording(ranges = 1) {
  const model = new ModelCluster(6)
  model.addRanges(ranges, () => [1, 2, 3])
  const recorders = new Map([...model.stores.keys()].map((n) => [n, new LoadRecorder()]))
  const pass = (seconds: number): void => {
    for (let passed = 0; passed < seconds; passed += 5) {
      model.nowMs += 5_000
      for (const [n, recorder] of recorders) {
        const replicas = model
          .describe(n)
          .ranges.map((range) => ({ ...range, high: range.ver.high, isLeader: range.role === 'Leader' }))
        const statistics = recorder.record(replicas, model.nowMs)
        for (const { id, isLeader } of replicas)
          if (isLeader) model.range(Number(id.slice(2))).statistics = statistics.get(id)
      }
      const landscape = model.landscape()
      for (const recorder of recorders.values()) recorder.observe(landscape, model.nowMs)
    }
  }
  const reshape = (change: object): void => {
    const { id, ver } = model.describe(1).ranges[0]!
    expect(model.carryOut({ store: modelStore(1), range: id, ver, ...change } as never)).toBe(true)
  }
  pass(5)
  return { model, recorders, pass, reshape }
}

const means = ({ statistics }: ModelRange) => loadHistoryOf(statistics ?? {})?.reads
const near = (...values: number[]) => values.map((value) => expect.closeTo(value, -1))

test('each mean approaches the load, weighed by its cost, at its own pace', () => {
  const { model, pass } = recording()
  model.range(1).hints = [reads(500, 2)]
  pass(120)
  expect(means(model.range(1))).toEqual([1_000, 632, 125, 17, 2])
  const usage = [...rangeUsage(model.landscape()).values()][0]!
  expect([usage.reads, leaderWorkOf(usage, 'current'), replicaWorkOf(usage, 1)]).toEqual([500, 1_000, 632 / 3])
})

test('history outlasts quiet windows, then changes rarely, and finally disappears', () => {
  const { model, pass } = recording()
  model.range(1).hints = [reads(1_000)]
  pass(120)
  model.range(1).hints = []
  pass(120)
  expect(means(model.range(1))?.[1]).toBeGreaterThan(200)
  const published = new Set<unknown>()
  for (let seconds = 0; seconds < 86_400; seconds += 60) {
    pass(60)
    published.add(JSON.stringify(model.range(1).statistics))
  }
  expect(published.size).toBeLessThan(25)
  expect(model.range(1).statistics).toBeUndefined()
})

test('a range without load publishes nothing, even after a single write', () => {
  const { model, pass } = recording()
  expect(model.range(1).statistics).toBeUndefined()
  model.range(1).hints = [modelLoad(0.2)]
  pass(5)
  model.range(1).hints = []
  pass(5)
  expect(model.range(1).statistics).toBeUndefined()
})

test.each([
  ['another voter', { leader: 2 }],
  ['a node that has just restarted and received the range', { leader: 4, voters: [4, 5, 6] }],
])('%s continues the history', (_name, change) => {
  const { model, recorders, pass } = recording()
  model.range(1).hints = [reads(1_000)]
  pass(900)
  recorders.set(4, new LoadRecorder())
  pass(5)
  // The new leader has served no reads in its last window.
  Object.assign(model.range(1), change, { hints: [] })
  pass(5)
  model.range(1).hints = [reads(1_000)]
  expect(means(model.range(1))?.slice(0, 3)).toEqual(near(1_000, 1_000, 634))
  pass(10)
  expect(means(model.range(1))?.slice(0, 3)).toEqual(near(1_000, 1_000, 638))
})

test('a history is remembered through an election, however long the landscape was unchanged before', () => {
  const { model, recorders, pass } = recording()
  model.range(1).hints = [reads(1_000)]
  pass(900)
  model.nowMs += 3_600_000
  model.kill(1)
  recorders.delete(1)
  Object.assign(model.range(1), { statistics: undefined, hints: [] })
  recorders.get(2)!.observe(model.landscape(), model.nowMs)
  pass(5)
  expect(means(model.range(1))?.slice(0, 3)).toEqual(near(1_000, 1_000, 632))
})

test('the halves of a split share the history equally, and then by their measured load', () => {
  const { model, pass, reshape } = recording()
  model.range(1).hints = [reads(1_000)]
  pass(900)
  reshape({ kind: 'split', key: Buffer.from('m') })
  model.range(2).leader = 2
  pass(5)
  expect(model.ranges.map((range) => means(range)?.[2])).toEqual([316, 316])
  model.range(1).hints = [reads(900)]
  model.range(2).hints = [reads(100)]
  pass(10)
  expect(model.ranges.map((range) => means(range)?.[2])).toEqual(near(573, 64))
})

test('halves that have inherited their load share the history in that proportion', () => {
  const { model, pass, reshape } = recording()
  model.range(1).hints = [reads(900)]
  pass(900)
  reshape({ kind: 'split', key: Buffer.from('m') })
  model.range(1).hints = [reads(300)]
  model.range(2).hints = [reads(600)]
  pass(5)
  expect(model.ranges.map((range) => means(range)?.[2])).toEqual(near(190, 379))
  pass(10)
  expect(model.ranges.map((range) => means(range)?.[2])).toEqual(near(191, 382))
})

test('a new leader inherits the sustained load until it has measured it, or for 15 seconds', () => {
  const { model, recorders, pass } = recording(2)
  for (const range of model.ranges) Object.assign(range, { leader: 1, hints: [reads(1_000, 2)] })
  pass(60)
  for (const range of model.ranges) Object.assign(range, { leader: 2, hints: [] })
  pass(5)
  const inherited = () => model.describe(2).ranges.map(({ id }) => recorders.get(2)!.inheritedHints(id))
  const load = { rate: 1_000, sustainedRate: 1_000, cost: 10_000, sustainedCostPerKey: 2 }
  const hint = { type: 'kv_io_query', splitKey: null, load }
  expect(inherited()).toMatchObject([[hint], [hint]])
  model.range(1).hints = [reads(900, 2)]
  pass(5)
  expect(inherited()).toMatchObject([[], [hint]])
  pass(10)
  expect(inherited()).toEqual([[], []])
})

test('a merged range has the sum', () => {
  const { model, pass, reshape } = recording(2)
  for (const range of model.ranges) range.hints = [reads(500)]
  pass(900)
  const right = model.describe(1).ranges[1]!
  reshape({ kind: 'merge', right: { range: right.id, ver: right.ver } })
  pass(5)
  expect(means(model.range(1))?.[2]).toBe(632)
})

test('without a history, the current load counts on every scale', () => {
  const model = new ModelCluster(3)
  model.addRanges(1, () => [1, 2, 3])
  model.range(1).hints = [reads(300)]
  expect(leaderWorkOf([...rangeUsage(model.landscape()).values()][0]!, 4)).toBe(300)
})

test('invalid means and costs from another node are ignored', () => {
  const model = new ModelCluster(3)
  model.addRanges(1, () => [1, 2, 3])
  Object.assign(model.range(1), {
    hints: [reads(300, Number.NaN)],
    statistics: { 'reads.15s': -1, 'reads.120s': Infinity },
  })
  const usage = [...rangeUsage(model.landscape()).values()][0]!
  expect((['current', 0, 1] as const).map((measure) => leaderWorkOf(usage, measure))).toEqual([300, 0, 0])
})
