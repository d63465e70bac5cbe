/** What expiry costs, and what it leaves in the index, on simulated nodes. Stale reads show what the sweeper has done by itself. */
import { expect, jest } from '@jest/globals'
import { v1 } from '@base-kv/protocol'
import { lead, noBalancers, sleep, splitAt, startNodes, test } from '@base-kv/sim/nodes'
import { KvReplica } from '../src/kv-replica.ts'

const start = (count: number, options = {}) => startNodes(count, { settings: noBalancers, latencyMs: 1, ...options })
const names = (prefix: string, count: number) => Array.from({ length: count }, (_, at) => `${prefix}/${at}`)
const putAll = (client, keys: string[], lifetime) =>
  client.txn({ writes: keys.map((key) => ({ put: { key, value: '1', ...lifetime } })) })
const indexed = ({ nodes }) =>
  Promise.all(nodes.map(async ({ store }) => (await store.expiryIndex.read('', '\xff', 10_000)).length))
const stored = async (client, prefix: string) =>
  (await Array.fromAsync(client.scan({ prefix }, { consistency: 'stale' }))).length

test('a living lease is polled once a second, and none of its keys is read', async () => {
  const cluster = await start(1)
  const { client, nodes } = cluster
  const lease = await client.lease({ ttlMs: 600_000, keepAlive: false })
  await putAll(client, names('key', 1_000), { lease })
  await sleep(3_000)
  const polls = jest.spyOn(KvReplica.prototype, 'leaseStates')
  const reads = jest.spyOn(nodes[0]!.store.expiryIndex, 'read')
  await sleep(10_000)
  expect(polls.mock.calls.map(([{ keys }]) => keys.length)).toEqual(Array(10).fill(1))
  expect(reads).not.toHaveBeenCalled()
  await lease.release()
  await sleep(1_500)
  expect([await stored(client, 'key/'), await indexed(cluster)]).toEqual([0, [0]])
})

test('a range with a living lease hibernates, and its keys still end with the lease', async () => {
  const { client, nodes } = await start(3)
  await client.put('key', '', { lease: await client.lease({ ttlMs: 20_000, keepAlive: false }) })
  await sleep(15_000)
  expect(nodes.map(({ range }) => range.driver.isHibernating)).toEqual([true, true, true])
  await sleep(6_500)
  expect(await stored(client, 'key')).toBe(0)
})

test('a stale read alone does not end a lease', async () => {
  const { client } = await start(1)
  await client.put('key', '', { lease: await client.lease({ ttlMs: 20_000, keepAlive: false }) })
  await sleep(2_000)
  const states = jest.spyOn(KvReplica.prototype, 'leaseStates')
  states.mockClear().mockReturnValueOnce(v1.LeaseStates.encode({ ended: [true] }).finish())
  await sleep(3_000)
  expect([await stored(client, 'key'), states.mock.calls.length]).toEqual([1, 4])
})

test('a key has one entry, however often it is written, renewed or incremented', async () => {
  const cluster = await start(3)
  const { client } = cluster
  for (let round = 0; round < 5; round++) {
    const { revision } = await putAll(client, ['kept', 'deleted'], { ttlMs: 86_400_000 })
    await client.renew({ key: 'kept', revision })
    await client.increment('kept')
    await client.delete('deleted')
  }
  await sleep(500)
  expect(await indexed(cluster)).toEqual([1, 1, 1])
})

test('every replica drops the entries of keys that were made permanent', async () => {
  const cluster = await start(3)
  const { client } = cluster
  const lease = await client.lease({ ttlMs: 5_000, keepAlive: false })
  const lifetimes = Object.entries({ short: { ttlMs: 5_000 }, long: { ttlMs: 61_000 }, leased: { lease } })
  for (const [key, lifetime] of lifetimes) await client.put(`key/${key}`, '', lifetime)
  for (const [key] of lifetimes) await client.put(`key/${key}`, 'permanent')
  await sleep(500)
  expect(await indexed(cluster)).toEqual([4, 4, 4])
  await sleep(130_000)
  expect([await stored(client, 'key/'), await indexed(cluster)]).toEqual([3, [0, 0, 0]])
})

test('a short TTL ends on time although the clock is set back and later keys have earlier deadlines', async () => {
  const { client, nodes } = await start(1)
  await client.put('before', '', { ttlMs: 5_000 })
  nodes[0]!.machine.wallSkewMs = -86_400_000
  await client.put('after', '', { ttlMs: 30_000 })
  await sleep(4_900)
  expect(await stored(client, 'before')).toBe(1)
  await sleep(400)
  expect([await stored(client, 'before'), await stored(client, 'after')]).toEqual([0, 1])
})

