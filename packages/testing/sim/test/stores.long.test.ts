import { expect, test } from '@jest/globals'
import { ownProcess as sim } from '../src/own-process.ts'
import { Prng } from '../src/prng.ts'
import { delegatedCopySituations, valueFileSituations } from '../src/stores/coverage.ts'
import { drawPlan } from '../src/stores/plan.ts'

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

/**
 * Runs the seeds until each situation has occurred, and fails on a violation.
 * @returns the situations that are still missing
 */
async function search(situations: readonly string[], seeds: readonly number[]): Promise<string[]> {
  const met = new Set<string>()
  const missing = () => situations.filter((name) => !met.has(name))
  for (const seed of seeds) {
    if (missing().length === 0) break
    const { out } = await sim('--stores', '--seeds', '1', '--from', String(seed), '--json')
    const sums = JSON.parse(out) as {
      readonly coverage: Record<string, number>
      readonly violations: readonly object[]
    }
    expect(sums.violations).toEqual([])
    for (const [name, count] of Object.entries(sums.coverage)) if (count > 0) met.add(name)
  }
  return missing()
}

const SEEDS = Array.from({ length: 1_700 }, (_, seed) => seed)

test('snapshots from followers and learners violate no invariant, whatever happens meanwhile', async () => {
  // Every eighth seed from 130 on has slow snapshots. A merge falls into few of them.
  const seeds = SEEDS.filter((seed) => seed >= 130 && seed % 8 === 2)
  expect(await search(delegatedCopySituations, seeds)).toEqual([])
}, 900_000)

test('value files violate no invariant while they are shared, rewritten and read by views', async () => {
  const seeds = SEEDS.filter((seed) => drawPlan(seed, new Prng(seed)).valueFiles)
  expect(await search(valueFileSituations, seeds)).toEqual([])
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
