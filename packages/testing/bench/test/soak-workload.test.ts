import assert from 'node:assert'
import { expect, test } from '@jest/globals'
import type { SnapshotClient } from '@base-kv/client/internal'
import { until } from '@base-kv/test-kit'
import { keysWorkload } from '../src/soak/kv-workloads.ts'
import { finishAll, STALL_MS, type Workload, WorkloadRunner } from '../src/soak/workload.ts'

const start = (workload: Partial<Workload>): WorkloadRunner =>
  new WorkloadRunner({ name: 'load', intervalMs: 1, async step() {}, ...workload }, new AbortController().signal)

test('a step that never returns is a stall', () => {
  const runner = start({ step: () => new Promise(() => {}) })
  expect(runner.failure()).toBeNull()
  expect(runner.failure(performance.now() + STALL_MS + 1)).toContain('load: no progress')
})

test('errors are counted, and a workload finishes only after a successful step', async () => {
  let steps = 0
  const runner = start({ step: () => (++steps < 3 ? Promise.reject(new Error('outage')) : Promise.resolve()) })
  runner.stop()
  await until('the end', () => runner.isFinished)
  expect(runner.failure()).toBeNull()
  expect(runner.takeProgress()).toMatchObject({ steps: 1, errors: 2 })
  expect(runner.takeProgress()).toEqual({ steps: 0, errors: 0, p50Ms: null, p99Ms: null, slowestMs: 0 })
})

test('a concurrent error does not hide a broken guarantee', async () => {
  const lose = async (): Promise<void> => assert.fail('lost')
  const runner = start({ step: () => finishAll([Promise.reject(new Error('outage')), lose()]) })
  await until('a failure', () => runner.failure() !== null)
  expect(runner.failure()).toBe('load: lost')
})

test.each([
  ['missing', undefined],
  ['stale', { revision: 1, value: Buffer.from('old') }],
])('the final check finds a %s key', async (_, entry) => {
  const client = { txn: async () => ({ revision: 2 }), getEntry: async () => entry }
  const runner = start(keysWorkload(client as unknown as SnapshotClient))
  runner.stop()
  await until('a failure', () => runner.failure() !== null)
  expect(runner.failure()).toBe('keys: an acknowledged write of a/key/0 was lost')
})
