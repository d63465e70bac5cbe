import { expect, test } from '@jest/globals'
import type { WorkloadResult } from '../src/balance/workload-command.ts'
import { runWorkload, type WorkloadRunOptions } from '../src/balance/workload-run.ts'
import { workloadResults } from './workload-results.ts'

test('balancers meet the targets under bursts and hot spots', async () => {
  const results = await workloadResults(['bursts', 'zipfian', 'scans'])
  expect(results.flatMap(({ name, missed }) => missed.map((target) => `${name}: ${target}`))).toEqual([])
  const [bursts, ...skewed] = results
  expect(bursts?.on).toMatchObject({ transfers: 0, splits: 0, copies: 0 })
  for (const { on, off } of skewed) expect(on.busiest).toBeLessThan(0.75 * off.busiest)
}, 300_000)

test('saturated nodes serve more when nodes join, with few splits and one copy of half the data', async () => {
  const [{ on, off, missed }, burst] = (await workloadResults(['grow-writes', 'one-burst'])) as [
    WorkloadResult,
    WorkloadResult,
  ]
  expect(missed).toEqual([])
  expect(on).toMatchObject({ splits: 1, merges: 0, copies: 3 })
  expect(on.served).toBeGreaterThan(1.4 * off.served)
  expect(on.slowest).toBeGreaterThan(0.8 * off.served)
  expect(burst.on.splits).toBe(0)
}, 300_000)

test.each([0, 2, 8])('nodes that join %i s apart get one copy of half the data', (gapS) => {
  const bytes = 6 * 2 ** 30
  const events = [4, 5, 6].map((node, at) => ({ atS: 60 + gapS * at, start: [node] }))
  const cluster = { name: 'together', about: '', nodes: 3, ranges: 4, events }
  const load = { seconds: 600, phaseS: Infinity, streams: () => [], bytes: () => bytes }
  expect(runWorkload({ ...cluster, ...load }, { seed: 1, balances: true }).copiedBytes / bytes).toBe(1.5)
})

test('ranges that were busy merge within two hours after their keys are deleted', () => {
  // In the second phase, only the last tenth of the keys is left.
  const dataBefore = (phase: number, at: number): number => (phase === 0 ? at : Math.max(0, 10 * at - 9))
  const streams = (phase: number) => [
    { keysPerSecond: 3_000, writeShare: 0.5, costPerKey: 1, shareBefore: (at: number) => dataBefore(phase, at) },
  ]
  const bytes = (phase: number): number => (phase === 0 ? 40 : 4) * 2 ** 30
  const cluster = { name: 'deleted', about: '', nodes: 6, ranges: 18, seconds: 4 * 3_600, phaseS: 2 * 3_600 }
  let empty = 0
  const observe: WorkloadRunOptions['observe'] = (_, { ranges }) =>
    void (empty = ranges.filter(({ size }) => size === 0).length)
  runWorkload({ ...cluster, streams, bytes, dataBefore }, { seed: 1, balances: true, observe })
  // The last one stays while its neighbour is busy.
  expect(empty).toBeLessThanOrEqual(1)
}, 300_000)

test('six nodes stay at two ranges although the split was uneven', async () => {
  for (const { on } of await workloadResults(['grow-uneven'], 3))
    expect(on).toMatchObject({ ranges: 2, splits: 1, merges: 0, copies: 3 })
}, 300_000)

test.each([1, 2, 3])(
  'leaders are evenly spread after three nodes grow to seven (seed %i)',
  (seed) => {
    const nodes = [1, 2, 3, 4, 5, 6, 7]
    const writes = { keysPerSecond: 5_000, writeShare: 0.9, costPerKey: 1.27, shareBefore: (at: number) => at }
    const load = { seconds: 500, phaseS: Infinity, noise: 0.2, streams: () => [writes], bytes: () => 400e6 }
    const cluster = { name: 'seven', about: '', nodes: 3, ranges: 1, events: [{ atS: 60, start: nodes.slice(3) }] }
    let led: number[] = []
    runWorkload(
      { ...cluster, ...load },
      {
        seed,
        balances: true,
        observe: (_, { ranges }) => void (led = nodes.map((n) => ranges.filter(({ leader }) => leader === n).length)),
      },
    )
    expect(led.filter(Boolean).length).toBeGreaterThan(3)
    expect(Math.max(...led) - Math.min(...led)).toBeLessThanOrEqual(1)
  },
  300_000,
)

test('saturated nodes merge large ranges whose boundaries gain nothing, and do not split them again', async () => {
  const [result] = await workloadResults(['oversplit-large'])
  expect(result?.on).toMatchObject({ ranges: 1, splits: 0, copies: 0 })
}, 300_000)
