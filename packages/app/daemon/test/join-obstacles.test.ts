/** A node that cannot join names the cause. */
import { expect } from '@jest/globals'
import { NodeCluster, sleep, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'

const problemsOf = async ({ admin }) => (await admin.request('/cluster/health')).json.problems
const names = (node, pattern) =>
  until(`${node.name} names the cause`, async () =>
    (await problemsOf(node)).find(({ message }) => pattern.test(message)),
  )
const recovers = (cluster) =>
  until('no problem is left', async () => (await Promise.all(cluster.nodes.map(problemsOf))).flat().length === 0)

test('a different secret is named on both sides, instead of asking for more nodes', async () => {
  const cluster = new NodeCluster(3, { settings: { 'cluster.secret': 'the-secret-of-the-cluster' } })
  const [first, , third] = cluster.nodes
  first.settings = { 'cluster.seeds': [first.address] }
  third.settings = { 'cluster.secret': 'the-secret-of-another-cluster' }
  await Promise.all(cluster.nodes.map((node) => node.start()))
  for (const node of cluster.nodes) {
    const problem = await names(node, /different cluster\.secret/)
    expect(problem).toMatchObject({ code: 'NotBootstrapped', hint: expect.stringContaining('the same cluster.secret') })
  }
  await third.stop()
  third.settings = {}
  await third.start()
  await recovers(cluster)
})

test('blocked UDP is named on both sides, until it is allowed', async () => {
  const cluster = new NodeCluster(3)
  cluster.wiring.withoutUdp.add(cluster.nodes[2].machine.number)
  await Promise.all(cluster.nodes.map((node) => node.start()))
  await sleep(15_000)
  for (const node of cluster.nodes) await names(node, /gossip over UDP is blocked/)
  cluster.wiring.withoutUdp.clear()
  await recovers(cluster)
})
