/** Default split and merge rules compare cost, and the default cap counts only ranges that load splits could have made. */
import { describe, expect, test } from '@jest/globals'
import type { RangeId } from '@base-kv/base'
import type { SplitHint, SplitLoad } from '@base-kv/landscape'
import { type View } from '@base-kv/runtime/internal'
import { type BalancerHarness, ModelCluster, modelLoad } from '@base-kv/test-kit'
import { balancer, modelReads } from './default-balancers.ts'

const id = (n: number) => `1_${n}` as RangeId
const splitAt = (key: string) => ({ command: { kind: 'split', key: new TextEncoder().encode(key) } })
const byCost = (key: string, load: Partial<SplitLoad> = {}): SplitHint => ({
  ...modelLoad(0, key, load),
  type: 'cost_split',
})

/** The first range has `hints`, and each of the others `others`. */
function cluster(ranges: number, hints: SplitHint[], others: SplitHint[] = []) {
  const model = new ModelCluster(3)
  model.addRanges(ranges, (i) => [0, 1, 2].map((n) => ((i + n) % 3) + 1))
  for (const range of model.ranges) Object.assign(range, { hints: range.id === 1 ? hints : others })
  return model
}

function first(evaluator: BalancerHarness<unknown>, model: ModelCluster) {
  const { moves, findings } = evaluator.look(model)
  return moves[0] ?? findings?.get(id(1))
}

describe('load splits', () => {
  const set = { maxLoadPerRange: 1_000 }
  const expensive = [modelReads(100, 'm', { costPerKey: 20 }), byCost('c')]
  const cheap = [modelLoad(1_500, 'm', { costPerKey: 0.3 }), byCost('c')]
  const hot = (load: Partial<SplitLoad>) => [modelReads(5_000, 'm'), byCost('c', load)]

  test.each<[string, SplitHint[], Record<string, number>, object]>([
    ['few expensive keys', expensive, {}, splitAt('c')],
    ['few expensive keys with the rule set', expensive, set, { status: 'ok', measured: 100 }],
    ['many cheap keys', cheap, {}, { status: 'ok', measured: 450 }],
    ['many cheap keys with the rule set', cheap, set, { ...splitAt('m'), measured: 1_500 }],
    [
      'a burst of expensive keys',
      [modelLoad(100, 'm', { costPerKey: 50, sustainedCostPerKey: 1 })],
      {},
      { status: 'waiting' },
    ],
    ['a few requests that span the key', hot({ spanShare: 0.4, commandSpanShare: 0.1 }), {}, splitAt('c')],
    [
      'most requests span the key',
      hot({ spanShare: 0.6 }),
      {},
      { status: 'blocked', rule: 'spanShare', measured: 0.6, reason: expect.stringContaining('both halves') },
    ],
    ['the same with the rule set', hot({ spanShare: 0.6 }), set, splitAt('m')],
    ['transactions span the key', hot({ commandSpanShare: 0.4 }), {}, { status: 'blocked', rule: 'commandSpanShare' }],
    [
      'a new leader has seen the keys of the writes, but not yet those of the reads',
      [{ ...modelReads(5_000, '', { keys: 0, splitShare: 0 }), splitKey: null }, modelLoad(200, 'm')],
      {},
      { status: 'waiting', reason: expect.stringContaining('not yet measured') },
    ],
    ['the cost is on one key', hot({ splitShare: 0, keys: 1 }), {}, { status: 'blocked', rule: 'splitShare' }],
  ])('%s', (_name, hints, rules, expected) => {
    expect(first(balancer('range-split', rules), cluster(1, hints))).toMatchObject(expected)
  })

  test("a leader's share is its share of the cost", () => {
    const model = cluster(3, [modelLoad(5_000, '0')], [modelLoad(100, '', { costPerKey: 50 })])
    expect(first(balancer('range-split'), model)).toMatchObject({ status: 'ok', rule: 'leaderLoad' })
  })
})

describe('the range cap', () => {
  const hot = [modelReads(50_000, '0')]
  const atCap = (measured: number, limit: number) => ({ status: 'blocked', rule: 'maxRangesPerStore', measured, limit })
  const pinned = (ranges: number): Partial<View> => ({
    pins: {
      splits: new Map(Array.from({ length: ranges - 1 }, (_, i) => [id(i + 2), { leftMs: 1 }])),
      leaders: new Map(),
    },
  })

  test.each<[string, number, SplitHint[], Record<string, number>, Partial<View>, object]>([
    ['ignores empty ranges', 30, [], {}, {}, splitAt('0')],
    ['ignores cold ranges', 30, [modelLoad(50)], {}, {}, splitAt('0')],
    ['counts ranges with load', 30, [modelLoad(50, '', { costPerKey: 4 })], {}, {}, atCap(30, 16)],
    ['ignores pinned ranges', 100, [modelLoad(200)], {}, pinned(100), splitAt('0')],
    ['bounds the cold ranges that splits leave behind', 64, [], {}, {}, atCap(64, 64)],
    ['counts every range if it is set', 30, [], { maxRangesPerStore: 16 }, pinned(30), atCap(30, 16)],
  ])('%s', (_name, ranges, others, rules, view, expected) => {
    expect(first(balancer('range-split', rules, view), cluster(ranges, hot, others))).toMatchObject(expected)
  })
})

test('a range is cold by its cost, unless maxLoadToMerge is set', () => {
  const merge = (hint: SplitHint, set = {}) =>
    first(balancer('range-merge', { coldForMs: 0, ...set }), cluster(2, [hint]))
  const [expensive, cheap] = [modelLoad(2, '', { costPerKey: 100 }), modelLoad(15, '', { costPerKey: 0.5 })]
  const isMerged = { command: { kind: 'merge' } }
  expect(merge(expensive)).toMatchObject({ rule: 'maxLoadToMerge', measured: 200 })
  expect(merge(cheap)).toMatchObject(isMerged)
  expect(merge(expensive, { maxLoadToMerge: 10 })).toMatchObject(isMerged)
  expect(merge(cheap, { maxLoadToMerge: 10 })).toMatchObject({ rule: 'maxLoadToMerge', measured: 15 })
})
