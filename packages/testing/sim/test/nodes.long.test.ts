import { expect, test } from '@jest/globals'
import { ownProcess as sim } from '../src/own-process.ts'
import { force, search } from './node-search.ts'

test('complete nodes keep every invariant under faults, and a seed always gives the same trace', async () => {
  const [first, second] = await Promise.all([0, 1].map(() => sim('--nodes', '--from', '5', '--trace')))
  expect(first?.out.trim().split('\n').at(-1)).toMatch(/^hash [0-9a-f]{16}, \d+ events$/)
  expect(first?.out.length).toBeGreaterThan(10_000)
  expect(second?.out).toBe(first?.out)
}, 600_000)

if (process.env.TEST_TIER === 'ci') {
  test('a short search of complete nodes finds no violation', async () => {
    await search({ from: 11_581, seeds: 40 })
  }, 900_000)
} else {
  test('a search of complete nodes meets every fault and episode, and finds no violation', async () => {
    const missing = await search({ from: 11_581, seeds: 150 })
    expect(await force(missing, { from: 11_581, seeds: 40 })).toEqual([])
  }, 900_000)
}

test('complete nodes heal themselves after minutes of faults', async () => {
  const { out } = await sim('--nodes', '--seeds', '1', '--from', '1500', '--json')
  const sums = JSON.parse(out) as {
    readonly simulatedMs: number
    readonly operations: number
    readonly violations: readonly object[]
  }
  expect(sums.violations).toEqual([])
  expect(sums.simulatedMs).toBeGreaterThan(120_000)
  expect(sums.operations).toBeGreaterThan(1_000)
}, 600_000)

// The seed modulo 3 selects the service, so each service runs once.
test.each(['4', '5', '6'])(
  'the MQTT stores match their models under splits, merges and elections, seed %s',
  async (seed) => {
    const { out } = await sim('--brokers', '--seeds', '1', '--from', seed, '--json')
    const sums = JSON.parse(out) as {
      readonly operations: number
      readonly violations: readonly object[]
      readonly coverage: Readonly<Record<string, number>>
    }
    expect(sums.violations).toEqual([])
    expect(sums.operations).toBeGreaterThan(400)
    for (const event of ['split', 'merge', 'election']) expect(sums.coverage[event]).toBeGreaterThan(2)
  },
  600_000,
)
