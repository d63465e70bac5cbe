import { expect, test } from '@jest/globals'
import { customFactory, initialRules } from '@base-kv/runtime/internal'
import { BalancerHarness, ModelCluster } from '@base-kv/test-kit'
import { leadersAtHome } from '../../../../examples/leaders-at-home/leaders-at-home.ts'

const factory = customFactory('npm:base-kv/examples/leaders-at-home#leadersAtHome', leadersAtHome)

function cluster(): { model: ModelCluster; looking: BalancerHarness<unknown> } {
  const model = new ModelCluster(3)
  model.addRanges(3, (i) => [0, 1, 2].map((n) => ((i + n) % 3) + 1))
  model.stores.get(2)!.home = true
  return { model, looking: new BalancerHarness(factory.make(), initialRules(factory.specs)) }
}

test('all leaders move to home stores, and stay there', () => {
  const { model, looking } = cluster()
  expect(looking.settle(model)).toBe(2)
  expect(model.ranges.map(({ leader }) => leader)).toEqual([2, 2, 2])
})

test('not to a store that lags or is leaving', () => {
  const { model, looking } = cluster()
  model.behind.add('1/2')
  expect(looking.look(model).moves).toHaveLength(1)
  model.stores.get(2)!.leaving = 'pauses'
  expect(looking.look(model).moves).toEqual([])
})
