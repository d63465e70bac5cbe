import { describe, expect, test } from '@jest/globals'
import { noLoad } from '@base-kv/landscape'
import { initialRules } from '@base-kv/runtime/internal'
import { BalancerHarness, ModelCluster } from '@base-kv/test-kit'
import { rangeSplit, rangeSplitRules } from '../src/index.ts'

const hot = (changed: { ioDensity?: number; ioLatencyNanos?: number; keys?: number; at?: string | null } = {}) => ({
  type: 'kv_io_mutation' as const,
  load: {
    ioDensity: changed.ioDensity ?? 400,
    ioLatencyNanos: changed.ioLatencyNanos ?? 100,
    avgLatencyNanos: 40_000,
    reads: 0,
    writes: 100_000,
    bytes: 1_000_000,
    keys: changed.keys ?? 100,
  },
  splitKey: changed.at === null ? null : new TextEncoder().encode(changed.at ?? '000001x'),
})

function split(change: (model: ModelCluster) => unknown, rules: Record<string, number> = {}): unknown[] {
  const model = new ModelCluster(3)
  model.addRanges(3, () => [1, 2, 3])
  model.range(2).hints = [hot()]
  change(model)
  const evaluator = new BalancerHarness(rangeSplit, { ...initialRules(rangeSplitRules(16)), ...rules })
  return evaluator.look(model).moves.map(({ command }) => command)
}

describe('range split balancer', () => {
  test('a hot range is split at the median of its load', () => {
    const [command] = split(() => {})
    expect(command).toMatchObject({ kind: 'split', range: '1_2', key: new TextEncoder().encode('000001x') })
  })

  const reasons: Record<string, (model: ModelCluster) => unknown> = {
    'density at the limit': (model) => (model.range(2).hints = [hot({ ioDensity: 100 })]),
    'a slow disk': (model) => (model.range(2).hints = [hot({ ioLatencyNanos: 30_000 })]),
    'a busy processor': (model) => ((model.stores.get(1) as { cpu: number }).cpu = 0.8),
    'no key to cut at': (model) => (model.range(2).hints = [hot({ at: null })]),
    'a key at the start': (model) => (model.range(2).hints = [hot({ at: '000001' })]),
    'a key at the end': (model) => (model.range(2).hints = [hot({ at: '000002' })]),
    'one hot key': (model) => (model.range(2).hints = [hot({ keys: 1 })]),
    'a dead member': (model) => model.kill(3),
    'no hint': (model) => (model.range(2).hints = []),
  }
  test.each(Object.keys(reasons))('not with %s', (reason) => {
    expect(split((model) => reasons[reason]?.(model))).toEqual([])
  })

  test('a high-fan-out filter gets its own range, even with few writes', () => {
    const crowd = (at: string | null) => (model: ModelCluster) => {
      const splitKey = at === null ? null : new TextEncoder().encode(at)
      model.range(2).hints = [{ type: 'fanout_split_hinter', load: { ...noLoad, keys: 1 }, splitKey }]
    }
    expect(split(crowd('000001f'))).toMatchObject([{ range: '1_2', key: new TextEncoder().encode('000001f') }])
    // The filter already has its own range.
    expect(split(crowd(null))).toEqual([])
  })

  test('not if the store is at its range limit', () => {
    expect(split(() => {}, { maxRangesPerStore: 3 })).toEqual([])
  })

  test('a large range is split only if a size limit is set', () => {
    const large = (model: ModelCluster) => {
      model.range(2).hints = [hot({ ioDensity: 1 })]
      Object.assign(model.range(2), { size: 2_000_000, middleKey: '000001x' })
    }
    expect(split(large)).toEqual([])
    expect(split(large, { maxSizePerRange: 1_000_000 })).toHaveLength(1)
  })

  test("planned splits count towards the leader's range limit", () => {
    const all = (model: ModelCluster) => {
      for (const [i, range] of model.ranges.entries()) range.hints = [hot({ at: `00000${i}x` })]
    }
    expect(split(all)).toHaveLength(3)
    expect(split(all, { maxRangesPerStore: 5 })).toHaveLength(2)
  })

  test('a split counts towards the range limit of every store with a replica', () => {
    const model = new ModelCluster(3)
    // Store 3 leads nothing, and follows everywhere.
    model.addRanges(4, (i) => (i < 2 ? [1, 3] : [2, 3]))
    for (const [i, range] of model.ranges.entries()) range.hints = [hot({ at: `00000${i}x` })]
    const evaluator = new BalancerHarness(rangeSplit, { ...initialRules(rangeSplitRules(16)), maxRangesPerStore: 6 })
    evaluator.settle(model)
    expect(model.ranges).toHaveLength(6)
  })

  test('a single-core machine splits too', () => {
    const model = new ModelCluster(1)
    model.addRanges(1, () => [1])
    model.range(1).hints = [hot()]
    expect(new BalancerHarness(rangeSplit, initialRules(rangeSplitRules(16))).look(model).moves).toHaveLength(1)
  })
})
