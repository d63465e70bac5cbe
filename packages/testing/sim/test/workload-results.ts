import assert from 'node:assert/strict'
import type { WorkloadResult } from '../src/balance/workload-command.ts'
import { ownProcess } from '../src/own-process.ts'

/** Runs workloads in their own process, because Jest's sandbox slows the balancers down severalfold. */
export async function workloadResults(names: readonly string[], seeds = 1): Promise<WorkloadResult[]> {
  const { out, err } = await ownProcess('--workloads', '--json', '--seeds', String(seeds), ...names)
  const lines = out.split('\n').filter((line) => line !== '')
  assert.equal(lines.length, names.length * seeds, err)
  return lines.map((line) => JSON.parse(line) as WorkloadResult)
}
