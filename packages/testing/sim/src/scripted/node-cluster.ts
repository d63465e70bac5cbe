/** A scripted cluster of complete nodes, with gossip, bootstrap, balancers and RPC, used through the client library. */
import { assert, type KvError } from '@base-kv/base'
import { type ClientDeps, type ClientOptions, type SnapshotClient, openClient } from '@base-kv/client/internal'
import { environmentNames } from '@base-kv/config'
import { loadNodeConfig, type NodeConfig, type NodeIoDeps, type RunningNode, startNode } from '@base-kv/daemon'
import { SERVING_LEVEL } from '@base-kv/landscape'
import { clusterView, type RangeView } from '@base-kv/health'
import type { RpcChannel } from '@base-kv/rpc'
import { until } from '@base-kv/test-kit'
import type { LinkDegradation } from '../network.ts'
import type { Guest } from '../nodes/guest.ts'
import { addressOf, Wiring } from '../nodes/wiring.ts'
import { type Process, type Served, SERVICE } from '../stores/machine.ts'
import { NodeAdmin } from './node-admin.ts'
import { SimCluster, type SimClusterOptions } from './sim-cluster.ts'
import { SimNode } from './sim-node.ts'
import { currentSimulation } from './simulation.ts'

/** By the names in docs/configuration.md, such as `raft.electionTimeoutMs`. */
export type Settings = Readonly<Record<string, unknown>>

export interface NodeClusterOptions extends SimClusterOptions {
  readonly settings?: Settings
}

/** Settings under which kv.store runs only these balancers, given by name with their rules. */
export const withBalancers = (balancers: Readonly<Record<string, object>>): Settings => ({
  'kvStoreConfig.balanceConfig.balancers': balancers,
})

/** Settings under which kv.store ranges change only when the script asks. */
export const noBalancers: Settings = withBalancers({})

const DATA_DIR = '/sim'
const ELECTION_TIMEOUT_MS = 500
/** The small files that `abandonStores` moves away with the stores. */
const ABANDONED_FILES = ['founding.json', 'proposals.json']

export class ClusterNode extends SimNode {
  readonly cluster: NodeCluster
  readonly address: string
  /** Overrides the cluster's settings from its next start on. */
  settings: Settings = {}
  /** From its next start on, the node enables no feature level above this one. */
  supportedLevel: number | undefined
  readonly admin: NodeAdmin = new NodeAdmin(this)
  /** The identity conflict that ended its latest process. */
  exitError: KvError | null = null
  #daemon: RunningNode | null = null

  constructor(cluster: NodeCluster, name: string) {
    super(cluster.stage, name)
    this.cluster = cluster
    this.address = addressOf(this.machine.number)
    this.supportedLevel = this.machine.openingLevel
    this.machine.openingLevel = Math.min(this.machine.openingLevel, SERVING_LEVEL)
  }

