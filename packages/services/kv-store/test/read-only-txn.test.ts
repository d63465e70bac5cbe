/** Transactions that only get keys, on simulated nodes. */
import { expect, jest } from '@jest/globals'
import { unknownKind } from '@base-kv/base'
import { decodeText, type SnapshotClient } from '@base-kv/client/internal'
import { type NodeCluster, noBalancers, sleep, splitAt, startNodes, test } from '@base-kv/sim/nodes'
import { KvCommand, KvCoprocessor, KvQuery } from '../src/index.ts'

async function start(count = 1): Promise<NodeCluster> {
  const cluster = await startNodes(count, { settings: noBalancers, latencyMs: 1 })
  await splitAt(cluster, 'm')
  return cluster
}

const putAll = (client: SnapshotClient, keys: readonly string[], value: string | Uint8Array): Promise<void> =>
  client.batch(keys.map((key) => ({ put: { key, value } })))

const texts = async (client: SnapshotClient, gets: readonly string[]): Promise<(string | undefined)[]> =>
  (await client.txn({ gets })).entries.map((entry) => decodeText(entry?.value))

test('keys of one range are read with their metadata, and nothing is logged', async () => {
  const { client } = await start()
  const lease = await client.lease()
  await Promise.all([client.put('a', ''), client.put('b', '2', { lease }), client.put('c', '3', { ttlMs: 30_000 })])
  // Until a new leader has checked the leases, the get of a leased key waits.
  await sleep(3_000)
  const [a, b, c] = await Promise.all(['a', 'b', 'c'].map((key) => client.getEntry(key)))
  using mutate = jest.spyOn(KvCoprocessor.prototype, 'mutate')
  expect(await client.txn({ gets: ['c', 'absent', 'a', 'b', 'a'] })).toEqual({
    succeeded: true,
    revision: 0,
    entries: [{ ...c, ttlMs: expect.closeTo(c!.ttlMs!, -2) }, undefined, a, b, a],
  })
  expect(mutate.mock.calls.map(([kind]) => kind)).not.toContain(KvCommand.txn)
})

test('a read sees each acknowledged batch across ranges, and never a part of one', async () => {
  const { client } = await start(3)
  let acknowledged = 0
  await putAll(client, ['a', 'n', 'z'], '0')
  const write = async (): Promise<void> => {
    for (; acknowledged < 20; acknowledged++) await putAll(client, ['a', 'n', 'z'], `${acknowledged + 1}`)
  }
  const read = async (keys: string[]): Promise<void> => {
    for (let before = 0; before < 20; before = acknowledged) {
      const [first, second] = await texts(client, keys)
      expect([first === second, Number(first) >= before]).toEqual([true, true])
    }
  }
  await Promise.all([write(), read(['n', 'z']), read(['z', 'n']), read(['a', 'z'])])
})

test('a node that does not know of a split still reads both ranges', async () => {
  const { client, nodes } = await start()
  await putAll(client, ['a', 'z'], '1')
  jest.spyOn(nodes[0]!.gateway, 'likelyBoundaryOf').mockReturnValueOnce(null)
  expect(await texts(client, ['a', 'z'])).toEqual(['1', '1'])
})

test('a leader that lacks the query logs the transaction', async () => {
  const { client } = await start()
  await client.put('a', '1')
  const { query } = KvCoprocessor.prototype
  using _ = jest.spyOn(KvCoprocessor.prototype, 'query').mockImplementation(function (
    this: KvCoprocessor,
    kind,
    ...rest
  ) {
    if (kind === KvQuery.txnGets) throw unknownKind('kv.store', 'query', kind)
    return query.call(this, kind, ...rest)
  })
  expect(await texts(client, ['a', 'b'])).toEqual(['1', undefined])
})

test('a reply over the limit is refused', async () => {
  const { client } = await start()
  await client.put('a', Buffer.alloc(500_000))
  await expect(client.txn({ gets: Array(20).fill('a') })).rejects.toMatchObject({ reason: 'transactionTooLarge' })
})
