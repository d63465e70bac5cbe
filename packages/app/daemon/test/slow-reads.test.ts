/** Complete nodes whose gets wait for the disk. No kind of request may block a node for long, or get another result. */
import { expect } from '@jest/globals'
import { openBrokerState } from '@base-kv/state-client'
import { decodeText } from '@base-kv/client/internal'
import { sleep, test } from '@base-kv/sim/nodes'
import { COUNT, keys, onColdData, start, startFilled, times } from './cold-data.ts'

test('gets', async () => {
  const { c, client } = await startFilled()
  const values = await onColdData(c, () => Promise.all(keys.map((key) => client.get(key))))
  expect(values.map((value) => decodeText(value))).toEqual(times(() => '1'))
})

test('gets from a snapshot', async () => {
  const { c, client } = await startFilled()
  await sleep(3_000)
  await using snapshot = await client.snapshot()
  const values = await onColdData(c, () => Promise.all(keys.map((key) => snapshot.get(key))))
  expect(values.map((value) => decodeText(value))).toEqual(times(() => '1'))
})

test('one transaction with many checks, as the first slow request', async () => {
  const { c, client } = await startFilled()
  const { succeeded } = await onColdData(c, () => client.txn({ checks: keys.map((key) => ({ key, value: '1' })) }))
  expect(succeeded).toBe(true)
})

test('renewals', async () => {
  const { c, client, revision } = await startFilled({ ttlMs: 60_000 })
  const renewed = await onColdData(c, () => Promise.all(keys.map((key) => client.renew({ key, revision }))))
  expect(renewed.every(Boolean)).toBe(true)
})

test('a batch that deletes watched keys', async () => {
  const { c, client } = await startFilled()
  const watch = client.watch({ prefix: 'key/' })
  await watch.ready
  await onColdData(c, () => client.batch(keys.map((key) => ({ delete: { key } }))))
  const deleted = []
  for await (const { key } of watch) if (deleted.push(decodeText(key)) === COUNT) break
  expect(deleted).toEqual(keys)
})

async function startService(store: string) {
  const c = await start(store)
  return { c, state: openBrokerState({ endpoints: c.nodes.map(({ address }) => address) }, c.clientDeps) }
}

test('a message for many sessions, whose subscriptions are found through their session records', async () => {
  const { c, state } = await startService('inbox.store')
  const session = { tenant: 't', subscriptions: [{ filter: 'f', qos: 1 }], create: true, expirySeconds: 600 }
  await Promise.all(keys.map((client) => state.inboxes.subscribe({ ...session, client })))
  const targets = keys.map((client) => ({ client, filter: 'f', messages: [0] }))
  const messages = [{ qos: 1, packet: Buffer.from('m') }]
  await onColdData(c, () => state.inboxes.insert({ tenant: 't', messages, targets }))
  const pages = await Promise.all(keys.map((client) => state.inboxes.fetch({ tenant: 't', client })))
  expect(pages.map((page) => page.messages.length)).toEqual(times(() => 1))
})

test('a message for many busy sessions, whose full queues drop old messages', async () => {
  const { c, state } = await startService('inbox.store')
  const attach = () =>
    Promise.all(keys.map((client) => state.inboxes.attach({ tenant: 't', client, queueMax: 1, dropOldest: true })))
  const targets = keys.map((client) => ({ client, messages: [0] }))
  const publish = (text: string) =>
    state.inboxes.insert({ tenant: 't', targets, messages: [{ qos: 1, packet: Buffer.from(text) }] })
  await attach()
  await publish('old')
  await sleep(3_000)
  await attach()
  await onColdData(c, () => publish('new'), 0)
  const pages = await Promise.all(keys.map((client) => state.inboxes.fetch({ tenant: 't', client })))
  expect(pages.map(({ messages }) => messages.map(({ packet }) => decodeText(packet)))).toEqual(times(() => ['new']))
})

test('queries of many sessions', async () => {
  const { c, state } = await startService('inbox.store')
  await Promise.all(keys.map((client) => state.inboxes.attach({ tenant: 't', client, broker: client })))
  const found = await onColdData(c, () =>
    Promise.all(keys.map((client) => state.inboxes.getSession({ tenant: 't', client }))),
  )
  expect(found.map(({ session }) => session?.broker)).toEqual(keys)
})

test('gets that overload a disk do not queue up ahead of the reads of another store', async () => {
  const { c, state } = await startService('dist.worker')
  const many = Array.from({ length: 2_000 }, (_, at) => `key/${at}`)
  await c.client.batch(many.map((key) => ({ put: { key, value: '1' } })))
  const add = (filter: string, receiver: string) => state.routes.add({ tenant: 't', routes: [{ filter, receiver }] })
  await Promise.all(keys.map((filter) => add(filter, 'a')))
  await sleep(3_000)
  for (const { disk } of c.nodes) disk.slowReads(50, 0)
  const gets = Promise.all(many.map((key) => c.client.get(key)))
  let slowestMs = 0
  for (const filter of keys.slice(0, 20)) {
    const startMs = performance.now()
    await add(filter, 'b')
    slowestMs = Math.max(slowestMs, performance.now() - startMs)
  }
  await gets
  expect(slowestMs).toBeLessThan(800)
})

async function startWithRoutes() {
  const { c, state } = await startService('dist.worker')
  const add = (receiver: string) =>
    state.routes.add({ tenant: 't', routes: keys.map((filter) => ({ filter, receiver })) })
  await add('a')
  const match = async (topic: string) => (await state.routes.match({ tenant: 't', topics: [topic] })).routes?.length
  return { c, add, countRoutes: () => Promise.all(keys.map(match)) }
}

test('changes of many routes', async () => {
  const { c, add, countRoutes } = await startWithRoutes()
  await onColdData(c, () => add('b'))
  expect(await countRoutes()).toEqual(times(() => 2))
})

test('matches of many topics', async () => {
  const { c, countRoutes } = await startWithRoutes()
  expect(await onColdData(c, countRoutes)).toEqual(times(() => 1))
})

async function startWithRetained() {
  const { c, state } = await startService('retain.store')
  const replace = (topic: string) =>
    state.retained.replace({ tenant: 't', message: { topic, packet: Buffer.from(topic) } })
  const messages = keys.map((topic) => ({ topic, packet: Buffer.from(topic) }))
  await state.retained.retain({ tenant: 't', messages })
  const find = async (filter: string) =>
    (await state.retained.match({ tenant: 't', filter })).messages?.map(({ topic }) => topic)
  return { c, replace, findAll: async () => (await Promise.all(keys.map(find))).flat() }
}

test('matches of retained messages', async () => {
  const { c, findAll } = await startWithRetained()
  expect(await onColdData(c, findAll)).toEqual(keys)
})

test('replacements of retained messages', async () => {
  const { c, replace, findAll } = await startWithRetained()
  await onColdData(c, () => Promise.all(keys.map(replace)))
  expect(await findAll()).toEqual(keys)
})
