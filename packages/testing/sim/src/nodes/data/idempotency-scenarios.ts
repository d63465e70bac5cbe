import { lead, mergeAt } from '../../scripted/range-changes.ts'
import type { ClusterNode, NodeCluster } from '../../scripted/node-cluster.ts'
import { sleep } from '../../scripted/simulation.ts'
import { type Limits, requestTableOf, setLimits } from '../../stores/limits.ts'
import { expectEqual, restartAll, type Scenario, split } from './scenario-steps.ts'

const DAY_MS = 86_400_000
const TABLE_WRITES = 100

export const smallRequestTables: Limits = requestTableOf(TABLE_WRITES)

/** Increments the counter `key` over HTTP, and returns the value in the response. */
export async function incrementOnce({ admin }: ClusterNode, key: string, idempotencyKey: string): Promise<unknown> {
  const request = { method: 'POST', headers: { 'idempotency-key': idempotencyKey }, body: JSON.stringify({ key }) }
  const { json } = await admin.request('/increment', request)
  return (json as { readonly value?: number }).value ?? json
}

/** Evicts everything from the request table of the only range, under `smallRequestTables`. */
export async function floodRequestTable({ client }: NodeCluster): Promise<void> {
  for (let round = 0; round < 8; round++)
    await Promise.all(Array.from({ length: TABLE_WRITES / 4 }, () => client.put('other', 'v')))
}

export const idempotencyScenarios: Record<string, Scenario> = {
  async 'an idempotency key outlasts other writes, changes of its range and one wrong clock'(cluster, [n1, n2]) {
    setLimits(smallRequestTables)
    await restartAll(cluster)
    await lead(cluster, 'x', n1)
    n1.machine.wallSkewMs = -DAY_MS
    expectEqual('the first request', await incrementOnce(n2, 'x', 'one'), 1)
    await floodRequestTable(cluster)
    await split(cluster, 'm', 't')
    await mergeAt(cluster, 't')
    n1.machine.wallSkewMs = DAY_MS
    await restartAll(cluster)
    await lead(cluster, 'x', n1)
    // The leader sweeps the records meanwhile.
    await sleep(70_000)
    for (const node of cluster.nodes) expectEqual('a repeat', await incrementOnce(node, 'x', 'one'), 1)
    expectEqual('another request', await incrementOnce(n2, 'x', 'two'), 2)
  },
}
