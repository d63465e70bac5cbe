/** Planned changes under load raise no alarm, and real outages do. */
import { expect } from '@jest/globals'
import type { ClusterHealth } from '@base-kv/health/internal'
import {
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
import { until } from '@base-kv/test-kit/internal'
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
