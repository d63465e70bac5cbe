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