  /** Its latest process. Read it directly, but make calls that change it inside `run`, so that it owns their timers. */
  get daemon(): RunningNode {
    assert(this.#daemon !== null, () => `${this.name} has not started`)
    return this.#daemon
  }

  protected override async open(process: Process): Promise<Served> {
    const config = configOf({
      'node.name': this.name,
      stores: [SERVICE],
      dataDir: DATA_DIR,
      'rpc.bind': this.address,
      insecure: true,
      ...this.cluster.settings,
      ...this.settings,
    })
    const [first = SERVICE] = config.stores
    const io = this.cluster.wiring.depsOf(process)
    const openStorage: NodeIoDeps['openStorage'] = (options, deps) => {
      const service = options.directory.slice(`${DATA_DIR}/stores/`.length)
      return process.openStorage(options, deps, service === first ? this.machine : this.machine.filesOf(service))
    }
    const deps = {
      log: process.log,
      onPoison: process.poisoned.bind(process),
      supportedLevel: this.supportedLevel,
      hasNoFormerPeers: this.machine.dead.length === 0,
    }
    const startAdminServer = this.admin.start.bind(this.admin)
    this.exitError = null
    const daemon = await startNode(config, deps, { ...io, openStorage, startAdminServer })
    const store = daemon.stores.get(first)
    assert(store !== undefined, `the node hosts ${first}`)
    this.#daemon = daemon
    void daemon.evicted.then((outcome) => this.#afterEviction(outcome, first))
    return { store, gateway: daemon.gateway, stop: () => daemon.stop() }
  }

  protected override disconnect(process: Process): void {
    this.cluster.wiring.ended(process)
  }

  /** Does what `runNode` does, except that abandoned stores are discarded and a new process rejoins. */
  async #afterEviction(outcome: Awaited<RunningNode['evicted']>, firstService: string): Promise<void> {
    if (outcome.kind === 'exit') this.exitError = outcome.error
    await this.stop()
    if (outcome.kind === 'exit') return
    assert(outcome.services.includes(firstService), 'a simulated node cannot abandon only its further stores')
    const { machine } = this
    const files = [...machine.files].filter(([path]) => !ABANDONED_FILES.includes(path.slice(DATA_DIR.length + 1)))
    const stores = [...machine.otherStores].filter(([service]) => !outcome.services.includes(service))
    machine.wipe()
    for (const [path, text] of files) machine.files.set(path, text)
    for (const [service, kept] of stores) machine.otherStores.set(service, kept)
    machine.start()
  }
}

/** Balancers cannot be given as overrides, so they are passed in the environment. */
function configOf(settings: Settings): NodeConfig {
  const env: Record<string, string> = {}
  const overrides: Record<string, unknown> = {}
  for (const [key, value] of Object.entries(settings)) {
    const [name = ''] = environmentNames(key)
    if (key.endsWith('.balancers')) env[name] = JSON.stringify(value)
    else overrides[key] = value
  }
  return loadNodeConfig({ env, overrides })
}

export class NodeCluster extends SimCluster<ClusterNode> {
  readonly wiring: Wiring
  readonly settings: Settings
  readonly #guest: Guest = currentSimulation().guest
  #client: SnapshotClient | null = null

  /** Adds `count` nodes that have not started. They are the seeds, and all of them take part in the bootstrap. */
  constructor(count: number, options: NodeClusterOptions = {}) {
    super(options, ELECTION_TIMEOUT_MS, ['settings'])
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
  get client(): SnapshotClient {
    return (this.#client ??= this.openClient())
  }

  openClient(options: Partial<ClientOptions> = {}): SnapshotClient {
    const endpoints = this.nodes.map(({ address }) => address)
    const timeouts = { timeoutMs: 20_000, unreachablePatienceMs: 20_000 }
    return openClient({ endpoints, ...timeouts, ...options }, this.clientDeps)
  }

  /** The time, randomness and network of the script's clients. */
  get clientDeps(): ClientDeps {
    return this.#guest.clientDeps(this.wiring)
  }

  /** The ranges in key order, as `base-kv range list` shows them. */
  async ranges(client: SnapshotClient = this.client): Promise<readonly RangeView[]> {
    return clusterView(await client.describe({ timeoutMs: 2_000 })).ranges
  }

  named(name: string | undefined): ClusterNode {
    const node = this.nodes.find((one) => one.name === name)
    assert(node !== undefined, () => `there is no node ${name}`)
    return node
  }

  /** Degrades the connections between a node and others, by default all, in both directions. `heal` repairs them. */
  degradeLinks(node: ClusterNode, how: LinkDegradation, others: readonly ClusterNode[] = this.others(node)): void {
    const { network } = this.stage.world
    for (const { machine } of others) {
      network.degrade(node.machine.number, machine.number, how)
      network.degrade(machine.number, node.machine.number, how)
    }
  }

  /** Its open connections to other nodes keep working, and new ones fail in both directions. `heal` repairs that. */
  refuseConnections(node: ClusterNode): void {
    const { network } = this.stage.world
    for (const { machine } of this.others(node)) {
      network.refuseConnections(node.machine.number, machine.number, true)
      network.refuseConnections(machine.number, node.machine.number, true)
    }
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
