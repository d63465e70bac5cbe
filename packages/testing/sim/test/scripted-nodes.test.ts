import { expect } from '@jest/globals'
import { ClientLoad, converged, NodeCluster, sleep, startNodes, test, text } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'

test('a client outlives the crash and restart of the leader', async () => {
  const c = await startNodes(3)
  await c.client.put('a', '1')
  const leader = await c.leader()
  leader.crash()
  await c.client.put('b', '2')
  await leader.start()
  expect(text(await c.openClient({ endpoints: [leader.address] }).get('a'))).toBe('1')
  await leader.stop()
  await leader.start()
  expect(await converged(c)).toHaveLength(2)
})

test('a partition between the leader and one follower leaves every node serving', async () => {
  const c = await startNodes(3)
  const leader = await c.leader()
  c.partition(leader, c.follower(leader))
  await sleep(10_000)
  for (const node of c.nodes) await c.openClient({ endpoints: [node.address] }).put(node.name, '1')
  expect(await c.client.count()).toBe(3)
})

test('a paused leader is replaced, and follows after it resumes', async () => {
  const c = await startNodes(3)
  const paused = await c.leader()
  paused.pause()
  await c.client.put('a', '1')
  paused.resume()
  expect(await converged(c)).toEqual(['a=1'])
})

test('a node hosts several services, each with files of its own', async () => {
  const c = await startNodes(1, { settings: { stores: ['kv.store', 'retain.store'] } })
  const node = c.nodes[0]!
  const retained = () => [...node.daemon.stores.get('retain.store')!.ranges][0]
  const { id } = await until('the second service has a range', retained)
  node.crash()
  await node.start()
  expect(retained()?.id).toBe(id)
  expect(node.daemon.stores.get('retain.store')!.id).not.toBe(node.id)
})

test('a start that fails rejects with its error', async () => {
  const c = new NodeCluster(1, { settings: { 'raft.tickMs': 'soon' } })
  await expect(c.nodes[0]!.start()).rejects.toMatchObject({ code: 'BadConfig' })
  expect(c.running).toEqual([])
})

test('a node serves its admin API, also after a restart', async () => {
  const c = await startNodes(1)
  const node = c.nodes[0]!
  expect(await node.admin.request('/stores')).toMatchObject({ status: 200, json: ['kv.store'] })
  await node.stop()
  await expect(node.admin.request('/stores')).rejects.toMatchObject({ code: 'Unreachable' })
  await node.start()
  await until('the range is in the landscape', async () => (await node.admin.request('/readyz?strict')).status === 200)
  // This route calls the node through a client of its own.
  const split = await node.admin.request('/store/range/split', { method: 'PUT', body: '{"key":"m"}' })
  expect(split).toMatchObject({ status: 200 })
  expect(await c.ranges()).toHaveLength(2)
})

test('ClientLoad detects a lost write', async () => {
  const c = await startNodes(1)
  const load = new ClientLoad(c.client)
  await load.progress()
  await c.client.delete('writers/3/1')
  await expect(load.stop()).rejects.toThrow('acknowledged writes are lost: writers/3/1')
})
