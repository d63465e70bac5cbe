/** What the calls that wait for an unavailable range cost the other calls of their client, on simulated nodes. */
import { limits } from '@base-kv/base'
import type { SnapshotClient } from '@base-kv/client/internal'
import { noBalancers, sleep, splitAt, startNodes, test } from '@base-kv/sim/nodes'
import { expect } from '@jest/globals'

test.each<[string, (client: SnapshotClient) => Promise<unknown>]>([
  ['counts', (client) => client.count({ prefix: 'x' })],
  ['snapshots', (client) => client.snapshot({ prefix: 'x' })],
])('%s of an unavailable range delay neither another range nor management calls', async (_, call) => {
  const cluster = await startNodes(3, { settings: noBalancers })
  const [n1, n2, n3] = cluster.nodes
  await cluster.client.put('a', 'v')
  await splitAt(cluster, 'm')
  for (const [key, node] of [['a', n1!] as const, ['x', n3!] as const]) {
    await cluster.client.changeReplicas({ rangeId: (await cluster.leaderOf(key)).range.id, voters: [node.id] })
  }
  await sleep(2_000)
  n3!.crash()
  // The node that forwards the stuck scans reaches its own limit, so it must not be the leader of the other range.
  const client = cluster.openClient({ endpoints: [n2!.address] })
  const stuck = Promise.allSettled(Array.from({ length: limits.clientRangeCallsMax + 1 }, () => call(client)))
  const count = (): Promise<number> => client.count({ prefix: 'a' }, { timeoutMs: 1_000 })
  expect(await count()).toBe(1)
  expect(await count()).toBe(1)
  await expect(client.describe({ timeoutMs: 1_000 })).resolves.toBeDefined()
  client.close()
  await stuck
})
