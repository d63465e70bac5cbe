/** Nodes crash and stop under load: writes continue, none is lost or applied twice, and restarted nodes catch up. */
import { expect } from '@jest/globals'
import { ClientLoad, converged, sleep, startNodes, test, text } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'

const ELECTION_TIMEOUT_MS = 500

test('each node crashes once and the leader three times, and no client request fails', async () => {
  const c = await startNodes(3)
  const load = new ClientLoad(c.client)
  await load.progress()
  for (const name of ['leader', 'n1', 'n2', 'leader', 'n3', 'leader']) {
    const victim = name === 'leader' ? await c.leader() : c.named(name)
    victim.crash()
    await load.progress()
    await victim.start()
    const { commit } = (await c.leader()).range.describe()
    await until(`${victim.name} catches up`, () => victim.range.describe().applied >= commit)
    await load.progress()
  }
  await load.stop()
  await converged(c)
})

test('a compare-and-set whose leader crashes before it responds is applied once, and returns its first result', async () => {
  const c = await startNodes(3)
  await c.client.put('k', '0')
  await converged(c)
  const leader = await c.leader()
  const index = leader.range.describe().lastIndex + 1
  // The followers get the entry, but the leader never learns that they have it.
  for (const follower of c.others(leader)) c.partitionOneWay(follower, leader)
  const result = c.client.compareAndSet('k', { expect: '0', value: '1' })
  await until('the followers have the entry', () =>
    c.others(leader).every((node) => node.range.describe().lastIndex >= index),
  )
  leader.crash()
  expect(await result).toEqual({ succeeded: true })
  expect(text(await c.client.get('k'))).toBe('1')
})

test('all nodes crash at once, and every acknowledged write is there after the restart', async () => {
  const c = await startNodes(3)
  const load = new ClientLoad(c.client)
  await load.progress(15)
  for (const node of c.nodes) node.crash()
  await sleep(1_000)
  await Promise.all(c.nodes.map((node) => node.start()))
  await load.progress()
  await load.stop()
})

test('a leader that stops transfers its leadership first, in less than an election timeout', async () => {
  const c = await startNodes(3)
  const load = new ClientLoad(c.client)
  await load.progress()
  const leader = await c.leader()
  const { term } = leader.range.describe()
  const startMs = performance.now()
  const stopped = leader.stop()
  const successor = await c.leader(c.others(leader))
  // Followers start no election of their own this soon after a heartbeat.
  expect(performance.now() - startMs).toBeLessThan(ELECTION_TIMEOUT_MS / 2)
  expect(successor.range.describe().term).toBe(term + 1)
  await stopped
  expect(performance.now() - startMs).toBeLessThan(1_000)
  expect(leader.lines).toContainEqual(
    expect.objectContaining({ message: 'follows', fields: expect.objectContaining({ term: term + 1 }) }),
  )
  await load.progress()
  await load.stop()
})
