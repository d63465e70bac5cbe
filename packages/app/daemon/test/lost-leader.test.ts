/** Followers replace a leader as soon as its connections close, and only if a majority has lost it. */
import { expect } from '@jest/globals'
import {
  changeReplicas,
  type ClusterNode,
  lead,
  noBalancers,
  type NodeCluster,
  sleep,
  startNodes,
  test,
} from '@base-kv/sim/nodes'

/** No election timer can expire sooner after the last heartbeat. */
const TIMER_MS = 400

const start = (count: number, settings = {}) => startNodes(count, { settings: { ...noBalancers, ...settings } })
const resetLink = (c: NodeCluster, one: ClusterNode, other: ClusterNode) =>
  c.wiring.resetLink(one.machine.number, other.machine.number)

async function elapsedMs(c: NodeCluster, work: () => Promise<unknown>): Promise<number> {
  const beganMs = c.clock.monotonicMs()
  await work()
  return c.clock.monotonicMs() - beganMs
}

test.each([
  [3, 'awake'],
  [3, 'hibernating'],
  [5, 'awake'],
  [5, 'hibernating'],
])('one of %i voters replaces a killed leader at once, in one term, while the range is %s', async (count, state) => {
  const c = await start(count)
  await changeReplicas(c, c.nodes)
  for (let kills = 1; kills <= 5; kills++) {
    await sleep(4_000)
    if (state === 'awake') await c.client.put('key', 'value')
    const leader = await c.leader()
    const { term, isHibernating } = leader.range.driver
    expect(isHibernating).toBe(state === 'hibernating')
    leader.crash()
    expect(await elapsedMs(c, () => c.client.increment('count', 1))).toBeLessThan(60)
    expect((await c.leader()).range.driver.term).toBe(term + 1)
    expect(await c.client.increment('count', 0)).toBe(kills)
    await leader.start()
  }
})

test('an HTTP request to a surviving node follows the new leader at once', async () => {
  const c = await start(3)
  const leader = await c.leader()
  const put = () => c.follower(leader).admin.request('/kv/key', { method: 'PUT', body: 'value' })
  await put()
  await sleep(1_000)
  leader.crash()
  await sleep(3)
  expect(await elapsedMs(c, async () => expect(await put()).toMatchObject({ status: 200 }))).toBeLessThan(30)
})

test('a node without a replica does not wait for gossip to name the new leader', async () => {
  const c = await start(4)
  const [first, , , outsider] = c.nodes as [ClusterNode, ClusterNode, ClusterNode, ClusterNode]
  await changeReplicas(c, c.nodes.slice(0, 3))
  await lead(c, '', first)
  await sleep(10_000)
  const put = () => outsider.admin.request('/kv/key', { method: 'PUT', body: 'value' })
  await put()
  first.crash()
  await sleep(20)
  expect(await elapsedMs(c, async () => expect(await put()).toMatchObject({ status: 200 }))).toBeLessThan(20)
})

test('a node without a replica waits for a living leader, and not for a paused voter', async () => {
  const c = await start(4)
  const [first, second, third, outsider] = c.nodes as [ClusterNode, ClusterNode, ClusterNode, ClusterNode]
  await changeReplicas(c, [first, second, third])
  await lead(c, '', first)
  const put = () => outsider.admin.request('/kv/key', { method: 'PUT', body: 'value' })
  for (const voter of [second, third]) {
    await sleep(10_000)
    await put()
    voter.pause()
    resetLink(c, first, outsider)
    expect(await elapsedMs(c, put)).toBeLessThan(100)
    voter.resume()
  }
})

test('a node without a replica does not forward to a voter that froze as the leader died', async () => {
  const c = await start(6)
  const [leader, outsider] = [c.nodes[0]!, c.nodes[5]!]
  await changeReplicas(c, c.nodes.slice(0, 5))
  await lead(c, '', leader)
  await sleep(10_000)
  const put = () => outsider.admin.request('/kv/key', { method: 'PUT', body: 'value' })
  await put()
  const first = leader.range.driver.config.voters.find(({ store }) => store !== leader.store.id)
  c.nodes.find(({ store }) => store.id === first?.store)!.pause()
  leader.crash()
  await sleep(20)
  expect(await elapsedMs(c, async () => expect(await put()).toMatchObject({ status: 200 }))).toBeLessThan(TIMER_MS)
})

