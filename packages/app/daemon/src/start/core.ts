/** The components that the stores depend on. They are idle until later phases start them. */
import { join } from 'node:path'
import { realClock, realLoopBusyMs, realProcessCpuMs, realTimers } from '@base-kv/process'
import { type Eviction, MEMBERS_FILE, NodeIdentity } from '@base-kv/identity'
import { KvRuntime } from '@base-kv/kv-store'
import { NodePeers } from '@base-kv/server'
import type { Store } from '@base-kv/store'
import { ClusterClock } from '../cluster-clock.ts'
import { cpuLimitCores } from '../cpu/cpu-limit.ts'
import { CpuUsage } from '../cpu/cpu-usage.ts'
import type { LostWrites } from '../membership/gossip-records.ts'
import { identifyPeer } from '../membership/identify-peer.ts'
import type { NodeContext } from './context.ts'

export interface Core {
  /** Empty until `openStores` fills it. */
  readonly stores: Map<string, Store>
  readonly identity: NodeIdentity
  readonly eviction: Promise<Eviction>
  readonly clusterClock: ClusterClock
  readonly peers: NodePeers
  readonly kv: KvRuntime
  readonly cpu: CpuUsage
  /** Call it when a replica or a link has changed. */
  changed(): void
}

/** What the core needs from the cluster phase, which depends on it in turn. */
export interface ClusterHooks {
  gossipEpoch(service: string): string | null
  identityChanged(): void
  recordLostWrites(peer: Pick<LostWrites, 'node' | 'address' | 'report'>): void
  routesChanged(): void
}

/** @param cluster returns null until the stores are open */
export function createCore(node: NodeContext, cluster: () => ClusterHooks | null): Core {
  const { config, io, log, host, address, openChannel, plan, view, stopSteps } = node
  const stores = new Map<string, Store>()
  const changed = (): void => cluster()?.routesChanged()
  const bootstrapsAlone = config.bootstrap.expect === 1
  const eviction = Promise.withResolvers<Eviction>()
  const identity = new NodeIdentity(
    {
      host,
      node: config.node.name,
      address,
      bind: config.rpc.bind,
      dataDir: config.dataDir,
      bootstrapsAlone,
      siblings: config.siblings?.map((sibling) => sibling.address),
    },
    {
      clock: realClock,
      log,
      stores,
      file: io.keptFile(join(config.dataDir, MEMBERS_FILE)),
      identify: (at) => identifyPeer(openChannel(at, { log, ...node.tlsOption })),
      gossipEpoch: (service) => cluster()?.gossipEpoch(service) ?? null,
      notify: (to, notice): Promise<void> => peers.notify(to, notice),
      onLostWrites: (peer) => cluster()?.recordLostWrites(peer),
      onChange: () => cluster()?.identityChanged(),
      onEvicted: eviction.resolve,
    },
  )
  const peers = new NodePeers(
    {
      cluster: config.cluster.name,
      host,
      node: config.node.name,
      address,
      peers: config.cluster.seeds,
      ...(plan && { queueBytesMax: plan.peerQueueBytes }),
      ...node.tlsOption,
    },
    {
      log,
      stores,
      identity,
      openChannel,
      onChange: () => {
        changed()
        view.serving?.monitor.noteLinks()
      },
      onClock: (): void => clusterClock.update(),
    },
  )
  const clusterClock = new ClusterClock({ clock: realClock, timers: realTimers, statuses: peers.statuses })
  stopSteps.add('clock samples', () => clusterClock.close())
  stopSteps.add('links to peers', () => peers.close())
  const kv = new KvRuntime(
    plan ? { polledLeasesMax: plan.polledLeases, snapshotMemoryBytesMax: plan.snapshotBytes } : {},
    {
      clock: realClock,
      clusterClock,
      timers: realTimers,
      log,
    },
  )
  const cpu = new CpuUsage({
    clock: realClock,
    timers: realTimers,
    loopBusyMs: realLoopBusyMs,
    processCpuMs: realProcessCpuMs,
    limitCores: () => cpuLimitCores() / (config.node.processes ?? 1),
  })
  stopSteps.add('event-loop monitor', () => cpu.close())
  return { stores, identity, eviction: eviction.promise, clusterClock, peers, kv, cpu, changed }
}
