/** The node that bootstrapped a cluster loses its disk, and starts again with the same settings. */
import { describe, expect } from '@jest/globals'
import type { ClusterHealth } from '@base-kv/health'
import { type ClusterNode, NodeCluster, sleep, test, text } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'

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

test.each([60_000, 62_000])('it joins after its packets were dropped for %i ms', async (outageMs) => {
  const { c, first, peers } = await loseFirstDisk()
  c.isolate(first)
  await sleep(outageMs)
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

test('it refuses HTTP requests for keys until it has met a peer', async () => {
  const { first, peers } = await loseFirstDisk()
  for (const node of peers) node.pause()
  await first.start()
  const startedMs = Date.now()
  expect((await first.admin.request('/kv/kept')).status).toBe(503)
  expect(Date.now() - startedMs).toBeLessThan(100)
  for (const node of peers) node.resume()
  await sleep(2_000)
  expect((await first.admin.request('/kv/kept')).status).toBe(200)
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

describe('peers that arrive after it has acknowledged a write', () => {
  const REPORT = /^node n1 lost its disk and served a second, empty cluster from (\S+) to (\S+): .* kept in \/sim$/

  const conflictsOf = async (node: ClusterNode) =>
    (await healthOf(node)).problems.filter(({ code }) => code === 'IdentityConflict')

  async function expectReport(nodes: readonly ClusterNode[], isShown: boolean) {
    const report = {
      node: 'n1',
      message: expect.stringMatching(REPORT),
      hint: expect.stringContaining('do not delete'),
    }
    for (const node of nodes) expect(await conflictsOf(node)).toMatchObject(isShown ? [report] : [])
  }

  async function serveSecondCluster() {
    const { c, first, peers } = await loseFirstDisk()
    c.isolate(first)
    await first.start()
    await clientOf(first).put('stray', 'yes')
    return { c, first, peers }
  }

  async function loseWrite() {
    const { c, first, peers } = await serveSecondCluster()
    const writtenMs = Date.now()
    c.heal()
    await first.ended()
    await sleep(2_000)
    return { c, first, peers, writtenMs }
  }

  test('every node says what was lost, even after restarts, until the node has rejoined', async () => {
    const { first, peers, writtenMs } = await loseWrite()
    await expectReport(peers, true)
    const [, from, to] = REPORT.exec((await conflictsOf(peers[0]))[0]!.message)!
    expect([Date.parse(from!) <= writtenMs, writtenMs <= Date.parse(to!)]).toEqual([true, true])

    for (const node of peers) node.crash()
    await Promise.all(peers.map((node) => node.start()))
    await sleep(90_000)
    await expectReport(peers, true)

    first.disk.wipe()
    await first.start()
    await replicated(peers[0])
    await expectReport([first, ...peers], false)
    first.crash()
    await sleep(10_000)
    await expectReport(peers, false)
  })

  test('the report ends when the node is removed', async () => {
    const { c, peers } = await loseWrite()
    const spare = c.add()
    spare.settings = { 'cluster.seeds': [peers[0].address] }
    await spare.start()
    await sleep(5_000)
    await expectReport([spare], true)
    await peers[0].admin.request('/node/decommission', { method: 'PUT', body: JSON.stringify({ node: 'n1' }) })
    await replicated(spare)
    await expectReport([spare, ...peers], false)
  })

  test('the report ends after a week', async () => {
    const { peers } = await loseWrite()
    for (const { machine } of peers) machine.wallSkewMs = 7 * 24 * 3_600_000
    await sleep(10_000)
    await expectReport(peers, false)
  })

  test('a refused start repeats a report that did not arrive', async () => {
    const { c, first, peers } = await serveSecondCluster()
    c.heal()
    await until('a peer has found it', () => first.logged('this node must stop serving'))
    c.isolate(first)
    await first.ended()
    c.heal()
    await sleep(10_000)
    await expectReport(peers, false)
    await expect(first.start()).rejects.toMatchObject({ code: 'BadConfig' })
    await sleep(2_000)
    await expectReport(peers, true)
  })
})