test('a long TTL ends by its age after the clock is set back, and other entries are read slowly and only meanwhile', async () => {
  const { client, nodes } = await start(1)
  await client.put('before', '', { ttlMs: 70_000 })
  const reads = jest.spyOn(nodes[0]!.store.expiryIndex, 'read')
  const entriesReadIn = async (ms: number) => {
    reads.mockClear()
    await sleep(ms)
    return (await Promise.all(reads.mock.results.map(({ value }) => value))).flat().length
  }
  await sleep(2_000)
  expect(await entriesReadIn(3_000)).toBe(0)
  nodes[0]!.machine.wallSkewMs = -86_400_000
  await sleep(6_000)
  for (const part of [0, 1, 2]) await putAll(client, names(`after/${part}`, 1_000), { ttlMs: 3_600_000 })
  expect(await entriesReadIn(55_000)).toBeLessThan(60 * 1_000)
  expect(await stored(client, 'before')).toBe(1)
  await sleep(9_000)
  expect([await stored(client, 'before'), await stored(client, 'after')]).toEqual([0, 3_000])
  await sleep(80_000)
  expect(await entriesReadIn(10_000)).toBe(0)
})

test('at level 5, keys are deleted within two slots of their end', async () => {
  const { client } = await start(3, { level: 5 })
  await sleep(4_000)
  await putAll(client, names('key', 1_000), { ttlMs: 3_000 })
  await sleep(2_950)
  expect(await stored(client, 'key/')).toBe(1_000)
  await sleep(300)
  expect(await stored(client, 'key/')).toBe(0)
})

test('more leases than a node keeps in memory take turns', async () => {
  const { client } = await start(1, { settings: { ...noBalancers, 'limits.memoryBytes': '256MiB' } })
  const leases = names('lease', 6_000)
  for (let at = 0; at < leases.length; at += 1_000) {
    const keys = leases.slice(at, at + 1_000)
    const { revision } = await putAll(client, keys, { ttlMs: 600_000 })
    await client.txn({
      writes: keys.map((key) => ({ put: { key: `of/${key}`, value: '', lease: { key, revision } } })),
    })
  }
  await client.batch(['lease/0', 'lease/5999'].map((key) => ({ delete: { key } })))
  await sleep(3_500)
  expect(await stored(client, 'of/')).toBe(5_998)
})

test('the keys of a thousand leases that end together go in a few log entries', async () => {
  const { client, nodes } = await start(1)
  const keys = names('lease', 1_000)
  const { revision } = await putAll(client, keys, { ttlMs: 600_000 })
  await client.txn({ writes: keys.map((key) => ({ put: { key: `of/${key}`, value: '', lease: { key, revision } } })) })
  await client.batch(keys.map((key) => ({ delete: { key } })))
  const before = nodes[0]!.range.applied
  await sleep(1_500)
  expect(await stored(client, 'of/')).toBe(0)
  expect(nodes[0]!.range.applied - before).toBeLessThan(20)
})

test.each([0, 330, 660])(
  'a key ends on time although its leader is away for a moment, %i ms into a second',
  async (ms) => {
    const cluster = await start(3)
    const { client, nodes } = cluster
    await lead(cluster, 'a', nodes[0]!)
    await client.put('other', '', { ttlMs: 50_000 })
    await sleep(5_000 + ms)
    await client.put('a', '', { ttlMs: 3_000 })
    await sleep(2_900)
    await lead(cluster, 'a', nodes[1]!)
    await sleep(300)
    await lead(cluster, 'a', nodes[0]!)
    await sleep(5_000)
    expect(await stored(client, 'a')).toBe(0)
  },
)

test('while the index is built, a forwarded command over slow links can read a key with a living lease', async () => {
  const settings = { ...noBalancers, 'raft.electionTimeoutMs': 1_500 }
  const cluster = await start(3, { latencyMs: 75, isSteady: true, settings })
  const { client, nodes } = cluster
  for (const key of ['g', 'p']) await splitAt(cluster, key)
  for (const [at, key] of ['a', 'h', 'x'].entries()) await lead(cluster, key, nodes[at]!)
  await client.put('h', 'v', { lease: await client.lease({ key: 'x', ttlMs: 600_000, keepAlive: false }) })
  const unbuilt = { isComplete: { value: false }, build: { value: () => new Promise(() => {}) } }
  Object.defineProperties(nodes[1]!.store.expiryIndex, unbuilt)
  await sleep(2_000)
  const result = await client.txn({ checks: [{ key: 'h', value: 'v' }], writes: [{ put: { key: 'a', value: '' } }] })
  expect(result.succeeded).toBe(true)
})

test('an increment does not put its key on the agenda again', async () => {
  const { client, nodes } = await start(1)
  await client.increment('counter', 1, { ttlMs: 10_000 })
  await sleep(5_000)
  await client.increment('counter')
  await sleep(6_000)
  const reads = jest.spyOn(nodes[0]!.store.expiryIndex, 'read')
  await sleep(10_000)
  expect(reads).not.toHaveBeenCalled()
  expect(await stored(client, 'counter')).toBe(0)
})
