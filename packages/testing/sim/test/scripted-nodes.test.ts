import { expect } from '@jest/globals'
import { converged, NodeCluster, sleep, startNodes, test, text } from '@base-kv/sim/nodes'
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
