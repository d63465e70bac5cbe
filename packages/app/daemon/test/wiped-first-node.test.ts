/** The node that founded a cluster loses its disk, and starts again with the same settings. */
import { expect } from '@jest/globals'
import type { ClusterHealth } from '@base-kv/health/internal'
import { type ClusterNode, NodeCluster, sleep, test, text } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit/internal'

const DEFAULTS = { 'bootstrap.expect': undefined, 'cluster.seeds': undefined }

const clientOf = (node: ClusterNode) => node.cluster.openClient({ endpoints: [node.address] })

const healthOf = async (node: ClusterNode) => (await node.admin.request<ClusterHealth>('/cluster/health')).json

const replicated = (node: ClusterNode) =>
  until('the range has three voters', async () => {
    await sleep(250)
    return /^healthy: .* any one node may fail/.test((await healthOf(node)).summary)
  })

/** n1 starts with the default settings, two nodes join it, and it loses its disk. */
async function loseFirstDisk() {
  const c = new NodeCluster(1, { mayDiverge: true, settings: { 'bootstrap.expect': 0 } })
  const [first, ...peers] = [c.named('n1'), c.add(), c.add()]
  first.settings = DEFAULTS
  await Promise.all(c.nodes.map((node) => node.start()))
  await c.client.put('kept', 'yes')
  await replicated(peers[0])
  first.crash()
  first.disk.wipe()
  return { c, first, peers }
}

/** Its first read and its first write go to the original cluster. */
async function expectJoins(first: ClusterNode, peer: ClusterNode) {
  const [kept] = await Promise.all([clientOf(first).get('kept'), clientOf(first).put('new', 'yes')])
  expect([text(kept), text(await clientOf(peer).get('new'))]).toEqual(['yes', 'yes'])
}

test.each([1_500, 3_000])('it joins peers that are %i ms late', async (lateMs) => {
  const { first, peers } = await loseFirstDisk()
  await sleep(6_000)
  for (const node of peers) node.pause()
  await first.start()
  void sleep(lateMs).then(() => peers.forEach((node) => node.resume()))
  await expectJoins(first, peers[0])
})

test.each([0, 1_000, 2_000, 3_000])('it joins after its packets were dropped for 5 minutes and %i ms', async (ms) => {
  const { c, first, peers } = await loseFirstDisk()
  c.isolate(first)
  await sleep(300_000 + ms)
  await first.start()
  c.heal()
  await expectJoins(first, peers[0])
})

test.each(['crash', 'pause'])('a %s does not shorten the wait', async (fault) => {
  const { first, peers } = await loseFirstDisk()
  for (const node of peers) node.pause()
  await first.start()
  await sleep(1_500)
  if (fault === 'crash') first.crash()
  else first.pause()
  await sleep(10_000)
  if (fault === 'crash') await first.start()
  else first.resume()
  void sleep(1_500).then(() => peers.forEach((node) => node.resume()))
  await expectJoins(first, peers[0])
})

test('three seeds that have all lost their disks wait for a fourth node too', async () => {
  const c = new NodeCluster(3, { mayDiverge: true })
  const [seeds, survivor] = [[...c.nodes], c.add()]
  survivor.settings = { 'bootstrap.expect': 0 }
  await Promise.all(c.nodes.map((node) => node.start()))
  await replicated(survivor)
  survivor.pause()
  for (const node of seeds) node.crash()
  for (const node of seeds) node.disk.wipe()
  await Promise.all(seeds.map((node) => node.start()))
  await sleep(2_000)
  survivor.resume()
  await sleep(15_000)
  for (const node of seeds) expect((await healthOf(node)).status).toBe('unavailable')
})

test('without former peers, it serves its first request within the default timeout', async () => {
  const c = new NodeCluster(1, { settings: DEFAULTS })
  const node = c.named('n1')
  node.disk.wipe()
  await node.start()
  await clientOf(node).put('new', 'yes', { timeoutMs: 5_000 })
  expect(text(await c.client.get('new'))).toBe('yes')
})
