/** All times are simulated. */
import { setTimeout as sleep } from 'node:timers/promises'
import { expect } from '@jest/globals'
import { test } from '@base-kv/sim/stores'
import { BatchGate } from '../src/publishing/batch-gate.ts'

async function delayAfter(durationsMs: number[]): Promise<number> {
  const gate = new BatchGate()
  for (const ms of durationsMs) void gate.run(() => sleep(ms))
  await sleep(1)
  const startMs = performance.now()
  await gate.run(async () => {})
  return Math.round((performance.now() - startMs) / 10) * 10
}

test.each<[string, number[], number]>([
  ['no group', [], 0],
  ['a small group', [30, 30, 30], 0],
  ['a group', [30, 30, 30, 30], 30],
  ['a group with a stalled client', [10, 10, 10, 5_000], 10],
  ['a stalled group', [5_000, 5_000, 5_000, 5_000], 50],
])('the delay after %s', async (_name, durationsMs, expectedMs) => {
  expect(await delayAfter(durationsMs)).toBe(expectedMs)
})

test('a failure reaches only its own client', async () => {
  const gate = new BatchGate()
  const results = await Promise.allSettled([
    gate.run(() => Promise.reject(new Error('failed'))),
    gate.run(async () => {}),
  ])
  expect(results.map(({ status }) => status)).toEqual(['rejected', 'fulfilled'])
})
