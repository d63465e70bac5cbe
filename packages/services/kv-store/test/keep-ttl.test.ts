/** Puts that keep the TTL or lease of their key, on simulated nodes. */
import { expect, jest } from '@jest/globals'
import type { SnapshotClient, SpanTx } from '@base-kv/client/internal'
import { v1 } from '@base-kv/protocol'
import { type NodeCluster, noBalancers, sleep, splitAt, startNodes, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { KvCommand } from '../src/index.ts'
import { KvReplica } from '../src/kv-replica.ts'
import { readContents } from '../src/txn/outcomes.ts'
import { toTxn } from '../src/txn/txn.ts'
import { loneCoprocessor } from './lone-coprocessor.ts'

const KEEP = { keepTtl: true }
const NEEDS_LEVEL = {
  code: 'Unimplemented',
  applied: 'no',
  message: 'keeping a TTL needs feature level 6',
  hint: expect.stringContaining('cluster upgrade'),
}

async function start(count = 1, level = 6): Promise<NodeCluster> {
  const cluster = await startNodes(count, { settings: noBalancers, latencyMs: 1, level })
  await until('the range is upgraded', () => cluster.nodes.every(({ range }) => range.level === level))
  await splitAt(cluster, 'm')
  return cluster
}

const put = (key: string, more: object = {}) => ({ put: { key, value: 'new', ...more } })

/** Each writes `new` to the key `a`. The key `z` is in another range. */
const WRITES: [string, (client: SnapshotClient) => Promise<unknown>][] = [
  ['put', (client) => client.put('a', 'new', KEEP)],
  ['compareAndSet', (client) => client.compareAndSet('a', { expect: 'old', value: 'new', ...KEEP })],
  ['batch', (client) => client.batch([put('a'), put('b')], KEEP)],
  ['a batch across ranges', (client) => client.batch([put('z'), put('a', KEEP)])],
  [
    'the other branch of txn',
    (client) => client.txn({ checks: [{ key: 'z', revision: 1 }], otherwise: [put('a', KEEP)] }),
  ],
  ['transact', (client) => client.transact(async (tx) => void ((await tx.get('z')) ?? tx.put('a', 'new', KEEP)))],
]

test.each(WRITES)('%s keeps a TTL without restarting it', async (_, write) => {
  const { client } = await start()
  await client.put('a', 'old', { ttlMs: 20_000 })
  await sleep(15_000)
  await write(client)
  expect((await client.getEntry('a'))!.ttlMs).toBeLessThanOrEqual(5_000)
  await sleep(4_500)
  expect(await client.getText('a')).toBe('new')
  await sleep(3_000)
  expect(await client.getText('a')).toBeUndefined()
})

test.each(WRITES)('%s keeps a lease', async (_, write) => {
  const { client } = await start()
  const lease = await client.lease()
  await client.put('a', 'old', { lease })
  await write(client)
  expect(await client.getText('a')).toBe('new')
  await lease.release()
  await until('the key ends with its lease', async () => !(await client.get('a')))
})

test.each(WRITES)('%s is refused at level 5, and writes nothing', async (_, write) => {
  const { client } = await start(1, 5)
  await client.put('a', 'old', { ttlMs: 20_000 })
  await expect(write(client)).rejects.toMatchObject(NEEDS_LEVEL)
  expect([await client.getText('a'), await client.count()]).toEqual(['old', 1])
})

test('a kept TTL ends after a failover, and a renewal restarts it in full', async () => {
  const cluster = await start(3)
  const { client } = cluster
  await client.batch([put('a'), put('z')], { ttlMs: 30_000 })
  await sleep(20_000)
  const { revision } = await client.txn({ writes: [put('a'), put('z')] }, KEEP)
  expect(await client.renew({ key: 'z', revision })).toBe(true)
  await (await cluster.leader()).stop()
  await sleep(9_000)
  expect(await client.count()).toBe(2)
  await sleep(12_000)
  expect([await client.getText('a'), await client.getText('z')]).toEqual([undefined, 'new'])
})

test('a put keeps what the earlier writes of its transaction have left', async () => {
  const { client } = await start()
  await client.batch([put('deleted'), put('replaced'), put('counter', { value: 'text' })], { ttlMs: 600_000 })
  await client.batch(
    [
      put('absent'),
      put('replaced', { keepTtl: false }),
      { delete: { key: 'deleted' } },
      put('deleted'),
      put('written', { ttlMs: 5_000 }),
      put('written'),
      put('counter', { value: '1' }),
      { increment: { key: 'counter' } },
    ],
    KEEP,
  )
  const entries = await Array.fromAsync(client.scan({ metadata: true }))
  expect(entries.map(({ key, ttlMs }) => [Buffer.from(key).toString(), ttlMs && Math.round(ttlMs / 5_000)])).toEqual([
    ['absent', undefined],
    ['counter', 120],
    ['deleted', undefined],
    ['replaced', undefined],
    ['written', 1],
  ])
  expect(await client.getText('counter')).toBe('2')
})

test.each<[string, (tx: SpanTx, key: string) => unknown, (number | undefined)[]]>([
  ['nothing', () => {}, [60, undefined]],
  ['a plain put', (tx, key) => tx.put(key, '1'), [undefined, undefined]],
  ['a put with a TTL', (tx, key) => tx.put(key, '1', { ttlMs: 30_000 }), [30, 30]],
  ['a delete', (tx, key) => tx.delete(key), [undefined, undefined]],
  ['an increment', (tx, key) => tx.increment(key), [60, undefined]],
  ['an increment with a TTL', (tx, key) => tx.increment(key, 1, { ttlMs: 30_000 }), [60, 30]],
])('transact shows and commits the TTL that a put keeps after %s', async (_, earlier, seconds) => {
  const { client } = await start()
  const keys = ['existing', 'new']
  await client.put('existing', '5', { ttlMs: 60_000 })
  const shown = await client.transact((tx) => {
    for (const key of keys) {
      earlier(tx, key)
      tx.put(key, '7', KEEP)
      tx.increment(key)
    }
    return Promise.all(keys.map(tx.getEntry))
  })
  for (const entries of [shown, await Promise.all(keys.map((key) => client.getEntry(key)))]) {
    expect(entries.map((entry) => entry!.ttlMs && Math.round(entry!.ttlMs / 1_000))).toEqual(seconds)
    expect(entries.map((entry) => Buffer.from(entry!.value).toString())).toEqual(['8', '8'])
  }
  expect(shown.map((entry) => entry!.revision)).toEqual([0, 0])
})

test('transact runs again if an entry that it has read expires, and so does not make it permanent', async () => {
  const { client } = await start()
  const lease = await client.lease()
  await client.batch([put('leased', { lease }), put('session', { ttlMs: 2_000 })])
  const seen = []
  await client.transact(async (tx) => {
    expect(await tx.getEntry('leased')).toEqual(await client.getEntry('leased'))
    const entry = await tx.getEntry('session')
    seen.push(entry && Math.round(entry.ttlMs! / 1_000))
    await sleep(5_000)
    if (entry) tx.put('session', 'changed', KEEP)
  })
  expect([seen, await client.get('session')]).toEqual([[2, undefined], undefined])
})

test.each<[object, string]>([
  [{ keepTtl: true, ttlMs: 5_000 }, 'cannot also have a TTL or lease'],
  [{ keepTtl: true, lease: { key: 'lease', revision: 2 } }, 'cannot also have a TTL or lease'],
  [{ keepTtl: 'false' }, 'keepTtl must be a boolean'],
  [{ keepTTL: true }, 'keepTTL'],
])('the library refuses %j', async (options, message) => {
  const { client } = await start()
  const refusal = { code: 'BadRequest', message: expect.stringContaining(message) }
  await expect(client.put('a', '1', options)).rejects.toMatchObject(refusal)
  await expect(client.batch([put('a', options)])).rejects.toMatchObject(refusal)
  await expect(client.transact((tx) => tx.put('a', '1', options))).rejects.toMatchObject(refusal)
})

const key = Buffer.from('a')

test.each([{ key }, { value: key }, { ttlMs: 5_000 }, { lease: { key, revision: 2 } }, { increment: { key } }])(
  'a node refuses put_keep_ttl beside the field of %j',
  (other) => {
    const body = v1.TxnRequest.encode({ writes: [{ ...other, putKeepTtl: { key } }] }).finish()
    expect(loneCoprocessor(1024).check(KvCommand.txn, body)?.message).toMatch(/can have no other field/)
  },
)

test('a range that is still at level 5 refuses its part of a transaction', async () => {
  const { client } = await start()
  const { admit } = KvReplica.prototype
  using _ = jest.spyOn(KvReplica.prototype, 'admit').mockImplementation(function (this: KvReplica, kind, body) {
    if (this.span.start === 'm') Object.defineProperty(this.reader, 'level', { value: 5 })
    return admit.call(this, kind, body)
  })
  await expect(client.batch([put('a'), put('z')], KEEP)).rejects.toMatchObject(NEEDS_LEVEL)
  expect(await client.count()).toBe(0)
})

test('an intent holds no value that its put replaces', () => {
  const pairs = { getStored: () => Buffer.alloc(100_000) }
  expect(readContents(pairs, toTxn({ writes: [{ putKeepTtl: { key } }] }))).toEqual(
    new Map([['a', { value: new Uint8Array(), lifetime: null }]]),
  )
})
