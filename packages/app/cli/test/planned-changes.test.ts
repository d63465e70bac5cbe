/** Planned changes under load raise no alarm, and real outages do. */
import { expect } from '@jest/globals'
import type { ClusterHealth } from '@base-kv/health'
import {
  changeReplicas,
  ClientLoad,
  type ClusterNode,
  lead,
  mergeAt,
  noBalancers,
  type NodeCluster,
  sleep,
  splitAt,
  startNodes,
  test,
} from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { run } from './simulated-cli.ts'

const KEYS = ['chain/2', 'm', 'writers/2']

const healthAt = async ({ admin }: ClusterNode) => (await admin.request<ClusterHealth>('/cluster/health')).json
const statusOf = async (c: NodeCluster) => (await run(c, 'status -o raw')).stdout

/** Syncs take long enough for a poll to meet an election. */
async function startCluster(keys: readonly string[] = []) {
  const c = await startNodes(3, { settings: noBalancers, latencyMs: 5 })
  for (const key of keys) await splitAt(c, key)
  for (const key of ['a', ...keys]) await lead(c, key, c.named('n1'))
  for (const node of c.nodes) node.disk.slow(60)
  await sleep(3_000)
  return c
}

/** @returns the distinct summaries of `status` and of each node's health route */
async function summariesDuring(c: NodeCluster, change: () => Promise<void>): Promise<string[]> {
  const load = new ClientLoad(c.client)
  const seen = new Set<string>()
  let isDone = false
  const polls = [() => statusOf(c), ...c.nodes.map((node) => async () => (await healthAt(node)).summary)]
  const pollers = polls.map(async (poll) => {
    for (; !isDone; await sleep(40)) seen.add(await poll())
  })
  await change()
  await sleep(500)
  isDone = true
  await Promise.all([...pollers, load.stop()])
  return [...seen]
}

test('the cluster stays healthy during splits, transfers and merges', async () => {
  const c = await startCluster()
  const summaries = await summariesDuring(c, async () => {
    for (const [at, key] of KEYS.entries()) {
      await splitAt(c, key)
      await lead(c, key, c.nodes[(at + 1) % 3]!)
    }
    for (const key of KEYS) await mergeAt(c, key)
  })
  expect(summaries.filter((summary) => !summary.startsWith('healthy'))).toEqual([])
  expect(summaries.join()).toContain('changing leader')
})

test('no replica is stalled or lags during splits, even if it learns of the election before it applies the split', async () => {
  const c = await startNodes(3, { settings: noBalancers, latencyMs: 3 })
  for (const node of c.nodes) node.disk.slow(5)
  await sleep(1_000)
  let [stalled, isDone] = [0, false]
  const watch = async () => {
    for (; !isDone; await sleep(2))
      stalled += c.nodes
        .flatMap(({ store }) => store.describe().ranges)
        .filter((range) => range.stalled || range.applyLagMs).length
  }
  const load = new ClientLoad(c.client)
  const watching = watch()
  for (const key of 'bcdefghijklm') await splitAt(c, key)
  isDone = true
  await Promise.all([watching, load.stop()])
  expect(stalled).toBe(0)
})

test('a drain reports no outage', async () => {
  const c = await startCluster(KEYS)
  const { admin } = c.named('n1')
  const waits = new Set<string>()
  const summaries = await summariesDuring(c, async () => {
    await admin.request('/node/drain', { method: 'PUT', body: '{"node":"n1"}' })
    await until('n1 is drained', async () => {
      const { json } = await admin.request<{ done: boolean; waitingFor: string }>('/node/progress?node=n1')
      waits.add(json.waitingFor)
      return json.done
    })
  })
  expect([...waits].join()).not.toContain('unavailable')
  expect(waits).toContain('the new leaders to take over')
  expect(summaries.filter((summary) => !summary.startsWith('healthy'))).toEqual([])
})

