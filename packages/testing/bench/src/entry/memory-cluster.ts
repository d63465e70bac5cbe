/** Three complete nodes of a built checkout in this process. Their disks are real; their connections are in memory. */
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { silentLog } from '@base-kv/base'
import type * as Client from '@base-kv/client/internal'
import type * as Daemon from '@base-kv/daemon'
import type * as Rpc from '@base-kv/rpc'
import type { Storage } from '@base-kv/storage'
import type { Work } from '../metrics.ts'
import { sum } from '../statistics.ts'
import { until } from '../until.ts'

/** Nothing listens on these. */
const ADDRESSES = ['127.0.0.1:7701', '127.0.0.2:7701', '127.0.0.3:7701']
const CLIENT = 'client'
/** A stall of the process or the disk must not move leaders, to which the load is sent directly. */
const ELECTION_TIMEOUT_MS = 5_000
const START_WITHIN_MS = 60_000

export interface MemoryCluster {
  readonly nodes: readonly Daemon.RunningNode[]
  /** A client's channel to each node. */
  readonly channels: readonly Rpc.RpcChannel[]
  readonly client: Client.SnapshotClient
  /** The nodes' counters since their start. */
  work(): Work
}

/** Imports a compiled module of a checkout's package, such as `app/daemon`. */
export const importBuilt = <T>(clone: string, folder: string, module: string = 'index'): Promise<T> =>
  import(pathToFileURL(join(clone, 'packages', folder, 'dist', `${module}.js`)).href) as Promise<T>

/** kv.store runs no balancers. The nodes run until the process exits. */
export async function startMemoryCluster(clone: string, directory: string): Promise<MemoryCluster> {
  const { loadNodeConfig, startNode } = await importBuilt<typeof Daemon>(clone, 'app/daemon', 'index')
  const { realNodeIo } = await importBuilt<{ realNodeIo: Daemon.NodeIoDeps }>(clone, 'app/daemon', 'node-io')
  const { openClient } = await importBuilt<typeof Client>(clone, 'base-kv/client')
  const { realDeps } = await importBuilt<typeof Client>(clone, 'base-kv/client', 'options')
  const { memoryExchange } = await importBuilt<typeof Rpc>(clone, 'foundation/rpc')
  let frames = 0
  const network = memoryExchange((from, to) => ({
    carry(deliver) {
      if (from !== CLIENT && to !== CLIENT) frames++
      setImmediate(deliver)
    },
  }))
  const datagramReceivers = new Map<string, (bytes: Uint8Array) => void>()
  const storages: Storage[] = []
  const ioOf = (address: string): Daemon.NodeIoDeps => ({
    ...realNodeIo,
    async openStorage(options, deps) {
      const storage = await realNodeIo.openStorage(options, deps)
      storages.push(storage)
      return storage
    },
    openChannel: (to) => network.openChannel(address, to),
    async openDatagrams(bind, { onDatagram }) {
      datagramReceivers.set(bind, onDatagram)
      return {
        send: (to, bytes) => void setImmediate((copy) => datagramReceivers.get(to)?.(copy), Buffer.from(bytes)),
        close: async () => void datagramReceivers.delete(bind),
      }
    },
    async startRpcServer({ bind, services }) {
      const server = network.serve(bind, services)
      return { address: bind, setHealth() {}, close: async () => server.close() }
    },
    async startAdminServer({ bind }) {
      return { address: bind, call: async () => ({ status: 503, body: new Uint8Array(0) }), close: async () => {} }
    },
  })
  const onPoison = (error: Error): never => {
    throw error
  }
  const nodes = await Promise.all(
    ADDRESSES.map((address, at) => {
      const overrides = {
        'node.name': `n${at + 1}`,
        'cluster.seeds': ADDRESSES,
        'bootstrap.expect': ADDRESSES.length,
        dataDir: join(directory, `n${at + 1}`),
        'rpc.bind': address,
        'storage.diskFreePercentMin': 0,
        'raft.electionTimeoutMs': ELECTION_TIMEOUT_MS,
        'kvStoreConfig.balanceConfig.balancers': [],
      }
      return startNode(
        loadNodeConfig({ env: {}, overrides }),
        { log: silentLog, onPoison, hasNoFormerPeers: true },
        ioOf(address),
      )
    }),
  )
  const openChannel = (to: string): Rpc.RpcChannel => network.openChannel(CLIENT, to)
  const client = openClient({ endpoints: ADDRESSES, timeoutMs: 5_000 }, { ...realDeps, openChannel })
  await until('a leader of base-kv', START_WITHIN_MS, () => client.put('ready', 'yes').then(() => true))
  return {
    nodes,
    channels: ADDRESSES.map(openChannel),
    client,
    // Not from the metrics: reading those starts a scan of every range's size.
    work: () => ({
      frames,
      syncs: sum(storages.map(({ log }) => log.stats.flushes)),
      entries: sum(storages.map(({ log }) => log.stats.entries)),
      readyCycles: sum(nodes.flatMap(({ stores }) => [...stores.values()].map(({ readyCycles }) => readyCycles))),
    }),
  }
}
