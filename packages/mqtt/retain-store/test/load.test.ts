/** What retain.store reports as load. */
import { expect } from '@jest/globals'
import { Retained } from '@base-kv/state-client'
import { test } from '@base-kv/sim/stores'
import { defaultTopicLimits } from '@base-kv/topics'
import { costSplitOf, hintsOf } from '../../service-common/test/load-hints.ts'
import { startService } from '../../service-common/test/service-cluster.ts'
import { sweepAll } from '../../service-common/test/sweep.ts'
import { RetainCoprocessor } from '../src/index.ts'

const tenant = 't'

async function start(expiresAfterMs: number) {
  const service = await startService(
    'retain.store',
    (deps) => new RetainCoprocessor({ topics: defaultTopicLimits }, deps),
  )
  const retained = new Retained(service.caller)
  const expiresMs = service.time.nowMs + expiresAfterMs
  const messages = Array.from({ length: 200 }, (_, i) => ({
    topic: `a/${100 + i}`,
    packet: Buffer.from('m'),
    expiresMs,
  }))
  await retained.retain({ tenant, messages })
  return { service, retained }
}

test('finding and removing expired messages is not load', async () => {
  const { service } = await start(1_000)
  service.time.nowMs += 2_000
  expect(await hintsOf(service, () => sweepAll(service))).toEqual([])
  expect(await service.keys()).toEqual([])
})

test('every page of a wildcard match needs both halves of a split, and a match of one topic does not', async () => {
  const { service, retained } = await start(3_600_000)
  const spanShareOf = async (count: number, filterOf: (i: number) => string) => {
    const match = (_: unknown, i: number) => retained.match({ tenant, filter: filterOf(i), limit: 1 })
    return costSplitOf(await hintsOf(service, () => Promise.all(Array.from({ length: count }, match))))?.load.spanShare
  }
  expect(await spanShareOf(2_000, (i) => `a/${100 + (i % 200)}`)).toBe(0)
  expect(await spanShareOf(900, (i) => (i % 4 === 0 ? `a/${100 + (i % 200)}` : 'a/#'))).toBeGreaterThan(0.6)
})
