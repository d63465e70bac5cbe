/** Scans that resume after a key, on a simulated node. */
import { expect } from '@jest/globals'
import { decodeText, type KeyValue, type ScanRange } from '@base-kv/client/internal'
import { noBalancers, splitAt, startNodes, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'

const KEYS = ['k/a', 'k/a\0', 'k/a\0\0', 'k/ab', 'k/m', 'k/x']

async function keysOf(items: AsyncIterable<KeyValue>): Promise<string[]> {
  const keys: string[] = []
  for await (const { key } of items) keys.push(decodeText(key))
  return keys
}

async function start() {
  const cluster = await startNodes(1, { settings: noBalancers })
  await until('the range is upgraded', () => cluster.nodes.every(({ range }) => range.level >= 4))
  await splitAt(cluster, 'k/m')
  await cluster.client.batch(['a', ...KEYS, 'z'].map((key) => ({ put: { key, value: '' } })))
  return cluster.client
}

test('every kind of scan resumes after any key, in both directions, and stays within its span', async () => {
  const client = await start()
  await using snapshot = await client.snapshot({ prefix: 'k/' })
  const scans: Record<string, (range: ScanRange) => Promise<string[]>> = {
    client: (range) => keysOf(client.scan({ prefix: 'k/', ...range })),
    'own snapshot': (range) => keysOf(client.scan({ prefix: 'k/', ...range }, { snapshot: true })),
    snapshot: (range) => keysOf(snapshot.scan(range)),
    transaction: (range) => client.transact((tx) => keysOf(tx.scan({ prefix: 'k/', ...range }))),
  }
  for (const [name, scan] of Object.entries(scans)) {
    for (const after of [undefined, '', 'a', 'k/', ...KEYS, 'k/b', 'z']) {
      const above = KEYS.filter((key) => after === undefined || key > after)
      const below = KEYS.filter((key) => after === undefined || key < after).reverse()
      const ranges = [{ after }, { after, limit: 2 }, { after, reverse: true }, { after, reverse: true, limit: 2 }]
      expect([name, after, await Promise.all(ranges.map(scan))]).toEqual([
        name,
        after,
        [above, above.slice(0, 2), below, below.slice(0, 2)],
      ])
    }
  }
})

test('a resumed scan in a transaction sees its own writes, and ignores changes to the keys that it skips', async () => {
  const client = await start()
  let attempts = 0
  const keys = await client.transact(async (tx) => {
    attempts++
    for (const key of ['k/0', 'k/n']) tx.put(key, '')
    const found = await keysOf(tx.scan({ prefix: 'k/', after: 'k/m' }))
    await client.put('k/m', 'changed')
    return found
  })
  expect([keys, attempts]).toEqual([['k/n', 'k/x'], 1])
})
