/** The events that a complete node records for planned changes, and for failures. */
import { expect } from '@jest/globals'
import { changeReplicas, lead, mergeAt, noBalancers, sleep, splitAt, startNodes, test } from '@base-kv/sim/nodes'
import type { ClusterEvent } from '../src/index.ts'

/** n2 leads, and n1 observes. Each request for the placement takes a sample, as an open dashboard does. */
async function observedCluster() {
  const cluster = await startNodes(3, { settings: noBalancers })
  const [n1, n2, n3] = [cluster.nodes[0]!, cluster.nodes[1]!, cluster.nodes[2]!]
  const events = async () => (await n1.admin.request('/store/history/events')).json as ClusterEvent[]
  async function kindsAfter(change: () => unknown): Promise<string[]> {
    const { length } = await events()
    const sample = async () => {
      for (let waitMs = 1; waitMs < 5_000; waitMs *= 2) {
        await n1.admin.request('/store/placement')
        await sleep(waitMs)
      }
    }
    await Promise.all([change(), sample()])
    return [...new Set((await events()).slice(length).map(({ kind }) => kind))].sort()
  }
  await kindsAfter(() => lead(cluster, '', n2))
  const failover = async () => (await events()).findLast(({ kind }) => kind === 'election')?.failover
  return { cluster, n1, n2, n3, kindsAfter, failover }
}

test('splits, transfers, merges and moves cause no election and no outage', async () => {
  const { cluster, n1, n2, n3, kindsAfter } = await observedCluster()
  expect(await kindsAfter(() => splitAt(cluster, 'm'))).toEqual(['split'])
  expect(await kindsAfter(() => lead(cluster, 'm', n1).then(() => lead(cluster, 'm', n3)))).toEqual(['transfer'])
  expect((await kindsAfter(() => mergeAt(cluster, 'm'))).filter((kind) => kind !== 'transfer')).toEqual(['merge'])
  expect(await kindsAfter(() => changeReplicas(cluster, [n1, n3], [n2]))).toEqual(['move', 'transfer'])
})

test('a drain and its end are events', async () => {
  const { n1, kindsAfter } = await observedCluster()
  const request = (action: string) => n1.admin.request(`/node/${action}`, { method: 'PUT', body: '{"node":"n2"}' })
  expect(await kindsAfter(() => request('drain'))).toEqual(['drain', 'transfer'])
  expect(await kindsAfter(() => request('undrain'))).toEqual(['undrain'])
})

test('a leader that stops hands its range over without an outage', async () => {
  const { n2, kindsAfter } = await observedCluster()
  expect(await kindsAfter(() => n2.stop())).toEqual(['down', 'transfer'])
})

test.each(['crash', 'pause'] as const)('a %s of the leader causes an election', async (fault) => {
  const { n2, kindsAfter } = await observedCluster()
  const kinds = await kindsAfter(() => n2[fault]())
  expect(kinds).toContain('election')
  expect(kinds).not.toContain('transfer')
})

test.each(['crash', 'pause'] as const)(
  'the failover after a %s is the time until another node leads',
  async (fault) => {
    const { cluster, n1, n2, n3, kindsAfter, failover } = await observedCluster()
    await cluster.client.put('key', 'value')
    let outageMs = 0
    await kindsAfter(async () => {
      n2[fault]()
      for (; !n1.range.isLeader && !n3.range.isLeader; outageMs++) await sleep(1)
    })
    const { ms, wasIdle } = (await failover())!
    expect(wasIdle).toBe(false)
    expect(Math.abs(ms - outageMs)).toBeLessThan(20)
  },
)

test.each(['crash', 'pause'] as const)('the failover after a %s leaves out hibernation, and says so', async (fault) => {
  const { n2, kindsAfter, failover } = await observedCluster()
  await sleep(10_000)
  await kindsAfter(() => n2[fault]())
  const { ms, wasIdle } = (await failover())!
  expect(wasIdle).toBe(true)
  expect(ms).toBeLessThan(2_000)
})

test('a leader reports no failover after a transfer, or if it has restarted during the outage', async () => {
  const { cluster, n2 } = await observedCluster()
  expect(n2.range.describe().failover).toBeUndefined()
  for (const node of cluster.nodes) node.crash()
  await Promise.all(cluster.nodes.map((node) => node.start()))
  expect((await cluster.leader()).range.describe().failover).toBeUndefined()
})

test('a decommissioned node that stops was removed, and is not down', async () => {
  const { cluster, n1, kindsAfter } = await observedCluster()
  const n4 = cluster.add()
  await kindsAfter(() => n4.start())
  const decommission = () => n1.admin.request('/node/decommission', { method: 'PUT', body: '{"node":"n4"}' })
  expect(await kindsAfter(decommission)).toEqual(['decommission'])
  expect(await kindsAfter(() => n4.stop())).toEqual(['removed'])
})
