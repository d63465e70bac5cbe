/** A voter whose flush hangs can acknowledge entries, but should not lead. */
import { expect } from '@jest/globals'
import { type ClusterNode, lead, noBalancers, sleep, splitAt, startNodes, test } from '@base-kv/sim/nodes'

async function start() {
  const c = await startNodes(3, { settings: { ...noBalancers, 'storage.flushAgeMs': 20 } })
  const leader = await c.leader()
  const [hung, healthy] = c.others(leader) as [ClusterNode, ClusterNode]
  const writeFor = async (seconds: number): Promise<void> => {
    for (let left = 2 * seconds; left > 0; left--, await sleep(500)) await c.client.put('key', 'value')
  }
  hung.disk.hold('data')
  await writeFor(7)
  return { c, leader, healthy, writeFor }
}

test('a leader whose log hangs gives way to a quorum that includes a voter with a hung flush', async () => {
  const { c, leader } = await start()
  leader.disk.hold('log')
  await c.client.put('key', 'after', { timeoutMs: 30_000 })
  expect(leader.range.isLeader).toBe(false)
})

test('a leader in deep debt does not hand over to a voter with a hung flush', async () => {
  const { leader, healthy, writeFor } = await start()
  const { term } = leader.range.driver
  healthy.crash()
  leader.disk.limitWrites(100_000)
  await writeFor(10)
  expect(leader.range.driver.term).toBe(term)
})

test('a leader also gives way in a range whose write arrives after its log began to hang', async () => {
  const c = await startNodes(3, { settings: { ...noBalancers, 'storage.flushAgeMs': 20 } })
  const [leader, hung] = c.nodes as [ClusterNode, ClusterNode]
  await splitAt(c, 'm')
  for (const key of ['a', 'z']) await lead(c, key, leader)
  // The voter needs a flush to create the right half.
  await sleep(1_000)
  hung.disk.hold('data')
  for (let left = 14; left > 0; left--, await sleep(500)) await c.client.put('z', 'value')
  leader.disk.hold('log')
  const first = c.client.put('a', 'after', { timeoutMs: 30_000 })
  await sleep(500)
  await Promise.all([first, c.client.put('z', 'after', { timeoutMs: 30_000 })])
  expect(leader.rangeAt('z')?.isLeader).toBe(false)
})

test('a leader that is low on space does not hand over to a voter with a hung flush', async () => {
  const { leader, healthy } = await start()
  const { term } = leader.range.driver
  healthy.crash()
  leader.disk.fill('low')
  await sleep(7_000)
  expect(leader.range.driver.term).toBe(term)
})

test('a drained leader keeps a writable range if the only other choice is low on space', async () => {
  const { leader, healthy, writeFor } = await start()
  const { term } = leader.range.driver
  healthy.disk.fill('low')
  // The drain learns of each change from the store's next descriptor.
  await writeFor(7)
  const body = JSON.stringify({ node: leader.name })
  expect((await leader.admin.request('/node/drain', { method: 'PUT', body })).status).toBe(200)
  await writeFor(3)
  expect(leader.range.driver.term).toBe(term)
  healthy.disk.repair()
  await writeFor(7)
  expect(healthy.range.isLeader).toBe(true)
})
