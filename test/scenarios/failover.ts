/** The leader freezes or is cut off while callers have one request in flight each. The slowest call is that of any caller. */
import { v1 } from '@base-kv/protocol'
import { http } from '../../packages/testing/sim/src/planned/call-kinds.ts'
import type { ClusterNode, NodeCluster } from '../../packages/testing/sim/src/scripted/node-cluster.ts'
import {
  Callers,
  type Case,
  connect,
  figuresOf,
  type Measured,
  rateOf,
  simulated,
  sleep,
  smallPuts,
  startCluster,
} from './scenario.ts'

/** An election takes 0.5 to 1 s, and a connection times out after 2 s. */
const SLOWEST_MS_MAX = 1_200
const PAUSE_MS = 20
const getRequest = v1.GetRequest.encode({ key: Buffer.from('small') }).finish()

async function measure(fail: (cluster: NodeCluster, leader: ClusterNode) => void): Promise<Measured> {
  const cluster = await startCluster()
  const leader = await cluster.leader()
  const survivor = cluster.follower(leader)
  const channel = cluster.channel(survivor)
  const [reader, updater] = [await connect(cluster), await connect(cluster)]
  const bystander = smallPuts(await connect(cluster))
  const callers = new Callers()
    .repeat('a get', () => reader.get('small'), PAUSE_MS)
    .repeat(
      'a transaction',
      () => updater.transact(async (tx) => tx.put('copy', (await tx.get('once')) ?? '')),
      PAUSE_MS,
    )
    .repeat('an HTTP put', (count) => http(survivor.admin, 'PUT', '/kv/http', String(count)), PAUSE_MS)
    .repeat('a gRPC get', () => channel.unary('/basekv.v1.KV/Get', getRequest), PAUSE_MS)
  await sleep(1_000)
  fail(cluster, leader)
  const rate = await rateOf(
    () => callers.succeeded,
    () => sleep(4_000),
  )
  await Promise.all([callers.stop(), bystander.stop()])
  bystander.took(callers.slowestMs)
  return { ...figuresOf(callers, bystander), rate, unit: 'calls/s', slowestMsMax: SLOWEST_MS_MAX }
}

export const failover: Case[] = [
  simulated('failover/frozen', () => measure((_, leader) => leader.pause())),
  simulated('failover/cut-off', () => measure((cluster, leader) => cluster.isolate(leader))),
]
