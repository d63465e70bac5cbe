/** Re-creating and retiring lost services on real storage. The cases are in packages/app/cli/test/cluster-recover.test.ts. */
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { TestCluster } from '../harness/cluster.ts'

test('after one service is re-created and another retired, the cluster is healthy and can be backed up', async () => {
  await using cluster = await TestCluster.reserve({ nodes: 2, failover: true })
  const alone = { bootstrap: { expect: 1 }, cluster: { seeds: [] } }
  cluster.startNode('n1', { settings: alone, env: { BASE_KV_STORES: 'kv.store,retain.store,dist.worker' } })
  await cluster.kv.put('key', 'old')
  const joinOnly = { bootstrap: { expect: 0 } }
  cluster.startNode('n2', { settings: joinOnly, env: { BASE_KV_STORES: 'dist.worker' } })
  await cluster.health('n2', /^healthy: 2 of 2/)
  await until('n2 has a replica', async () => (await cluster.range('dist.worker')).voters.length === 2)
  await cluster.wipe('n1')
  await cluster.health('n2', /^unavailable/)
  const { code, stdout } = await cluster.run(['status', '-o', 'table'])
  expect([code, stdout]).toEqual([69, expect.stringContaining('kv.store: no reachable node holds all keys')])

  await cluster.stop('n2')
  const withKv = { settings: joinOnly, env: { BASE_KV_STORES: 'kv.store,dist.worker' } }
  cluster.startNode('n2', withKv)
  await cluster.health('n2', /^unavailable/)
  await cluster.ok('cluster recover --lost n1 --recreate kv.store --retire retain.store --accept-data-loss'.split(' '))
  await cluster.health('n2', /^degraded: 1 of 1/)
  await cluster.ok(['cluster', 'accept-size'])
  await cluster.health('n2', /^healthy: 1 of 1/)
  const client = cluster.client({ timeoutMs: 60_000, unreachablePatienceMs: 60_000 })
  expect(await client.get('key')).toBeUndefined()
  await until('transactions work', () => client.txn({ writes: [{ put: { key: 'key', value: 'new' } }] }))

  await cluster.stop('n2', 'SIGKILL')
  cluster.startNode('n2', withKv)
  expect(Buffer.from((await client.get('key'))!).toString()).toBe('new')
  await cluster.ready('n2')
  await cluster.ok(['backup', 'create', join(cluster.folder, 'backup')])
}, 120_000)
