/** Operators split and merge ranges while clients write and nodes crash. No client request fails. */
import { expect } from '@jest/globals'
import { rangesMeetingAt } from '@base-kv/client/internal'
import {
  ClientLoad,
  converged,
  noBalancers,
  type NodeCluster,
  retry,
  sleep,
  startKeys,
  startNodes,
  test,
  text,
  withBalancers,
} from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'

const settings = withBalancers({ 'replica-count': {}, 'range-leader': {} })

const isBoundary = async (c: NodeCluster, key: string) => text((await c.leaderOf(key)).range.boundary?.start) === key

/** An attempt whose outcome is unknown may have been applied, so each attempt checks the boundary first. */
const split = (c: NodeCluster, key: string) =>
  retry(`the split at ${key}`, async () => (await isBoundary(c, key)) || c.client.split({ key }))

const merge = (c: NodeCluster, key: string) =>
  until(`the merge at ${key}`, async () => {
    if (await isBoundary(c, key)) await c.client.merge(await rangesMeetingAt(c.client, key))
    return !(await isBoundary(c, key))
  })

test('ranges split under load while the leader is down, and it gets all of them after its restart', async () => {
  const c = await startNodes(3, { settings })
  const load = new ClientLoad(c.client)
  await load.progress()
  for (const key of ['writers/3/', 'writers/7/']) await c.client.split({ key })
  const victim = await c.leader()
  victim.crash()
  for (const key of ['writers/1/', 'writers/5/', 'm', 'z']) await split(c, key)
  await load.progress()
  await victim.start()
  await split(c, 'chain/4')
  await load.progress()
  await load.stop()
  await converged(c)
  expect(startKeys(victim)).toEqual(['', 'chain/4', 'm', 'writers/1/', 'writers/3/', 'writers/5/', 'writers/7/', 'z'])
})

test('ranges merge under load, although a leader crashes during one merge', async () => {
  const c = await startNodes(3, { settings })
  const load = new ClientLoad(c.client)
  await load.progress()
  for (const key of ['writers/3/', 'writers/7/', 'chain/4']) await c.client.split({ key })
  await merge(c, 'chain/4')
  await load.progress()

  const victim = (await c.leaderOf(c.random.pick(['writers/3/', 'writers/7/']))).node
  const neighbours = await rangesMeetingAt(c.client, 'writers/7/')
  const interrupted = Promise.allSettled([c.client.merge(neighbours)])
  await sleep(c.random.between(0, 30))
  victim.crash()
  await load.progress()
  await victim.start()
  await interrupted
  for (const key of ['writers/7/', 'writers/3/']) await merge(c, key)

  for (const key of ['chain/2', 'chain/6', 'writers/5/']) {
    await c.client.split({ key })
    await load.progress(1)
    await merge(c, key)
  }
  await load.progress()
  await load.stop()
  await converged(c)
  expect(c.nodes.map(startKeys)).toEqual([[''], [''], ['']])
})

test('ranges on different stores are moved to the same ones before they merge', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  for (const key of ['a', 'z']) await c.client.put(key, '1')
  const { left, rightId } = await c.client.split({ key: 'm' })
  await c.client.changeReplicas({ rangeId: rightId, voters: ['n2', 'n3'] })
  await until('n1 has removed its replica', () => !c.named('n1').rangeAt('z'))
  await c.client.merge({ leftId: left.id!, rightId })
  expect(await converged(c)).toEqual(['a=1', 'z=1'])
  expect((await c.ranges()).map(({ id, replicas }) => [id, replicas.length])).toEqual([[left.id, 3]])
})
