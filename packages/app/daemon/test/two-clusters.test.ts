/** Empty nodes beside clusters that they must not replace or mix, as during a restore. */
import { expect } from '@jest/globals'
import { type ClusterNode, NodeCluster, sleep, test, text } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'

const SERVICES = ['kv.store', 'inbox.store']

const epochsOf = (node: ClusterNode) => SERVICES.map((name) => node.daemon.stores.get(name)!.epoch?.epoch ?? null)

/** n1 holds data and serves alone, as a restored node does. */
async function startWithData(count: number, seeds: number) {
  const c = new NodeCluster(count, { mayDiverge: true, settings: { stores: SERVICES, 'bootstrap.expect': 3 } })
  const [restored, ...empty] = c.nodes as [ClusterNode, ...ClusterNode[]]
  restored.settings = { 'bootstrap.expect': 1, 'cluster.seeds': [] }
  await restored.start()
  await c.openClient({ endpoints: [restored.address] }).put('kept', 'yes')
  await until('every service has a range', () => !epochsOf(restored).includes(null))
  await restored.stop()
  for (const node of c.nodes) node.settings = { 'cluster.seeds': c.nodes.slice(0, seeds).map(({ address }) => address) }
  return { c, restored, empty }
}

async function expectNoBootstrap(c: NodeCluster, restored: ClusterNode, empty: ClusterNode[]) {
  const original = epochsOf(restored)
  await sleep(55_000)
  for (const node of empty)
    for (const [at, epoch] of epochsOf(node).entries()) expect([null, original[at]]).toContain(epoch)
  await restored.start()
  for (const node of empty) expect(text(await c.openClient({ endpoints: [node.address] }).get('kept'))).toBe('yes')
}

test('the bootstrap waits for a silent seed before another node takes its place', async () => {
  const { c, restored, empty } = await startWithData(4, 3)
  await Promise.all(empty.map((node) => node.start()))
  await expectNoBootstrap(c, restored, empty)
})

test('a seed that never responds does not prevent the bootstrap', async () => {
  const { c, empty } = await startWithData(4, 3)
  await Promise.all(empty.map((node) => node.start()))
  await sleep(90_000)
  await c.openClient({ endpoints: empty.map(({ address }) => address) }).put('new', 'cluster')
  expect(epochsOf(empty[0]!)).not.toContain(null)
})

test('empty nodes that have met the cluster never bootstrap another', async () => {
  const { c, restored, empty } = await startWithData(4, 4)
  restored.settings = { ...restored.settings, 'kvStoreConfig.balanceConfig.balancers': {} }
  await restored.start()
  const [first] = empty as [ClusterNode]
  await first.start()
  await until('the handshake', () => first.logged('connected'))
  await sleep(100)
  restored.crash()
  first.crash()
  restored.settings = { ...first.settings }
  await Promise.all(empty.map((node) => node.start()))
  await expectNoBootstrap(c, restored, empty)
})

test.each([
  [0, 'at random'],
  [3, 'at random'],
  [0, 'in two groups'],
])('nodes with bootstrap.expect %i that meet two clusters %s each join only one', async (expected, order) => {
  const c = new NodeCluster(6, { mayDiverge: true, settings: { stores: SERVICES, 'bootstrap.expect': expected } })
  const [owners, joiners] = [c.nodes.slice(0, 2), c.nodes.slice(2)]
  for (const node of owners) {
    node.settings = { 'bootstrap.expect': 1, 'cluster.seeds': [] }
    await node.start()
    await c.openClient({ endpoints: [node.address] }).put('owner', node.name)
    await until('every service has a range', () => !epochsOf(node).includes(null))
    await node.stop()
    node.settings = {}
  }
  // Too few seeds respond for a bootstrap until a cluster is there.
  for (const node of c.nodes) node.settings = { 'cluster.seeds': c.nodes.slice(0, 3).map(({ address }) => address) }
  await Promise.all(joiners.map((node) => node.start()))
  await sleep(3_000)
  if (order === 'in two groups') {
    // The joiners already know each other, and each cluster meets half of them first.
    c.partition(owners[0]!, [owners[1]!, ...joiners.slice(2)])
    c.partition(owners[1]!, joiners.slice(0, 2))
    c.partition(joiners.slice(0, 2), joiners.slice(2))
  }
  await Promise.all(owners.map((node) => sleep(c.random.below(100)).then(() => node.start())))
  await sleep(1_500)
  c.heal()
  await sleep(90_000)

  const clusters = owners.map(epochsOf)
  const clusterOf = new Map<string, number>()
  for (const node of c.nodes) {
    const held = epochsOf(node).flatMap((epoch, at) => (epoch ? clusters.findIndex((one) => one[at] === epoch) : []))
    expect([[], [0], [1]]).toContainEqual([...new Set(held)])
    const owner = text(await c.openClient({ endpoints: [node.address] }).get('owner'))
    clusterOf.set(
      node.name,
      owners.findIndex(({ name }) => name === owner),
    )
    for (const cluster of held) expect(cluster).toBe(clusterOf.get(node.name))
  }
  // Gossip has the same members as Raft.
  for (const node of c.nodes) {
    const { json } = await node.admin.request('/store/landscape', { headers: { store_name: 'kv.store' } })
    const peers = c.nodes.filter(({ name }) => clusterOf.get(name) === clusterOf.get(node.name))
    expect(json.map(({ id }) => id).sort()).toEqual(peers.map(({ id }) => id).sort())
  }
})
