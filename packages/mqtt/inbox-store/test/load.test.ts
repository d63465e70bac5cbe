/** What inbox.store reports as load. */
import { expect } from '@jest/globals'
import { test } from '@base-kv/sim/stores'
import { costSplitOf, hintsOf } from '../../service-common/test/load-hints.ts'
import { sweepAll } from '../../service-common/test/sweep.ts'
import { startInboxes } from './inbox-cluster.ts'

const tenant = 't'
const clients = Array.from({ length: 40 }, (_, i) => `c${10 + i}`)
const message = { topic: 'a', qos: 1, packet: Buffer.from('m') }

test('will scans, session renewals and garbage collection are not load, but what clients do is', async () => {
  const { service, inboxes } = await startInboxes()
  const [idle, gone] = [
    { tenant, client: 'idle' },
    { tenant, client: 'gone' },
  ]
  await inboxes.attach(idle)
  await inboxes.subscribe({ ...gone, create: true, expirySeconds: 60, subscriptions: [{ filter: 'a' }] })
  const messages = [{ ...message, expiresMs: service.time.nowMs + 1_000 }]
  await inboxes.insert({ tenant, messages, targets: [{ client: 'idle', messages: [0] }] })
  const keys = (await service.keys()).length
  service.time.nowMs += 86_400_000

  expect(await hintsOf(service, () => inboxes.listWills({ tenant }))).toEqual([])
  expect(await hintsOf(service, () => inboxes.unsubscribe({ ...idle, filters: [] }))).toEqual([])
  for (let pass = 0; pass < 2; pass++) expect(await hintsOf(service, () => sweepAll(service))).toEqual([])
  expect((await service.keys()).length).toBeLessThanOrEqual(keys - 2)

  expect(await hintsOf(service, () => inboxes.unsubscribe({ ...idle, filters: ['a'] }))).toHaveLength(1)
  expect(await hintsOf(service, () => inboxes.getSession(idle))).toHaveLength(1)
  expect(await hintsOf(service, () => inboxes.delete(idle))).toHaveLength(1)
})

test('inserts for all clients need both halves of a split, and the many keys of one client do not', async () => {
  const { service, inboxes } = await startInboxes()
  const insert = (names: string[]) =>
    inboxes.insert({
      tenant,
      create: true,
      messages: [message],
      targets: names.map((client) => ({ client, messages: [0] })),
    })
  const splitAfter = async (rounds: number, round: () => Promise<unknown>) =>
    costSplitOf(
      await hintsOf(service, async () => {
        for (let i = 0; i < rounds; i++) await round()
      }),
    )
  expect((await splitAfter(30, () => insert(clients)))?.load.spanShare).toBe(1)
  const single = await splitAfter(30, () => Promise.all(clients.map((client) => insert([client]))))
  expect(single?.load.spanShare).toBe(0)
  expect(Buffer.from(single!.splitKey!).toString()).toMatch(/^t\0c[23]\d\0$/)
})
