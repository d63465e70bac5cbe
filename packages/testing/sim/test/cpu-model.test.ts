/** The balancers' model must stay near real nodes. The README of this package says how those were measured. */
import { expect, test } from '@jest/globals'
import { ModelCluster } from '@base-kv/test-kit'
import { CAPPED_CORE, serviceOf, WHOLE_CORE } from '../src/balance/cpu-model.ts'
import { demandsOf, servedRange } from '../src/balance/demand.ts'
import { PacedCopies } from '../src/balance/paced-copies.ts'
import { getsAndPuts } from '../src/balance/workloads.ts'

const MIB = 1_048_576
const ONE_RANGE = [[1, 2, 3]]
const TWO_LEADERS = [...ONE_RANGE, [2, 3, 1]]
const THREE_LEADERS = [...TWO_LEADERS, [3, 1, 2]]
const SIX_NODES = [...ONE_RANGE, [4, 5, 6]]

/** @param layout the voters of each range, its leader first */
function rateOf(layout: readonly number[][], inFlight: number, { streams = getsAndPuts(), called = 0 } = {}): number {
  const ranges = layout.map((voters, at) =>
    servedRange(demandsOf(streams, at / layout.length, (at + 1) / layout.length), voters[0]!, voters),
  )
  const nodes = [1, 2, 3, 4, 5, 6]
  return serviceOf(ranges, { nodes, called: nodes.slice(0, called), size: CAPPED_CORE, inFlight }).keysPerSecond
}

test.each([
  ['six nodes to three, with 64 in flight', rateOf(SIX_NODES, 64) / rateOf(ONE_RANGE, 64), 0.9],
  ['six nodes to three', rateOf(SIX_NODES, 512) / rateOf(ONE_RANGE, 512), 1.43],
  ['six nodes with twice the clients to three', rateOf(SIX_NODES, 1_024) / rateOf(ONE_RANGE, 512), 1.77],
  ['two ranges to one', rateOf(TWO_LEADERS, 512) / rateOf(ONE_RANGE, 512), 0.99],
  ['three ranges to one', rateOf(THREE_LEADERS, 512) / rateOf(ONE_RANGE, 512), 0.84],
  ['256 in flight to 512', rateOf(ONE_RANGE, 256) / rateOf(ONE_RANGE, 512), 0.76],
  ['64 in flight to 512', rateOf(ONE_RANGE, 64) / rateOf(ONE_RANGE, 512), 0.41],
])('the ratio of %s is within 15%% of that of real nodes', (_name, modelled, real) => {
  expect(Math.abs(modelled / real - 1)).toBeLessThan(0.15)
})

const gets = { streams: getsAndPuts().slice(0, 1) }
const plainGets = { ...gets, called: 3 }

test.each([
  [
    'gets in three ranges to one, with 16 in flight',
    rateOf(THREE_LEADERS, 16, gets) / rateOf(ONE_RANGE, 16, gets),
    0.63,
  ],
  ['the same with 64', rateOf(THREE_LEADERS, 64, gets) / rateOf(ONE_RANGE, 64, gets), 1],
  ['the same with 512', rateOf(THREE_LEADERS, 512, gets) / rateOf(ONE_RANGE, 512, gets), 2],
  ['the same with 64 plain calls', rateOf(THREE_LEADERS, 64, plainGets) / rateOf(ONE_RANGE, 64, plainGets), 0.86],
  ['the same with 192', rateOf(THREE_LEADERS, 192, plainGets) / rateOf(ONE_RANGE, 192, plainGets), 0.95],
  [
    'plain gets and puts to six nodes and to three, in one range',
    rateOf(ONE_RANGE, 192, { called: 6 }) / rateOf(ONE_RANGE, 192, { called: 3 }),
    1.19,
  ],
])('the ratio of %s is within a quarter of that of real nodes', (_name, modelled, real) => {
  expect(Math.abs(modelled / real - 1)).toBeLessThan(0.25)
})

/** @returns the second in which each of the stores 4 to 6 has its copy of 640 MiB, which rounding can delay by one */
function copyTimes(usageOf: (n: number) => number, isLive = (_n: number) => true): number[] {
  const model = new ModelCluster(6)
  model.addRanges(1, () => [1, 2, 3])
  const range = Object.assign(model.range(1), { size: 640 * MIB, target: { voters: [4, 5, 6], learners: [], term: 1 } })
  const copies = new PacedCopies(WHOLE_CORE, { isLive, usageOf, writesOf: () => ({ keysPerSecond: 0, work: 0 }) })
  const times: number[] = []
  let second = 0
  copies.start(range, [4, 5, 6], () => times.push(second))
  while (copies.count > 0 && ++second < 1_000) copies.pass(1)
  return times
}

test('busy nodes copy at the default rate, and the first new replica sends two copies at once', () => {
  expect(copyTimes(() => 0.5).map((seconds) => 5 * Math.floor(seconds / 5))).toEqual([20, 60, 60])
})

test('an idle follower sends the first copy, and a repair has a higher rate', () => {
  expect(copyTimes((n) => (n === 3 || n === 4 ? 0 : 0.5))[0]).toBeLessThan(15)
  const isLive = (n: number): boolean => n !== 3
  expect(copyTimes(() => 0.5, isLive)[0]).toBeLessThanOrEqual(21)
})
