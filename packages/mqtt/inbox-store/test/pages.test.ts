/** Paginated queries respect their limit. */
import { expect } from '@jest/globals'
import { allPages, Inboxes } from '@base-kv/state-client'
import { test } from '@base-kv/sim/stores'
import { defaultTopicLimits } from '@base-kv/topics'
import { pageSizes } from '../../service-common/test/page-sizes.ts'
import { startSlowService } from '../../service-common/test/slow-scans.ts'
import { Backlogs, InboxCoprocessor, inboxDefaults } from '../src/index.ts'
import { startInboxes } from './inbox-cluster.ts'

const packet = Buffer.from('p')
const limit = 4

test('pages of sessions and wills respect the limit', async () => {
  const { inboxes } = await startInboxes()
  const tenant = 'clients'
  for (let i = 0; i < 10; i++) {
    await inboxes.attach({ tenant, client: `${i}` })
    await inboxes.putWill({ tenant, client: `${i}`, broker: i < 9 ? 'dead' : 'alive', packet })
  }
  const sessions = await pageSizes(
    (from) => inboxes.listSessions({ tenant, from, limit }),
    (page) => page.sessions,
  )
  expect(sessions).toEqual([4, 4, 2])
  const wills = await pageSizes(
    (from) => inboxes.listWills({ tenant, from, limit, brokers: ['alive'] }),
    (page) => page.wills,
  )
  expect(wills).toEqual([4, 4, 1])
})

test('a page of a queue respects the limit, and is shorter if messages have expired', async () => {
  const { service, inboxes } = await startInboxes()
  const of = { tenant: 'queues', client: 'c' }
  const expiresMs = service.time.nowMs + 10
  const messages = Array.from({ length: 10 }, (_, i) => ({
    topic: 'x',
    qos: 1,
    packet,
    expiresMs: i === 1 ? expiresMs : 0,
  }))
  const targets = [{ client: of.client, messages: messages.map((_, i) => i) }]
  await inboxes.insert({ tenant: of.tenant, create: true, messages, targets })
  const sizes = async () => {
    const found: number[] = []
    for (let after: { after?: number } = {}; ;) {
      const page = await inboxes.fetch({ ...of, ...after, limit })
      if (page.isEnd) return found
      found.push(page.messages!.length)
      after = { after: page.messages!.at(-1)!.sequence! }
    }
  }
  expect(await sizes()).toEqual([4, 4, 2])
  service.time.nowMs += 10
  expect(await sizes()).toEqual([3, 4, 2])
})

test.each([
  { readMs: 0, queries: 1 },
  { readMs: 100, queries: 45 },
])('with reads of $readMs ms, a listing takes $queries queries of at most a second', async ({ readMs, queries }) => {
  const options = { topics: defaultTopicLimits, ...inboxDefaults }
  const makeCoprocessor = (clock) => new InboxCoprocessor(options, { clock, backlogs: new Backlogs() })
  const { service, seen } = await startSlowService('inbox.store', makeCoprocessor, readMs)
  const inboxes = new Inboxes(service.caller)
  const tenant = 'seeks'
  const messages = Array.from({ length: 4 }, () => ({ topic: 'x', qos: 1, packet }))
  const clients = Array.from({ length: 445 }, (_, at) => `${at}`).sort()
  await Promise.all(
    clients.map(async (client) => {
      await inboxes.insert({ tenant, create: true, messages, targets: [{ client, messages: [...messages.keys()] }] })
      if (client === '99') await inboxes.putWill({ tenant, client, broker: 'dead', packet })
    }),
  )
  const sessions = await Array.fromAsync(allPages((from) => inboxes.listSessions({ tenant, from })))
  expect(sessions.flatMap((page) => page.sessions.map(({ client }) => client))).toEqual(clients)
  const wills = await Array.fromAsync(allPages((from) => inboxes.listWills({ tenant, from })))
  expect(wills.flatMap((page) => page.wills.map(({ client }) => client))).toEqual(['99'])
  expect(Math.max(...seen.tookMs)).toBeLessThanOrEqual(1_000)
  expect(seen.tookMs).toHaveLength(2 * queries)
})

test('a page of a queue ends before a message over the size limit, and reports its size', async () => {
  const { inboxes } = await startInboxes()
  const of = { tenant: 'sizes', client: 'c', messageBytesMax: 500 }
  const messages = [10, 10, 1_000, 10].map((bytes) => ({ qos: 1, packet: Buffer.alloc(bytes) }))
  await inboxes.insert({ ...of, create: true, messages, targets: [{ client: 'c', messages: [0, 1, 2, 3] }] })
  const [first, second] = [await inboxes.fetch(of), await inboxes.fetch({ ...of, after: 1 })]
  expect([first.messages?.length, second.messages?.length, second.isEnd]).toEqual([2, 0, false])
  expect(second.nextMessageBytes).toBe(first.nextMessageBytes)
  const third = await inboxes.fetch({ ...of, after: 1, messageBytesMax: second.nextMessageBytes ?? 0 })
  expect([third.messages?.length, third.nextMessageBytes]).toEqual([2, null])
})

test('sessions with large messages come in short pages, which bounds the bytes read', async () => {
  const { inboxes } = await startInboxes()
  const tenant = 'images'
  const targets = Array.from({ length: 20 }, (_, at) => ({ client: `${at}`, messages: [0] }))
  await inboxes.insert({ tenant, create: true, messages: [{ qos: 1, packet: Buffer.alloc(1 << 20) }], targets })
  const sizes = await pageSizes(
    (from) => inboxes.listSessions({ tenant, from }),
    (page) => page.sessions,
  )
  expect(Math.max(...sizes)).toBeLessThanOrEqual(4)
  expect(sizes.reduce((sum, one) => sum + one)).toBe(20)
})