test('a node that is rarely asked, as by Prometheus, recognizes a transfer too', async () => {
  const c = await startCluster()
  await sleep(15_000)
  const transfer = lead(c, 'a', c.named('n2'))
  await until('n1 steps down', () => !c.named('n1').range.isLeader)
  expect(await healthAt(c.named('n1'))).toMatchObject({
    status: 'healthy',
    problems: [{ code: 'RangeUnavailable', severity: 'info' }],
  })
  await transfer
})

test('a crashed leader is an outage at once', async () => {
  const c = await startCluster()
  using _ = c.named('n2').disk.hold('log')
  c.named('n1').crash()
  await sleep(100)
  expect((await healthAt(c.named('n3'))).status).toBe('unavailable')
  expect(await statusOf(c)).toMatch(/^unavailable.*range r0 \(all keys\) has no leader; missing: n1/)
})

test('a lost quorum is an outage at once', async () => {
  const c = await startCluster()
  for (const node of c.others(c.named('n1'))) await node.stop()
  await sleep(200)
  expect((await healthAt(c.named('n1'))).status).toBe('unavailable')
  expect(await statusOf(c)).toMatch(/^unavailable/)
})

test('a transfer whose election does not end becomes an outage, even if nothing has polled', async () => {
  const c = await startCluster()
  const transfer = lead(c, 'a', c.named('n2'))
  await until('n1 steps down', () => !c.named('n1').range.isLeader)
  {
    using _1 = c.named('n1').disk.hang()
    using _3 = c.named('n3').disk.hang()
    await sleep(8_000)
    expect((await healthAt(c.named('n2'))).status).toBe('unavailable')
    expect(await statusOf(c)).toMatch(/^unavailable/)
  }
  await transfer
})

test('the cluster stays healthy while a replica moves to a node whose reports are late, and back', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  const [n1, n2, n3, n4] = [c.named('n1'), c.named('n2'), c.named('n3'), await c.add().start()]
  await lead(c, 'a', n1)
  await sleep(3_000)
  const summaries = await summariesDuring(c, async () => {
    for (const third of [n4, n3]) {
      await changeReplicas(c, [n1, n2, third])
      await sleep(1_000)
    }
  })
  expect(summaries.filter((summary) => !summary.startsWith('healthy'))).toEqual([])
  n3.crash()
  await sleep(200)
  expect(await healthAt(n1)).toMatchObject({ status: 'degraded', faultTolerance: 0 })
})

/** Starts a node to which n2 cannot connect, in a cluster that has run for a while. */
async function startUnconnected(c: NodeCluster, node: ClusterNode): Promise<void> {
  await sleep(20_000)
  c.stage.world.network.refuseConnections(c.named('n2').machine.number, node.machine.number, true)
  await node.start()
  await sleep(3_000)
}

test('a new node is no fault while the others connect to it, unless that takes too long', async () => {
  const c = await startCluster()
  await startUnconnected(c, c.add())
  expect((await healthAt(c.named('n1'))).status).toBe('healthy')
  expect((await healthAt(c.named('n2'))).summary).toMatch(/^healthy.*; 1 more node is joining$/)
  await sleep(15_000)
  expect((await healthAt(c.named('n1'))).summary).toMatch(/^degraded.*node n2 cannot reach n4/)
})

test('a restarted voter does not count until it is connected, but the network is not blamed', async () => {
  const c = await startCluster()
  await c.named('n3').stop()
  await startUnconnected(c, c.named('n3'))
  expect((await healthAt(c.named('n1'))).summary).toBe(
    'degraded: 3 of 3 nodes reachable, node n2 has not connected to n3 yet, no further node may fail',
  )
  expect((await run(c, 'node can-stop n1')).code).toBe(3)
})

test('the messages in an outage name the nodes, and the report that explains it', async () => {
  const c = await startCluster()
  const n3 = c.named('n3')
  for (const node of c.others(n3)) node.crash()
  await sleep(20_000)
  expect((await healthAt(n3)).problems.map(({ message }) => message).join()).toContain('missing: n1, n2')
  expect((await n3.admin.request('/store/routes?key=a')).text).toContain('GET /cluster/health')
})
