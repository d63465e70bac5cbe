/** What Keyv's own suite in test/e2e/applications.long.test.ts does not cover, on a simulated node. */
import { expect, jest } from '@jest/globals'
import { limits } from '@base-kv/base'
import { KvError, openClient } from '@base-kv/client/internal'
import { noBalancers, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { KeyvBaseKv } from '../src/index.ts'

async function start() {
  const cluster = await startNodes(1, { settings: noBalancers })
  await until('the range is upgraded', () => cluster.nodes.every(({ range }) => range.level >= 2))
  const client = cluster.openClient({ inFlightMax: 300 })
  return { cluster, client, store: new KeyvBaseKv(client) }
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

test('delete removes any entry, and reports those that get would have returned', async () => {
  const { client, store } = await start()
  using now = jest.spyOn(Date, 'now').mockReturnValue(5_000)
  const ttls = { past: -1e9, ended: 59_999, last: 60_000, none: 0, century: 3.2e12, huge: 1e30 }
  await store.setMany(Object.entries(ttls).map(([key, ttl]) => ({ key, value: '', ttl })))
  now.mockReturnValue(65_000)
  const keys = ['absent', ...Object.keys(ttls)]
  const expected = [false, false, false, true, true, true, true]
  expect(await store.hasMany(keys)).toEqual(expected)
  expect(await Promise.all(keys.map((key) => store.delete(key)))).toEqual(expected)
  expect(await client.count()).toBe(0)
})

test('the deletion of a large entry succeeds although its response is lost', async () => {
  const { cluster } = await start()
  const deps = cluster.clientDeps
  let responsesToLose = 0
  const openChannel: typeof deps.openChannel = (...target) => {
    const channel = deps.openChannel(...target)
    const bidi = channel.bidi.bind(channel)
    channel.bidi = (path, events, call) =>
      bidi(path, { ...events, onMessage: (reply) => responsesToLose-- > 0 || events.onMessage(reply) }, call)
    return channel
  }
  const endpoints = cluster.nodes.map(({ address }) => address)
  const store = new KeyvBaseKv(openClient({ endpoints, timeoutMs: 20_000 }, { ...deps, openChannel }))
  await store.set('page', 'x'.repeat(10_000))
  responsesToLose = 1
  expect(await store.delete('page')).toBe(true)
  expect(responsesToLose).toBeLessThan(0)
})

test("a call can have more keys than the client's limit, and the last write of a key wins", async () => {
  const { store } = await start()
  const keys = Array.from({ length: 301 }, (_, at) => String(at))
  await store.setMany([{ key: '0', value: 'replaced' }, ...keys.map((key) => ({ key, value: key }))])
  expect(await store.getMany(keys)).toEqual(keys)
})

test("setMany can write more bytes than the client's limit", async () => {
  const { client } = await start()
  let [bytes, mostBytes] = [0, 0]
  jest.spyOn(client, 'put').mockImplementation(async (_key, value) => {
    const size = Buffer.byteLength(value)
    mostBytes = Math.max(mostBytes, (bytes += size))
    await sleep(1)
    bytes -= size
  })
  const value = '€'.repeat(300_000)
  await new KeyvBaseKv(client).setMany(Array.from({ length: 100 }, (_, at) => ({ key: String(at), value })))
  expect(client.put).toHaveBeenCalledTimes(100)
  expect(mostBytes).toBeLessThan(limits.pendingBytesMax / 2)
})

test('a value that Keyv has not serialized is refused, and a shared client stays open', async () => {
  const { client, store } = await start()
  await expect(store.set('k', { value: 1 })).rejects.toMatchObject({ code: 'BadRequest' })
  await store.disconnect()
  expect(await client.count()).toBe(0)
})

test('a refused value deletes the entry that it was to replace, and spares the other entries of the call', async () => {
  const { client, store } = await start()
  const keys = Array.from({ length: 600 }, (_, at) => String(at))
  await store.setMany(keys.map((key) => ({ key, value: 'old' })))
  const large = 'x'.repeat(limits.valueBytesMax)
  const refused = { code: 'BadRequest' }
  await expect(store.set('0', large)).rejects.toMatchObject(refused)
  await expect(store.set('1', { value: 1 })).rejects.toMatchObject(refused)
  await expect(store.set('2', 'new', '1h' as never)).rejects.toMatchObject(refused)
  jest.spyOn(client, 'put').mockRejectedValueOnce(new KvError('NoSpace', 'the disk is full'))
  await expect(store.set('3', 'new')).rejects.toMatchObject({ code: 'NoSpace' })
  const entries = keys.slice(4).map((key) => ({ key, value: key === '4' ? large : 'new' }))
  await expect(store.setMany(entries)).rejects.toMatchObject(refused)
  expect(await store.getMany(keys)).toEqual(keys.map((_, at) => (at < 5 ? undefined : 'new')))
})

test('a TTL can be a string, as from an environment variable', async () => {
  const { store } = await start()
  using now = jest.spyOn(Date, 'now').mockReturnValue(5_000)
  for (const ttl of ['60000', '0', '']) await store.set(`k${ttl}`, 'value', ttl as never)
  now.mockReturnValue(65_001)
  expect(await store.hasMany(['k60000', 'k0', 'k'])).toEqual([false, true, true])
})

test('disconnect waits for the earlier calls', async () => {
  const { store } = await start()
  const stored: boolean[] = []
  for (const value of ['a', 'b']) void store.set('k', value).then((result) => stored.push(result))
  await store.disconnect()
  await sleep(0)
  expect(stored).toEqual([true, true])
})
