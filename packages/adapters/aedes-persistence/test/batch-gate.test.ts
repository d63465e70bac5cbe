/** Clients that publish at about the same time share Raft entries. All times are simulated. */
import { setTimeout as sleep } from 'node:timers/promises'
import { expect } from '@jest/globals'
import { InboxCommand } from '@base-kv/broker-state/internal'
import { test } from '@base-kv/sim/stores'
import { BatchGate } from '../../../services/mqtt-engine/src/batch-gate.ts'
import { publish, startServices } from './brokers.ts'

test('publishers that each wait for their acknowledgement store their messages together', async () => {
  const one = await (await startServices()).broker()
  const sub = await (await one.connect('sub')).subscribe('a/b', 1)
  const pubs = await Promise.all(Array.from({ length: 40 }, (_, at) => one.connect(`pub${at}`)))
  const insertTimes = new Set<number>()
  one.faults.around = (call, run) => {
    if (call.kind === InboxCommand.insert) insertTimes.add(performance.now())
    return sleep(10).then(run)
  }
  const publishAll = async (pub: (typeof pubs)[number], at: number) => {
    await sleep(at)
    for (let count = 1; count <= 10; count++) {
      pub.send(publish(`${at} ${count}`))
      await pub.expect('puback', count)
    }
  }
  await Promise.all(pubs.map(publishAll))
  expect(await sub.expect('publish', 400)).toHaveLength(400)
  expect(insertTimes.size).toBeLessThan(80)
})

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
