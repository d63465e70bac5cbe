/** How nodes that know only one seed bootstrap a cluster, and what further nodes and further services get. */
import { expect } from '@jest/globals'
import { v1 } from '@base-kv/protocol'
import { type ClusterNode, commands, noBalancers, NodeCluster, sleep, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'

/** Nodes that have not started. Each knows only `seed`, and expects three nodes to bootstrap. */
function withOneSeed(count: number, seed = 'n1') {
  const c = new NodeCluster(count, { settings: { ...noBalancers, 'bootstrap.expect': 3 } })
  for (const node of c.nodes) node.settings = { 'cluster.seeds': [c.named(seed).address] }
  return c
}

const holders = (c: NodeCluster, service = 'kv.store') =>
  c.running.filter((node) => [...(node.daemon.stores.get(service)?.ranges ?? [])][0]?.confirmed)

async function startAll(c: NodeCluster) {
  await Promise.all(c.nodes.map((node) => node.start()))
  await until('all three serve', () => holders(c).length === 3)
  return c
}

/** The IDs of the stores in this node's landscape. */
async function storesKnownTo(node: ClusterNode) {
  const request = v1.LandscapeRequest.encode({}).finish()
  const reply = await node.cluster.channel(node).unary('/basekv.v1.Cluster/Landscape', request, { deadlineMs: 5_000 })
  return v1.LandscapeReply.decode(reply).stores.flatMap(({ descriptor }) => descriptor?.id ?? [])
}

test('three nodes that know one seed bootstrap one range with three voters', async () => {
  const c = await startAll(withOneSeed(3, 'n2'))
  expect(new Set(c.nodes.map((node) => node.range.id)).size).toBe(1)
})

test('nodes beyond the expected number join without ranges, as does one that starts later', async () => {
  const c = withOneSeed(6)
  const [seed, late] = [c.named('n1'), c.named('n6')]
  await Promise.all(c.others(seed, late).map((node) => node.start()))
  // Without the seed, they cannot find each other.
  await until('a node logs what it waits for', () => c.nodes.some((node) => node.logged('1 of 3 nodes have joined')))
  await seed.start()
  await until('three of them serve', () => holders(c).length === 3)
  expect(holders(c).map(({ name }) => name)).toContain(seed.name)
  await late.start()
  await until('all are known', async () => (await storesKnownTo(holders(c)[0]!)).length === 6)
  expect(holders(c)).toHaveLength(3)
  expect(late.store.epoch).toBeNull()
  // A node without ranges forwards requests.
  for (let i = 0; i < 20; i++) {
    await c.channel(late).unary('/basekv.v1.KV/Put', commands.put('k', 'v'), { deadlineMs: 5_000 })
  }
})

test('a service that is added to a running cluster gets its first range', async () => {
  const c = await startAll(withOneSeed(3))
  const before = c.nodes[0]!.range.id
  for (const node of c.nodes) {
    await node.stop()
    node.settings = { ...node.settings, stores: ['kv.store', 'retain.store'] }
    await node.start()
  }
  await until('the new service serves on all three', () => holders(c, 'retain.store').length === 3)
  await until('the old one does too', () => holders(c).length === 3)
  expect(c.nodes[0]!.range.id).toBe(before)
})

test('a node that cannot read its bootstrap state logs it and does not bootstrap', async () => {
  const c = new NodeCluster(1)
  const node = c.nodes[0]!
  node.disk.files.set('/sim/founding.json', '{"version":1,"serv')
  await node.start()
  await sleep(10_000)
  expect(node.logged('cannot read bootstrap state')).toBe(true)
  expect(node.hasRange).toBe(false)
  await node.stop()
  node.disk.files.delete('/sim/founding.json')
  await node.start()
  await until('it serves', () => holders(c).length === 1)
})

test('a node whose disk was wiped is a new store, and does not bootstrap a cluster of its own', async () => {
  const c = await startAll(withOneSeed(3))
  const seed = c.named('n1')
  const old = seed.store.id
  await seed.stop()
  seed.disk.wipe()
  await seed.start()
  await until('it is known', async () => (await storesKnownTo(c.named('n2'))).includes(seed.store.id))
  expect(seed.store.id).not.toBe(old)
  expect(seed.store.epoch).toBeNull()
  expect(holders(c)).toHaveLength(2)
})