test('a leader keeps leading while one of its links is reset again and again', async () => {
  const c = await start(3)
  await sleep(1_000)
  const leader = await c.leader()
  const { term } = leader.range.driver
  for (let left = 20; left > 0; left--) {
    resetLink(c, leader, c.follower(leader))
    await c.client.put('key', 'value')
    await sleep(30 * left)
  }
  expect(c.nodes.map(({ range }) => range.driver.term)).toEqual([term, term, term])
})

test.each(['from', 'to'])('a reset of only the connections %s the leader elects no other', async (direction) => {
  const c = await start(3)
  await sleep(1_000)
  await c.client.put('key', 'value')
  const leader = await c.leader()
  const { term } = leader.range.driver
  for (const { machine } of c.others(leader)) {
    if (direction === 'from') c.wiring.reset(leader.machine.number, machine.number)
    else c.wiring.reset(machine.number, leader.machine.number)
  }
  await sleep(3_000)
  expect(c.nodes.map(({ range }) => range.driver.term)).toEqual([term, term, term])
})

test.each([0, 150, 400])('a reset of all links of a living leader elects no other, with syncs of %i ms', async (ms) => {
  const c = await start(3)
  await sleep(1_000)
  const leader = await c.leader()
  const { term } = leader.range.driver
  for (const node of c.nodes) node.disk.slow(ms)
  for (const other of c.others(leader)) resetLink(c, leader, other)
  await c.client.put('key', 'value')
  await sleep(3_000)
  expect(c.nodes.map(({ range }) => range.driver.term)).toEqual([term, term, term])
})

test.each([
  ['that comes twice', 0, [60, 0]],
  ['on slow links', 40, [0]],
])('a reset %s elects no other leader', async (_, delayMs, pausesMs) => {
  const c = await start(3)
  for (const node of c.nodes) c.degradeLinks(node, { delayMs })
  await sleep(13_000)
  const leader = await c.leader()
  const { term } = leader.range.driver
  for (const pauseMs of pausesMs) {
    for (const other of c.others(leader)) resetLink(c, leader, other)
    await sleep(pauseMs)
  }
  await sleep(3_000)
  expect(c.nodes.map(({ range }) => range.driver.term)).toEqual([term, term, term])
})

test('a living leader that refuses its followers for a moment is replaced in one election', async () => {
  const c = await start(3)
  await sleep(1_000)
  const leader = await c.leader()
  const { term } = leader.range.driver
  c.refuseConnections(leader)
  for (const other of c.others(leader)) resetLink(c, leader, other)
  await sleep(50)
  c.heal()
  await sleep(3_000)
  await c.client.put('key', 'value')
  expect(c.nodes.map(({ range }) => range.driver.term)).toEqual([term + 1, term + 1, term + 1])
})

test('a killed leader whose address no longer answers is replaced without an election timeout', async () => {
  const c = await start(3)
  await sleep(1_000)
  await c.client.put('key', 'value')
  const leader = await c.leader()
  c.partitionOneWay(c.others(leader), leader)
  leader.crash()
  expect(await elapsedMs(c, () => c.leader())).toBeLessThan(100)
})

test('followers wait for the lease of their leader, even if lease reads are disabled on their own nodes', async () => {
  const c = await start(3)
  const [leader] = c.nodes as [ClusterNode]
  await leader.stop()
  leader.settings = { 'raft.lease': true }
  await leader.start()
  await sleep(2_000)
  await lead(c, '', leader)
  await c.client.put('key', 'value')
  leader.crash()
  expect(await elapsedMs(c, () => c.leader())).toBeGreaterThan(TIMER_MS)
})

test('a silent leader is replaced after the election timeout', async () => {
  const c = await start(3)
  await c.client.put('key', 'value')
  const leader = await c.leader()
  leader.pause()
  expect(await elapsedMs(c, () => c.leader(c.others(leader)))).toBeGreaterThan(TIMER_MS)
})
