/** The last phases: the node meets its peers, and then starts its background work. */
import { realClock, realTimers } from '@base-kv/process'
import { KV_STORE } from '@base-kv/kv-store'
import type { RpcServer } from '@base-kv/rpc'
import { Sweeper } from '@base-kv/service-common'
import type { Serving } from '../admin/admin-view.ts'
import { Balancing } from '../balancing/balancing.ts'
import { serviceOf } from '../hosted-services.ts'
import { HealthMonitor } from '../membership/health-monitor.ts'
import type { StartGate } from '../membership/start-gate.ts'
import { nodeHistory } from '../admin/node-history.ts'
import type { Cluster } from './cluster.ts'
import type { NodeContext } from './context.ts'
import { setServing } from './servers.ts'
import type { Local } from './stores.ts'

/** Timeouts of the two rounds of leadership transfers at shutdown. */
const HAND_OVER_MS = 3_000
const HAND_OVER_LATE_MS = 500
const FORWARDED_WRITES_END_MS = 2_000

export async function joinCluster(
  { stopSteps }: NodeContext,
  { stores, peers, kv }: Local,
  { gateway, overlay, membership, lifecycle, recoveryRecords, stopMembership }: Cluster,
  { server, gate }: { readonly server: RpcServer; readonly gate: StartGate },
): Promise<void> {
  stopSteps.add('forwarded writes', () => gateway.drain(FORWARDED_WRITES_END_MS))
  // Reject parked operations while their connections are open, so that clients learn that they were not applied.
  stopSteps.add('waiting operations', () => gateway.close())
  const kvStore = stores.get(KV_STORE)
  if (kvStore) kv.start(gateway, kvStore)
  stopSteps.add('expiry and watches', () => kv.stop())
  setServing(server, true)
  peers.start()
  await overlay.start(server.address)
  lifecycle.apply()
  recoveryRecords.apply()
  membership.reconcile()
  await gate.open()
  const handOver = async (timeoutMs: number): Promise<void> => {
    await Promise.all([...stores.values()].map((store) => store.handOver(timeoutMs)))
  }
  // A peer may have transferred a leadership here before it received the leave message.
  stopSteps.add('remaining leaderships', () => handOver(HAND_OVER_LATE_MS))
  stopSteps.add('gossip leave', () => overlay.leave())
  stopSteps.add('leaderships', async () => {
    stopMembership()
    for (const store of stores.values()) store.leaves('pauses')
    await handOver(HAND_OVER_MS)
  })
}

export function startBackgroundWork(
  { config, host, log, balancers, calls, stopSteps }: NodeContext,
  { stores, storages, peers, clusterClock, cpu, startedEmpty }: Local,
  { gateway, overlay, membership, brokers, describe }: Cluster,
): Pick<Serving, 'sweepers' | 'balancing' | 'monitor' | 'history'> {
  const sweepers = new Map<string, Sweeper>()
  for (const [name, store] of stores) {
    const { sweeping } = serviceOf(name)
    const deps = { gateway, clock: clusterClock, timers: realTimers, log }
    if (sweeping) sweepers.set(name, new Sweeper({ ...sweeping, store: name, ranges: () => store.ranges }, deps))
  }
  stopSteps.add('garbage collection', () => sweepers.forEach((sweeper) => sweeper.stop()))
  const balancing = new Balancing(balancers, {
    config,
    overlay,
    stores,
    storages,
    peers,
    clusterClock,
    cpu,
    calls,
    log,
  })
  stopSteps.add('balancers', () => balancing.stop())
  const history = nodeHistory(host, { overlay, gateway, stores, peers, membership })
  const monitor = new HealthMonitor(
    { node: config.node.name, startedEmpty, siblings: config.siblings ?? [] },
    {
      overlay,
      peers,
      roster: membership.roster,
      balancers: balancing.control,
      brokers,
      clock: realClock,
      describe,
    },
  )
  return { sweepers, balancing, monitor, history }
}
