/** Health, readiness and the safety checks when running nodes cannot reach each other. */
import { expect } from '@jest/globals'
import type { ClusterHealth } from '@base-kv/health'
import { type ClusterNode, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'

const health = async ({ admin }: ClusterNode) => (await admin.request<ClusterHealth>('/cluster/health')).json
const status = async ({ admin }: ClusterNode, path: string) => (await admin.request(path)).status
const canStop = async (asked: ClusterNode, { name }: ClusterNode) =>
  (await asked.admin.request<{ canStop: boolean; reasons: string[]; hint?: string }>(`/node/can-stop?node=${name}`))
    .json
const decommission = (asked: ClusterNode, { name }: ClusterNode) =>
  asked.admin.request('/node/decommission', { method: 'PUT', body: JSON.stringify({ node: name }) })

async function startThree() {
  const c = await startNodes(3)
  await c.client.put('key', 'value')
  const leader = await c.leader()
  const [first, second] = c.others(leader) as [ClusterNode, ClusterNode]
  await until('the cluster is healthy', async () => (await health(leader)).faultTolerance === 1)
  return { c, leader, first, second }
}

test.each(['partition', 'partitionOneWay'] as const)(
  'after a %s of two followers, the third node must stay',
  async (cut) => {
    const { c, leader, first, second } = await startThree()
    c[cut](first, second)
    await sleep(30_000)
    for (const node of c.nodes) {
      const { status: state, faultTolerance, problems } = await health(node)
      expect([state, faultTolerance, problems[0]!.code]).toEqual(['degraded', 0, 'LinkDown'])
      expect((await canStop(node, leader)).canStop).toBe(false)
    }
    for (const asked of c.nodes) {
      for (const node of c.nodes)
        expect((await canStop(asked, node)).hint ?? 'check the network').toContain('check the network')
    }
    expect((await canStop(leader, leader)).reasons[0]).toContain('cannot reach each other')
    expect((await canStop(leader, first)).canStop).toBe(true)
    expect(await decommission(leader, leader)).toMatchObject({
      status: 409,
      text: expect.stringContaining('cannot reach'),
    })
    expect(await Promise.all([leader, first, second].map((node) => status(node, '/readyz?strict')))).toEqual([
      200, 503, 503,
    ])

    c.heal()
    await until('the cluster is healthy again', async () => (await health(leader)).faultTolerance === 1)
    await until('the nodes are ready', async () => (await status(first, '/readyz?strict')) === 200)
    expect((await canStop(leader, leader)).canStop).toBe(true)
  },
)

test('a crashed node is no link fault, and leaves the others ready', async () => {
  const { leader, first, second } = await startThree()
  second.crash()
  for (let seconds = 0; seconds < 30; seconds++) {
    await sleep(1_000)
    expect(await status(first, '/readyz?strict')).toBe(200)
    expect((await health(leader)).problems.map(({ code }) => code)).not.toContain('LinkDown')
  }
})

test('a node cannot stop if writes would then depend on a low disk', async () => {
  const { leader, first, second } = await startThree()
  first.disk.fill('low')
  await sleep(2_000)
  expect((await canStop(leader, second)).reasons[0]).toContain('low on disk space')
  expect((await canStop(leader, first)).canStop).toBe(true)
})

test('a low disk counts against fault tolerance and a decommission, and health says when writes are rejected', async () => {
  const { leader, first, second } = await startThree()
  first.disk.fill('low')
  await until('no node may fail', async () => (await health(leader)).faultTolerance === 0)
  expect(await decommission(leader, second)).toMatchObject({
    status: 409,
    text: expect.stringContaining('low on disk'),
  })
  expect((await health(leader)).summary).not.toContain('rejects writes')
  second.crash()
  await until('health says so', async () => (await health(leader)).summary.includes('rejects writes'))
})

test('a decommissioned node is not ready', async () => {
  const { leader, first } = await startThree()
  for (const node of [leader, first]) await until('it is ready', async () => (await status(node, '/readyz')) === 200)
  expect((await decommission(leader, first)).status).toBeLessThan(300)
  await until('it is not ready', async () => (await status(first, '/readyz')) === 503)
  expect(first.store.describe().ranges.filter(({ role }) => role === 'Leader')).toEqual([])
  expect(await status(first, '/readyz?strict')).toBe(503)
  expect(await status(leader, '/readyz')).toBe(200)
})

test('a routine restart does not report another process at the address', async () => {
  const { c } = await startThree()
  for (const node of [...c.nodes, ...c.nodes]) {
    await node.stop()
    await node.start()
    await sleep(3_000)
  }
  expect(c.nodes.filter((node) => node.logged('another process is using'))).toEqual([])
})
