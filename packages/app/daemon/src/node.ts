/**
 * Starts a node in phases, which are in start/. Each registers how its components stop, and they stop in reverse order,
 * also if a later phase fails.
 */
import { join } from 'node:path'
import type { HostId } from '@base-kv/base'
import { VERSION } from '@base-kv/config'
import { realTimers } from '@base-kv/process'
import type { RpcServer } from '@base-kv/rpc'
import type { Gateway } from '@base-kv/server'
import type { Store } from '@base-kv/store'
import type { Balancing } from './balancing/balancing.ts'
import type { NodeConfig } from './config/index.ts'
import { checkOwner, OWNER_FILE } from './data-dir-owner.ts'
import type { EvictionOutcome } from './membership/eviction.ts'
import { StartGate } from './membership/start-gate.ts'
import { type NodeIoDeps, realNodeIo } from './node-io.ts'
import { refuseUnfinishedRestore } from './restore/target-directory.ts'
import { type Cluster, createCluster } from './start/cluster.ts'
import { loadContext, type NodeContext, type NodeDeps } from './start/context.ts'
import { createCore } from './start/core.ts'
import { joinCluster, startBackgroundWork } from './start/join.ts'
import { refuseOldPeers } from './start/peer-releases.ts'
import { createServices, listenGrpc, listenHttp, setServing } from './start/servers.ts'
import { type Local, openStores } from './start/stores.ts'

export interface RunningNode {
  readonly name: string
  readonly host: HostId
  /** The listen address, as `host:port`. */
  readonly address: string
  readonly gateway: Gateway
  readonly stores: ReadonlyMap<string, Store>
  /** Finishes HTTP requests, transfers leaderships, ends the calls in flight and closes everything. */
  stop(): Promise<void>
  /** Reads the certificates, the access file and the keys of token issuers now. */
  reload(): void
  /** The current shutdown step, or empty. */
  readonly stopsAt: string
  /** Resolves after the node has stopped itself, because it runs on a copy or has bootstrapped a second cluster. */
  readonly evicted: Promise<EvictionOutcome>
}

/** @throws KvError BadConfig (port in use, data directory locked or of another cluster, peers too old), Corrupt or StorageFailed */
export async function startNode(config: NodeConfig, deps: NodeDeps, io: NodeIoDeps = realNodeIo): Promise<RunningNode> {
  const node = await loadContext(config, deps, io)
  const { log, security, view, stopSteps } = node
  // Components of earlier phases already run before these two exist, and call them once they do.
  let cluster: Cluster | null = null
  let balancing: Balancing | null = null
  try {
    const core = createCore(node, () => cluster)
    await checkOwner(io.keptFile(join(config.dataDir, OWNER_FILE)), config.node.name)
    await refuseUnfinishedRestore(config.dataDir, io.keptFile)
    await refuseOldPeers(node)
    const admin = await listenHttp(node)
    const local = await openStores(node, core, () => cluster?.overlay ?? null)
    cluster = createCluster(node, local, () => balancing)

    const gate = new StartGate({ timeoutMs: config.raft.electionTimeoutMs }, { ...local, timers: realTimers })
    const { membership } = cluster
    const { server, grpcErrors } = await listenGrpc(
      node,
      {
        services: createServices(node, local, cluster, { admin, balancing: () => balancing }),
        admit(call) {
          node.calls.grpc(call.path)
          return gate.refusal(call.path) ?? security.access.admitCall(call)
        },
      },
      () => membership.reviewFindings(),
    )
    await joinCluster(node, local, cluster, { server, gate })
    const background = startBackgroundWork(node, local, cluster)
    balancing = background.balancing

    view.serving = { ...local, ...cluster, ...background, grpcErrors, certificates: () => security.tls }
    stopSteps.add('clients of the admin API', () => view.close())
    // Requests in flight need the whole node, so this step runs first.
    stopSteps.add('HTTP requests', () => admin.drain?.())
    log.info('serves', { address: server.address, version: VERSION, pid: process.pid })
    return runningNode(node, local, cluster.gateway, server)
  } catch (thrown) {
    await stopSteps.run().catch((error: unknown) => log.warn('shutdown was incomplete', { error: String(error) }))
    throw thrown
  }
}

function runningNode(node: NodeContext, local: Local, gateway: Gateway, server: RpcServer): RunningNode {
  const { log, stopSteps } = node
  let stopping: Promise<void> | null = null
  const running: RunningNode = {
    name: node.config.node.name,
    host: node.host,
    address: server.address,
    gateway,
    stores: local.stores,
    evicted: local.eviction.then(async ({ kind }) => {
      log.error('this node must stop serving', { cause: kind })
      await running.stop()
      return local.evictionOutcome
    }),
    reload: () => node.security.reload(),
    get stopsAt() {
      return stopSteps.current
    },
    stop() {
      stopping ??= (async () => {
        setServing(server, false)
        await stopSteps.run()
        log.info('stopped')
      })()
      return stopping
    },
  }
  return running
}
