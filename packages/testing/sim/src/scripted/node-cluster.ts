/** A scripted cluster of complete nodes, with gossip, bootstrap, balancers and RPC, used through the client library. */
import { assert } from '@base-kv/base'
import { type ClientOptions, type KvClient, openClient } from '@base-kv/client'
import { loadNodeConfig, type NodeDoors, type RunningNode, startNode } from '@base-kv/daemon'
import type { RpcChannel } from '@base-kv/rpc'
import { until } from '@base-kv/test-kit'
import type { Guest } from '../nodes/guest.ts'
import { addressOf, Wiring } from '../nodes/wiring.ts'
import { type Process, type Served, SERVICE } from '../whole/machine.ts'
import { SimCluster, type SimClusterOptions } from './sim-cluster.ts'
import { SimNode } from './sim-node.ts'
import { currentSimulation } from './simulation.ts'

/** By the names in docs/configuration.md, such as `raft.electionTimeoutMs`. */
export type Settings = Readonly<Record<string, unknown>>

export interface NodeClusterOptions extends SimClusterOptions {
  readonly settings?: Settings
}

/** Settings under which kv.store ranges change only when the script asks. */
export const noBalancers: Settings = { 'kvStoreConfig.balanceConfig.balancers': [] }

const DATA_DIR = '/sim'
const ELECTION_TIMEOUT_MS = 500

export class ClusterNode extends SimNode {
  readonly cluster: NodeCluster
  readonly address: string
  /** Overrides the cluster's settings from its next start on. */
  settings: Settings = {}
  #daemon: RunningNode | null = null

  constructor(cluster: NodeCluster, name: string) {
    super(cluster.stage, name)
    this.cluster = cluster
    this.address = addressOf(this.machine.number)
  }

  /** Its latest process. Read it directly, but make calls that change it inside `run`, so that it owns their timers. */
  get daemon(): RunningNode {
    assert(this.#daemon !== null, () => `${this.name} has not started`)
    return this.#daemon
  }

  protected override async open(process: Process): Promise<Served> {
    const overrides = {
      'node.name': this.name,
      stores: [SERVICE],
      dataDir: DATA_DIR,
      'rpc.bind': this.address,
      insecure: true,
      ...this.cluster.settings,
      ...this.settings,
    }
    const config = loadNodeConfig({ env: {}, overrides })
    const [first = SERVICE] = config.stores
    const doors = this.cluster.wiring.doorsOf(process)
    const openStorage: NodeDoors['openStorage'] = (options, deps) => {
      const service = options.directory.slice(`${DATA_DIR}/stores/`.length)
      return process.openStorage(options, deps, service === first ? this.machine : this.machine.filesOf(service))
    }
    const deps = { log: process.log, onPoison: process.poisoned.bind(process) }
    const daemon = await startNode(config, deps, { ...doors, openStorage })
    const store = daemon.stores.get(first)
    assert(store !== undefined, `the node hosts ${first}`)
    this.#daemon = daemon
    return { store, gateway: daemon.gateway, stop: () => daemon.stop() }
  }

  protected override disconnect(process: Process): void {
    this.cluster.wiring.ended(process)
  }
}

export class NodeCluster extends SimCluster<ClusterNode> {
  readonly wiring: Wiring
  readonly settings: Settings
  readonly #guest: Guest = currentSimulation().guest
  #client: KvClient | null = null

  /** Adds `count` nodes that have not started. They are the seeds, and all of them take part in the bootstrap. */
  constructor(count: number, options: NodeClusterOptions = {}) {
    super(options, ELECTION_TIMEOUT_MS)
    this.wiring = new Wiring(this.stage.world, this.stage.prng.fork())
    this.wiring.begin()
    for (let left = count; left > 0; left--) this.add()
    this.settings = {
      'cluster.seeds': this.nodes.map(({ address }) => address),
      'bootstrap.expect': count,
      ...options.settings,
    }
  }

  /** A client of all nodes that existed at its first use. */
  get client(): KvClient {
    return (this.#client ??= this.openClient())
  }

  openClient(options: Partial<ClientOptions> = {}): KvClient {
    const endpoints = this.nodes.map(({ address }) => address)
    const timeouts = { timeoutMs: 20_000, unreachablePatienceMs: 20_000 }
    return openClient({ endpoints, ...timeouts, ...options }, this.#guest.doors(this.wiring))
  }

  /** A channel for raw RPCs. */
  channel(node: ClusterNode): RpcChannel {
    return this.wiring.openChannel(this.#guest, node.address)
  }

  /** Nodes are named n1, n2 and so on. */
  protected override createNode(index: number): ClusterNode {
    return new ClusterNode(this, `n${index + 1}`)
  }
}

/** Starts nodes, and waits until the first range serves and each of its members has it. */
export async function startNodes(count: number, options: NodeClusterOptions = {}): Promise<NodeCluster> {
  const cluster = new NodeCluster(count, options)
  await Promise.all(cluster.nodes.map((node) => node.start()))
  const { range } = await cluster.leaderOf('')
  await until('every member has the range', () =>
    range.members.every(({ store }) => cluster.nodes.find(({ id }) => id === store)?.rangeAt('')?.confirmed),
  )
  return cluster
}
