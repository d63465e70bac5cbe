import { expect, test } from '@jest/globals'
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import type { LargeClusterResult } from '../src/balance/large-cluster.ts'

test('50 stores with 5,000 ranges under noisy load converge with few moves, and then move nothing', async () => {
  // In its own process, because Jest's sandbox slows this code down severalfold.
  const module = new URL('../dist/balance/large-cluster.js', import.meta.url)
  const script = `import(process.argv[1]).then((sim) => console.log(JSON.stringify(sim.measureLargeCluster())))`
  const { stdout } = await promisify(execFile)(process.execPath, ['-e', script, module.href])
  const metrics = JSON.parse(stdout) as LargeClusterResult
  expect(metrics.moves).toBeLessThanOrEqual(1.2 * metrics.necessaryMoves)
  expect(metrics.rangeChangesAfterConvergence).toBe(0)
  expect(metrics.movesAfterConvergence).toBe(0)
  expect(metrics.voterSpread).toBeLessThanOrEqual(3)
  expect(metrics.leaderSpread).toBeLessThanOrEqual(3)
}, 600_000)
