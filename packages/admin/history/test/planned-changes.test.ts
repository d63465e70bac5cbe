/** The events that a complete node records for planned changes, and for failures. */
import { expect } from '@jest/globals'
import { changeReplicas, lead, mergeAt, noBalancers, sleep, splitAt, startNodes, test } from '@base-kv/sim/nodes'
import type { ClusterEvent } from '../src/internal.ts'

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
  return { cluster, n1, n2, n3, kindsAfter }
}

test('splits, transfers, merges and moves cause no election and no outage', async () => {
  const { cluster, n1, n2, n3, kindsAfter } = await observedCluster()
  expect(await kindsAfter(() => splitAt(cluster, 'm'))).toEqual(['split'])
  expect(await kindsAfter(() => lead(cluster, 'm', n1).then(() => lead(cluster, 'm', n3)))).toEqual(['transfer'])
  expect((await kindsAfter(() => mergeAt(cluster, 'm'))).filter((kind) => kind !== 'transfer')).toEqual(['merge'])
  expect(await kindsAfter(() => changeReplicas(cluster, [n1, n3], [n2]))).toEqual(['move', 'transfer'])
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

test('a decommissioned node that stops was removed, and is not down', async () => {
  const { cluster, n1, kindsAfter } = await observedCluster()
  const n4 = cluster.add()
  await kindsAfter(() => n4.start())
  await kindsAfter(() => n1.admin.request('/node/decommission', { method: 'PUT', body: '{"node":"n4"}' }))
  expect(await kindsAfter(() => n4.stop())).toEqual(['removed'])
})
