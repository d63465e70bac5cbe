import { expect, test } from '@jest/globals'
import { workloadResults } from './workload-results.ts'

test('balancers meet the targets under bursts and hot spots', async () => {
  const results = await workloadResults('bursts', 'zipfian', 'scans', 'mixed-releases')
  expect(results.flatMap(({ name, missed }) => missed.map((target) => `${name}: ${target}`))).toEqual([])
  const [bursts, ...skewed] = results
  expect(bursts?.on).toMatchObject({ transfers: 0, splits: 0, copies: 0 })
  for (const { on, off } of skewed) expect(on.busiest).toBeLessThan(0.75 * off.busiest)
}, 300_000)
