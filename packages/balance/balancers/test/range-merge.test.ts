import { describe, expect, test } from '@jest/globals'
import type { SplitHint } from '@base-kv/landscape'
import { initialRules } from '@base-kv/runtime/internal'
import { BalancerHarness, ModelCluster } from '@base-kv/test-kit'
import { rangeMerge, rangeMergeRules } from '../src/index.ts'

const load: SplitHint = {
  type: 'kv_io_mutation',
  load: { ioDensity: 1, ioLatencyNanos: 1, avgLatencyNanos: 1, reads: 0, writes: 1, bytes: 1, keys: 1, rate: 11 },
  splitKey: null,
}

/** The merges planned during `minutes`, with one evaluation a minute. `each` runs before every evaluation. */
function mergedAfter(
  minutes: number,
  each: (model: ModelCluster) => void = () => {},
  rules: Record<string, number> = {},
): string[] {
  const model = new ModelCluster(3)
  model.addRanges(4, () => [1, 2, 3])
  const evaluator = new BalancerHarness(rangeMerge, { ...initialRules(rangeMergeRules), ...rules })
  const merged: string[] = []
  for (let minute = 0; minute <= minutes; minute++) {
    each(model)
    for (const { command } of evaluator.look(model).moves) {
      if (command.kind === 'merge') merged.push(`${command.range}+${command.right.range}`)
    }
    model.nowMs += 60_000
  }
  return merged
}

describe('range merge balancer', () => {
  test('small neighbours that have been cold for ten minutes are merged in pairs', () => {
    expect(mergedAfter(9)).toEqual([])
    expect(mergedAfter(10)).toEqual(['1_1+1_2', '1_3+1_4'])
  })

  test('even occasional load prevents a merge', () => {
    let minute = 0
    const merged = mergedAfter(30, (model) => {
      model.range(2).hints = minute++ % 7 === 0 ? [load] : []
    })
    expect(merged).not.toContain('1_1+1_2')
    expect(merged).toContain('1_3+1_4')
  })

  test('without a wait, a range with current load is still not merged', () => {
    expect(mergedAfter(0, (model) => (model.range(2).hints = [load]), { coldForMs: 0 })).toEqual(['1_3+1_4'])
  })

  test('large and unmeasured ranges are not merged', () => {
    const merged = mergedAfter(12, (model) => (model.range(1).size = 20_000_000))
    expect(merged).not.toContain('1_1+1_2')
    expect(merged).toContain('1_2+1_3')
  })

  test('nothing is merged while a member is down', () => {
    expect(mergedAfter(12, (model) => void model.stores.delete(3))).toEqual([])
  })
})
