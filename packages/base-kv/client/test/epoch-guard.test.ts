import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { assessHealth, observeCluster } from '@base-kv/health'
import { type SnapshotClient, openClient } from '../src/internal.ts'
import { FakeCluster } from './fake-cluster.ts'

let original: FakeCluster
let second: FakeCluster
let client: SnapshotClient

beforeEach(async () => {
  original = await FakeCluster.start(2)
  original.map.set('kept', Buffer.from('yes'))
  second = await FakeCluster.start(1)
  const seed = second.nodes[0]!
  const { store } = seed.describe()
  const ranges = [{ ...store!.ranges![0], id: '2_0', term: 99, leader: 'second' }]
  seed.describe = () => ({ store: { ...store, id: 'second', epoch: '2', ranges } })
  client = openClient({ endpoints: [...second.endpoints, ...original.endpoints], unreachablePatienceMs: 200 })
})
afterEach(async () => {
  client.close()
  await Promise.all([original.stop(), second.stop()])
})

test('a client ignores a second cluster among its endpoints, and health reports it', async () => {
  expect(Buffer.from((await client.get('kept'))!).toString()).toBe('yes')
  const description = await client.describe()
  expect(description.ranges.map(({ rangeId }) => rangeId)).toEqual(['1_1'])
  expect(assessHealth(observeCluster([description])).problems).toMatchObject([{ code: 'IdentityConflict' }])
})

test('a client does not fail over to another cluster', async () => {
  await client.get('kept')
  await original.stop()
  await expect(client.get('kept')).rejects.toThrow('belongs to another cluster')
  expect(second.nodes[0]!.ops).toBe(0)
})
