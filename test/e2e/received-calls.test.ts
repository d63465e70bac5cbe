/** The nodes gossip what the balancers need in order to tell plain calls from those of the client library. */
import { expect, test } from '@jest/globals'
import { v1 } from '@base-kv/protocol'
import { openChannel } from '@base-kv/rpc'
import { until } from '@base-kv/test-kit'
import { TestCluster } from '../harness/cluster.ts'

/** More than the calls that open a stream or inspect the cluster, and less than any steady caller makes. */
const STEADY_LOAD = 60

test('plain calls count on the node that receives them, and read confirmations on the leader', async () => {
  await using cluster = await TestCluster.start()
  await cluster.kv.put('k', 'v')
  const leader = await cluster.leader()
  const [byGrpc, byHttp] = cluster.names.filter((name) => name !== leader) as [string, string]
  const channel = openChannel(cluster.rpcAddress(byGrpc), {})
  const get = v1.GetRequest.encode({ key: Buffer.from('k') }).finish()
  let isRunning = true
  const callers = [
    () => channel.unary('/basekv.v1.KV/Get', get),
    () => cluster.admin(byHttp, '/kv/k'),
    () => cluster.kv.get('k'),
  ].map(async (call) => {
    while (isRunning) await call()
  })
  try {
    await until('the rates are gossiped', async () => {
      const printed = await cluster.ok(['landscape', '--service', 'kv.store', '-o', 'json'])
      const { stores } = JSON.parse(printed) as { stores: { node: string; statistics: Record<string, number> }[] }
      const nodesWith = (name: string, least: number) =>
        stores.flatMap(({ node, statistics }) => ((statistics[name] ?? 0) >= least ? node : []))
      expect(nodesWith('calls.load', STEADY_LOAD)).toEqual([byGrpc, byHttp])
      expect(nodesWith('reads.checks', 1)).toEqual([await cluster.leader()])
      return true
    })
  } finally {
    isRunning = false
    await Promise.all(callers).finally(() => channel.close())
  }
})
