/** Paginated queries respect their limit. */
import { expect } from '@jest/globals'
import { test } from '@base-kv/sim/stores'
import { pageSizes } from '../../serving/test/page-sizes.ts'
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
  [4, [400, 50]],
  [0, [450]],
])('sessions with %i queued messages come in pages of %j, which bounds the seeks', async (queued, expected) => {
  const { inboxes } = await startInboxes()
  const tenant = 'seeks'
  const messages = Array.from({ length: queued }, () => ({ topic: 'x', qos: 1, packet }))
  const create = (client: string) =>
    queued === 0
      ? inboxes.attach({ tenant, client })
      : inboxes.insert({ tenant, create: true, messages, targets: [{ client, messages: [...messages.keys()] }] })
  await Promise.all(Array.from({ length: 450 }, (_, i) => create(`${i}`)))
  const sizes = await pageSizes(
    (from) => inboxes.listSessions({ tenant, from }),
    (page) => page.sessions,
  )
  expect(sizes).toEqual(expected)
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
