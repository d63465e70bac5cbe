/** The members of a cluster and their stores, as each node sees them. */
import { expect } from '@jest/globals'
import { v1 } from '@base-kv/protocol'
import { type ClusterNode, getAt, noBalancers, startNodes, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'

async function ask(node: ClusterNode, method: string) {
  const channel = node.cluster.channel(node)
  return channel
    .unary(`/basekv.v1.Cluster/${method}`, new Uint8Array(0), { deadlineMs: 5_000 })
    .finally(() => channel.close())
}

const members = async (observer: ClusterNode) => v1.MembersReply.decode(await ask(observer, 'Members')).members

const states = async (observer: ClusterNode) =>
  (await members(observer)).map(({ node, state }) => `${node} ${state}`).sort()

/** Waits until `observer` sees `node` in this state, and returns its entry. */
const sees = (observer: ClusterNode, node: ClusterNode, state: string) =>
  until(`${observer.name} sees ${node.name} ${state}`, async () =>
    (await members(observer)).find((member) => member.node === node.name && member.state === state),
  )

const seesAllAlive = (observer: ClusterNode) =>
  until(`${observer.name} sees every node alive, once`, async () => {
    expect(await states(observer)).toEqual(observer.cluster.nodes.map(({ name }) => `${name} alive`))
    return true
  })

async function startFive(settings = {}) {
  const c = await startNodes(5, { settings })
  for (const node of c.nodes) await seesAllAlive(node)
  return { c, observer: c.named('n1'), node: c.named('n3') }
}

test('all nodes report the same members and the same stores', async () => {
  const { c } = await startFive({ stores: ['kv.store', 'dist.worker'] })
  const expected = c.nodes.flatMap(({ name, address, daemon }) =>
    [...daemon.stores.values()].map(({ id }) => `${name} ${id} ${address}`),
  )
  expect(expected).toHaveLength(10)
  for (const node of c.nodes) {
    await until(`${node.name} knows every store`, async () => {
      const { stores } = v1.LandscapeReply.decode(await ask(node, 'Landscape'))
      const known = stores.map(({ descriptor: store }) => `${store!.node} ${store!.id} ${store!.address}`)
      expect(known.sort()).toEqual(expected.toSorted())
      return true
    })
  }
})

test('a crashed node is dead within 5 s, and alive under a new host ID after its restart', async () => {
  const { observer, node } = await startFive()
  const before = await sees(observer, node, 'alive')
  const startMs = performance.now()
  node.crash()
  await sees(observer, node, 'dead')
  expect(performance.now() - startMs).toBeLessThan(5_000)
  await node.start()
  await seesAllAlive(observer)
  expect((await sees(observer, node, 'alive')).hostId).not.toBe(before.hostId)
})

test('a node has left by the time it has stopped', async () => {
  const { observer, node } = await startFive()
  await node.stop()
  expect(await states(observer)).toEqual(['n1 alive', 'n2 alive', 'n3 left', 'n4 alive', 'n5 alive'])
  await node.start()
  await seesAllAlive(observer)
})

test('a paused node becomes suspect, then dead, and returns with a higher incarnation', async () => {
  const { observer, node } = await startFive()
  node.pause()
  await sees(observer, node, 'suspect')
  const dead = await sees(observer, node, 'dead')
  node.resume()
  await seesAllAlive(observer)
  expect((await sees(observer, node, 'alive')).incarnation).toBeGreaterThan(dead.incarnation ?? 0)
})

test('a further node becomes known to all, and can be given a replica', async () => {
  const { c } = await startFive(noBalancers)
  await c.client.put('early', 'here')
  const added = c.add()
  added.settings = { 'bootstrap.expect': 0 }
  await added.start()
  for (const node of c.nodes) await seesAllAlive(node)
  await c.client.changeReplicas({ rangeId: (await c.leader()).range.id, voters: ['n2', 'n3', 'n6'] })
  await until('the new node has the data', async () => (await getAt(added, 'early', 'stale')) === 'here')
})

test('stores announce the placement version without which nodes of 0.8.0 turn their rules off', async () => {
  const { nodes } = await startNodes(2, { settings: noBalancers })
  const announced = await until('both stores are known', async () => {
    const { stores } = v1.LandscapeReply.decode(await ask(nodes[0]!, 'Landscape'))
    return stores.length === 2 && stores.map(({ descriptor }) => descriptor?.statistics?.['placement.version'])
  })
  expect(announced).toEqual([7, 7])
})
