/** What the commands and the routes behind the dashboard say during a bootstrap, a join and an outage. */
import { expect, jest } from '@jest/globals'
import { NodePeers } from '@base-kv/server'
import { type ClusterNode, NodeCluster, noBalancers, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { ok, run } from './simulated-cli.ts'

const NEW = /bootstrap|new cluster|not joined a cluster/i

const answerOf = async (node: ClusterNode, path: string) => JSON.stringify((await node.admin.request(path)).json)

/** n1, n2 and n3 hold the data. n4 has joined, and holds nothing. */
async function withEmptyNode() {
  const c = await startNodes(3, { settings: noBalancers })
  await c.client.put('a', 'b')
  await c.add().start()
  await sleep(20_000)
  return c
}

for (const down of ['n1 n2', 'n2 n3', 'n1 n3 n4', 'n1 n2 n3']) {
  for (const restarts of [false, true]) {
    test(`without ${down}, the ${restarts ? 'restarted ' : ''}survivors ask for the missing nodes`, async () => {
      const c = await withEmptyNode()
      const survivors = c.nodes.filter(({ name }) => !down.includes(name))
      for (const node of restarts ? c.nodes : c.others(...survivors)) node.crash()
      if (restarts) for (const node of survivors) await node.start()
      await sleep(20_000)

      const status = await run(c, 'status -o table')
      expect(status.code).toBe(69)
      expect(status.stdout).not.toMatch(/^\? /m)
      for (const node of survivors) {
        const { nodes } = (await node.admin.request('/store/placement?store_name=kv.store')).json
        expect(nodes).toMatchObject(c.nodes.map(({ name }) => ({ name, up: !down.includes(name) })))
      }
      const reports = [status.stdout]
      for (const node of survivors)
        reports.push(await answerOf(node, '/cluster/health'), await answerOf(node, '/readyz?strict'))
      for (const report of reports) {
        expect(report).toContain('start the missing nodes')
        expect(report).not.toMatch(NEW)
        expect(report).not.toContain('node decommission')
      }
      for (const line of ['get a', 'put a c', 'scan']) {
        const { code, stderr } = await run(c, `${line} --timeout 2s`)
        expect(code).not.toBe(0)
        expect(stderr).toMatch(/base-kv (status|cluster up)/)
        expect(stderr).not.toMatch(NEW)
      }
      const list = await run(c, 'range list')
      expect(list.stdout === '[]\n').toBe(list.stderr.includes('base-kv status'))
    })
  }
}

test('a cluster that is forming gets no recovery advice', async () => {
  const c = new NodeCluster(3)
  for (const node of c.nodes.slice(0, 2)) await node.start()
  await sleep(20_000)
  const { stdout } = await run(c, 'status -o table')
  expect(stdout).toContain('bootstrap.expect')
  expect(stdout).not.toContain('recover')
  expect((await run(c, 'put a b --timeout 2s')).stderr).toContain('no reachable node has a range for this key')
  await c.named('n3').start()
  for (let round = 0; round < 300; round++) {
    for (const node of c.nodes)
      for (const path of ['/cluster/health', '/readyz?strict'])
        expect(await answerOf(node, path)).not.toContain('recover')
    await sleep(10)
  }
})

test('the balancers wait for the handshake of a node that gossip has announced', async () => {
  const c = await startNodes(2)
  const { known } = NodePeers.prototype
  let isLate = true
  using _ = jest.spyOn(NodePeers.prototype, 'known').mockImplementation(function (this: NodePeers) {
    return known.call(this).filter(({ node }) => !isLate || node !== 'n3')
  })
  await c.add().start()
  await sleep(3_000)
  isLate = false
  await until('n3 is a voter', async () => (await c.ranges())[0]?.voters.length === 3)
  expect(await ok(c, 'balancer log')).not.toContain('failed')
})
