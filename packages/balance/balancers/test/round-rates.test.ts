import { expect, test } from '@jest/globals'
import { ModelCluster, modelLoad, modelStore } from '@base-kv/test-kit'
import { NodeLoads } from '../src/load/node-loads.ts'
import { RoundRates } from '../src/load/round-rates.ts'

/** Three stores, whose ranges each have another leader and an equal share of the writes. */
function placement(ranges: number, entriesPerSecond: number) {
  const model = new ModelCluster(3)
  model.addRanges(ranges, (i) => [0, 1, 2].map((n) => 1 + ((i + n) % 3)))
  const rate = 10_000 / ranges
  for (const range of model.ranges) range.hints = [modelLoad(rate, '', { ioDensity: rate / entriesPerSecond })]
  const landscape = model.landscape()
  return { landscape, loads: new NodeLoads({ landscape }, 'current') }
}

test.each([
  [300, 37_600, 63_500],
  [100, 10_898, 10_176],
])(
  'the example of round-rates.ts with %i entries per second has a load of %i, and %i after a split',
  (entries, before, after) => {
    const [whole, halves] = [placement(1, entries), placement(2, entries)]
    const leader = modelStore(1)
    const rounds = new RoundRates(whole.landscape, () => whole.loads).of([leader], 'current', 'split')
    expect([whole, halves].map(({ loads }) => Math.round(loads.of(leader, rounds(loads))))).toEqual([before, after])
  },
)
