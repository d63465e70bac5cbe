import { expect, test } from '@jest/globals'
import { ownProcess as sim } from '../src/own-process.ts'
import { delegatedCopySituations } from '../src/stores/coverage.ts'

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

test('snapshots from followers and learners violate no invariant, whatever happens meanwhile', async () => {
  const met = new Set<string>()
  const missing = () => delegatedCopySituations.filter((name) => !met.has(name))
  // Every eighth seed from 130 on has slow snapshots. A merge falls into few of them.
  for (let seed = 130; seed < 1_700 && missing().length > 0; seed += 8) {
    const { out } = await sim('--stores', '--seeds', '1', '--from', String(seed), '--json')
    const sums = JSON.parse(out) as {
      readonly coverage: Record<string, number>
      readonly violations: readonly object[]
    }
    expect(sums.violations).toEqual([])
    for (const [name, count] of Object.entries(sums.coverage)) if (count > 0) met.add(name)
  }
  expect(missing()).toEqual([])
}, 900_000)

test('the replica check reports no false divergence under any fault', async () => {
  const { out } = await sim('--stores', '--seeds', '4', '--from', '1000001', '--json')
  const sums = JSON.parse(out) as {
    readonly coverage: { replicasCompared: number }
    readonly violations: readonly object[]
  }
  expect(sums.violations).toEqual([])
  expect(sums.coverage.replicasCompared).toBeGreaterThan(0)
}, 120_000)
