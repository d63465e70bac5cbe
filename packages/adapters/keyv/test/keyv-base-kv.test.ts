/** What Keyv's own suite in test/e2e/applications.long.test.ts does not cover, on a simulated node. */
import { expect, jest } from '@jest/globals'
import { noBalancers, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit/internal'
import { KeyvBaseKv } from '../src/index.ts'

async function start() {
  const cluster = await startNodes(1, { settings: noBalancers })
  await until('the range is upgraded', () => cluster.nodes.every(({ range }) => range.level >= 2))
  const client = cluster.openClient({ inFlightMax: 300 })
  return { client, store: new KeyvBaseKv(client) }
}

test('an entry ends at its deadline, and the cluster deletes it later', async () => {
  const { client, store } = await start()
  using now = jest.spyOn(Date, 'now').mockReturnValue(5_000)
  const ttls = { short: 10.5, other: 10, past: -1, zero: 0, endless: Infinity, century: 3.2e12 }
  await store.setMany(Object.entries(ttls).map(([key, ttl]) => ({ key, value: `:${key}`, ttl })))
  expect(await store.getMany(['short', 'past'])).toEqual([':short', undefined])
  now.mockReturnValue(5_012)
  expect([await store.has('short'), await store.delete('other')]).toEqual([false, false])
  const lasting = ['century', 'endless', 'zero'].map((key) => [key, `:${key}`])
  expect(await Array.fromAsync(store.iterator())).toEqual(lasting)
  await sleep(10_000)
  expect(await client.count({ prefix: 'keyv/' })).toBe(lasting.length)
})

test("a call can have more keys than the client's limit, and the last write of a key wins", async () => {
  const { store } = await start()
  const keys = Array.from({ length: 301 }, (_, at) => String(at))
  await store.setMany([{ key: '0', value: 'replaced' }, ...keys.map((key) => ({ key, value: key }))])
  expect(await store.getMany(keys)).toEqual(keys)
})

test('a value that Keyv has not serialized is refused, and a shared client stays open', async () => {
  const { client, store } = await start()
  await expect(store.set('k', { value: 1 })).rejects.toMatchObject({ code: 'BadRequest' })
  await store.disconnect()
  expect(await client.count()).toBe(0)
})
