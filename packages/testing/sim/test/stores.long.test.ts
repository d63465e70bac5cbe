import { expect, test } from '@jest/globals'
import { ownProcess as sim } from '../src/own-process.ts'

test('a seed always gives the same trace of stores', async () => {
  const [first, second, other] = await Promise.all(
    ['5', '5', '7'].map((seed) => sim('--stores', '--seeds', '1', '--from', seed, '--trace')),
  )
  expect(first?.out.trim().split('\n').at(-1)).toMatch(/^hash [0-9a-f]{16}, \d+ events$/)
  expect(first?.out.length).toBeGreaterThan(50_000)
  expect(second?.out).toBe(first?.out)
  expect(other?.out).not.toBe(first?.out)
}, 120_000)

test('store seeds 1 to 20 violate no invariant', async () => {
  const { out } = await sim('--stores', '--seeds', '20', '--json')
  const sums = JSON.parse(out) as { readonly operations: number; readonly violations: readonly object[] }
  expect(sums.violations).toEqual([])
  expect(sums.operations).toBeGreaterThan(2_000)
  console.info(out)
}, 300_000)

test('the replica check reports no false divergence under any fault', async () => {
  const { out } = await sim('--stores', '--seeds', '4', '--from', '1000001', '--json')
  const sums = JSON.parse(out) as {
    readonly coverage: { replicasCompared: number }
    readonly violations: readonly object[]
  }
  expect(sums.violations).toEqual([])
  expect(sums.coverage.replicasCompared).toBeGreaterThan(0)
}, 120_000)

test.each([
  ['a merge that was given up is told to a right range that other stores lead', '1157'],
  ['an empty replica on a store that holds nothing else hears that it is no member', '1275'],
  ['a range that split again right after a merge keeps the followers that have done neither yet', '40009'],
  ['a learner that is all that is left of its range is recovered', '50411'],
  ['an empty replica of a merged range hears that the range is no more', '9118'],
  ['a new member whose store dies does not hold up the range for long', '243'],
  ['a replica of a merged range goes also when its own store leads who has the keys now', '9355'],
])(
  '%s (seed %s)',
  async (_, seed) => {
    const { out } = await sim('--stores', '--seeds', '1', '--from', seed, '--json')
    expect((JSON.parse(out) as { readonly violations: readonly object[] }).violations).toEqual([])
  },
  60_000,
)
