/** Every cause of a leadership transfer ranks the voters alike, so none undoes another's transfer. */
import { expect } from '@jest/globals'
import { type ClusterNode, lead, noBalancers, sleep, splitAt, startNodes, test } from '@base-kv/sim/nodes'

const DEEP_DEBT_BYTES_PER_SECOND = 256 * 1024

async function start() {
  const c = await startNodes(3, { settings: noBalancers })
  const leader = await c.leader()
  const writeFor = async (seconds: number): Promise<void> => {
    for (let left = 2 * seconds; left > 0; left--, await sleep(500)) await c.client.put('key', 'value')
  }
  const drain = async ({ name }: ClusterNode): Promise<void> => {
    const body = JSON.stringify({ node: name })
    expect((await leader.admin.request('/node/drain', { method: 'PUT', body })).status).toBe(200)
  }
  return { c, leader, others: c.others(leader) as [ClusterNode, ClusterNode], writeFor, drain }
}

test('a manual transfer to a drained node is refused, and leaves no pin', async () => {
  const { leader, others, drain } = await start()
  await drain(others[0])
  const body = JSON.stringify({ to: others[0].name })
  const { status, json } = await leader.admin.request('/store/range/transfer', { method: 'PUT', body })
  expect([status, json]).toMatchObject([503, { detail: expect.stringContaining('is drained') }])
  expect(leader.range.isLeader).toBe(true)
  expect((await leader.admin.request('/store/balancer/pins')).json).toEqual([])
})

test('a voter in deep debt does not return a range to the drained node that it came from', async () => {
  const { leader, others, writeFor, drain } = await start()
  const [indebted, down] = others
  await drain(leader)
  await writeFor(3)
  down.crash()
  indebted.disk.limitWrites(DEEP_DEBT_BYTES_PER_SECOND)
  await writeFor(10)
  const { term } = indebted.range.driver
  await writeFor(20)
  expect(indebted.range.describe()).toMatchObject({ role: 'Leader', term })
})

test('a drained leader that is the only voter with disk space hands over once', async () => {
  const { leader, others, drain } = await start()
  for (const node of others) node.disk.fill('low')
  await sleep(30_000)
  const { term } = leader.range.driver
  await drain(leader)
  await sleep(20_000)
  expect(leader.range.describe()).toMatchObject({ role: 'Follower', term: term + 1 })
})

test('drained voters that have disk space keep the range from one that would refuse writes', async () => {
  const { leader, others, writeFor, drain } = await start()
  others[0].disk.fill('low')
  await sleep(30_000)
  await drain(others[1])
  await drain(leader)
  await writeFor(10)
  expect(others[0].range.isLeader).toBe(false)
})

test.each([0, 1])('a leader that is low on space passes over drained voter %i', async (drained) => {
  const { leader, others, writeFor, drain } = await start()
  await drain(others[drained]!)
  await writeFor(3)
  const { term } = leader.range.driver
  leader.disk.fill('low')
  await sleep(3_000)
  expect(others[1 - drained]!.range.describe()).toMatchObject({ role: 'Leader', term: term + 1 })
})

test.each([0, 1])('a leader that stops passes over drained voter %i', async (drained) => {
  const { leader, others, writeFor, drain } = await start()
  await drain(others[drained]!)
  await writeFor(3)
  const { term } = leader.range.driver
  await leader.stop()
  await sleep(3_000)
  expect(others[1 - drained]!.range.describe()).toMatchObject({ role: 'Leader', term: term + 1 })
})

test('a leader that stops hands over to a less fit voter if there is no other', async () => {
  const { leader, others } = await start()
  for (const node of others) node.disk.fill('low')
  await sleep(30_000)
  await leader.store.handOver(2_000)
  expect(leader.range.isLeader).toBe(false)
})

test('a drain spreads hibernating ranges over equally fit voters', async () => {
  const { c, leader, others, drain } = await start()
  for (const key of 'gnt') await splitAt(c, key)
  for (const key of 'agnt') await lead(c, key, leader)
  await sleep(30_000)
  await drain(leader)
  await sleep(3_000)
  expect(others.map(({ store }) => [...store.ranges].filter(({ isLeader }) => isLeader).length)).toEqual([2, 2])
})
