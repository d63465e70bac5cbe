/** A scripted cluster of bare stores: no gossip, balancers or RPC, so a script sees and controls every Raft message. */
import { KvError, type StoreId } from '@base-kv/base'
import { KV_STORE, KvCoprocessor, KvRuntime } from '@base-kv/kv-store'
import { v1 } from '@base-kv/protocol'
import { defaultRaftOptions, type RaftOptions } from '@base-kv/raft'
import { type CompactionOptions, type Coprocessor, defaultCompactionOptions } from '@base-kv/range'
import { defaultGatewayOptions } from '@base-kv/server'
import type { Storage, StorageDeps, StorageOptions } from '@base-kv/storage'
import type { PeerStatuses, StoreDeps, StoreOptions, StoreTransport } from '@base-kv/store'
import { until } from '@base-kv/test-kit'
import type { Process, Served } from '../stores/machine.ts'
import { openStore } from '../stores/open-store.ts'
import { machineOf } from '../stores/store-names.ts'
import { Connections, transportOf } from '../stores/wires.ts'
import { SimCluster, type SimClusterOptions } from './sim-cluster.ts'
import { SimNode } from './sim-node.ts'

const RAFT: RaftOptions = { ...defaultRaftOptions, electionTimeoutMs: 300, heartbeatIntervalMs: 50 }

export interface StoreClusterOptions extends SimClusterOptions {
  /** Default: kv.store. */
  readonly service?: string
  readonly raft?: Partial<RaftOptions>
  readonly compaction?: Partial<CompactionOptions>
  readonly storage?: Partial<StorageOptions>
  readonly replicaCheckMs?: number
  /** By default, a leader prefers a follower as the source. */
  readonly leaderSendsSnapshots?: boolean
  readonly makeCoprocessor?: (node: StoreNode) => Coprocessor
  /** The initial `wrapDeps` of every node. */
  readonly wrapDeps?: StoreNode['wrapDeps']
  /** Replaces the simulated disk. The storage must have the ID `node.id`. */
  readonly openStorage?: (node: StoreNode, deps: StorageDeps) => Promise<Storage>
}

const OPTIONS: readonly (keyof StoreClusterOptions)[] = [
  'service',
  'raft',
  'compaction',
  'storage',
  'replicaCheckMs',
  'leaderSendsSnapshots',
  'makeCoprocessor',
  'wrapDeps',
  'openStorage',
]

export interface Delivery {
  readonly from: StoreNode
  readonly to: StoreNode
  readonly message: v1.RaftMessage
}

export class StoreNode extends SimNode {
  readonly cluster: StoreCluster
  /** Overrides for its next start. */
  options: Partial<StoreOptions> = {}
  /** The runtime of its latest start, for a script that builds its own `KvCoprocessor`. */
  kv!: KvRuntime
  /** What its latest process knows of the other stores. */
  statuses!: PeerStatuses
  wrapDeps: (deps: Pick<StoreDeps, 'clock' | 'timers'>) => Partial<StoreDeps>

  constructor(cluster: StoreCluster, name: string) {
    super(cluster.stage, name)
    this.cluster = cluster
    this.wrapDeps = cluster.options.wrapDeps ?? (() => ({}))
  }

  /** Delivers a message as if it had just arrived. */
  inject(message: v1.RaftMessage.$Properties): void {
    const decoded = v1.RaftMessage.decode(v1.RaftMessage.encode(message).finish())
    this.machine.process?.enter(() => this.store.handleFrame([decoded]))
  }

  protected override async open(process: Process): Promise<Served> {
    const { options } = this.cluster
    const name = options.service ?? KV_STORE
    const kv = (this.kv = new KvRuntime({}, process))
    const served = await openStore(process, {
      options: {
        name,
        node: this.name,
        address: `${this.name}:1`,
        attributes: { zone: `zone-${this.name}` },
        tickMs: 25,
        range: {
          raft: { ...RAFT, ...options.raft },
          compaction: { ...defaultCompactionOptions, ...options.compaction },
          ...(options.replicaCheckMs ? { replicaCheckMs: options.replicaCheckMs } : {}),
        },
        ...this.options,
      },
      deps: {
        transport: this.#transport(process),
        makeCoprocessor: () => options.makeCoprocessor?.(this) ?? new KvCoprocessor({ valueBytesMax: 1024 * 1024 }, kv),
        cpuUsage: () => 0.25,
        // A drained node ranks last as the source of a snapshot.
        gossipedStores: () =>
          options.leaderSendsSnapshots ? this.cluster.others(this).map(({ id }) => ({ id, leaving: 'pauses' })) : [],
        ...this.wrapDeps(process),
      },
      gateway: defaultGatewayOptions,
      openStorage: async (deps) =>
        options.openStorage
          ? (process.storage = await options.openStorage(this, deps))
          : process.openStorage(options.storage ?? {}, deps),
    })
    if (name === KV_STORE) kv.start(served.gateway, served.store)
    return {
      ...served,
      // A script that needs a leadership transfer calls `store.handOver` first.
      stop() {
        kv.stop()
        return served.store.close()
      },
    }
  }

  protected override disconnect(): void {
    this.cluster.connections.died(this.machine.number)
  }

  #transport(process: Process): StoreTransport {
    const { cluster } = this
    const accepts = ({ id }: Process, message: v1.RaftMessage): boolean =>
      cluster.filter({ from: this, to: cluster.nodeOf(id), message })
    const transport = transportOf(process, cluster.stage.world, accepts)
    this.statuses = transport.statuses
    return {
      ...transport,
      send(...sent) {
        cluster.frames++
        return transport.send(...sent)
      },
      pullSnapshot: (from, request) => this.#intercept(from, transport.pullSnapshot(from, request)),
    }
  }

  async *#intercept(from: StoreId, chunks: AsyncIterable<v1.SnapshotChunk>): AsyncGenerator<v1.SnapshotChunk> {
    const { cluster } = this
    const sender = cluster.nodeOf(from)
    if (!sender.up) throw new KvError('Unreachable', `${sender.name} is down`)
    cluster.pulls++
    let count = 0
    for await (const chunk of chunks) {
      await cluster.onChunk({ from: sender, to: this, chunk, count: ++count })
      yield chunk
    }
  }
}

export interface ChunkDelivery {
  readonly from: StoreNode
  readonly to: StoreNode
  readonly chunk: v1.SnapshotChunk
  /** From 1, within its stream. */
  readonly count: number
}

export class StoreCluster extends SimCluster<StoreNode> {
  readonly options: StoreClusterOptions
  readonly connections: Connections
  /** Called as each Raft message arrives; false drops it. */
  filter: (delivery: Delivery) => boolean = () => true
  /** Called as each snapshot chunk arrives. It may change or delay the chunk, or throw to break the stream. */
  onChunk: (delivery: ChunkDelivery) => void | Promise<void> = () => {}
  /** Snapshot streams started so far. */
  pulls = 0
  /** Frames of Raft messages sent so far. */
  frames = 0

  constructor(options: StoreClusterOptions) {
    super(options, options.raft?.electionTimeoutMs ?? RAFT.electionTimeoutMs, OPTIONS)
    this.options = options
    this.connections = new Connections(this.stage.world, this.stage.prng.fork())
    this.connections.begin()
  }

  /** Starts a further store whose feature level the others know, so that a range can add it while it is unreachable. */
  async addKnown(): Promise<StoreNode> {
    const added = await this.add().start()
    for (const { statuses } of this.running) statuses.of(added.id).level = added.store.level
    return added
  }

  nodeOf(store: StoreId): StoreNode {
    const node = this.nodes[machineOf(store)]
    if (!node) throw new KvError('Unreachable', `no node has store ${store}`)
    return node
  }

  /** Nodes are named a, b, c and so on. */
  protected override createNode(index: number): StoreNode {
    return new StoreNode(this, String.fromCharCode(97 + index))
  }
}

/** Starts stores that have no range. */
export async function startEmptyStores(count: number, options: StoreClusterOptions = {}): Promise<StoreCluster> {
  const cluster = new StoreCluster(options)
  for (let left = count; left > 0; left--) await cluster.add().start()
  return cluster
}

/** Starts stores that all vote in one range, and waits until it serves. */
export async function startStores(count: number, options: StoreClusterOptions = {}): Promise<StoreCluster> {
  const cluster = await startEmptyStores(count, options)
  await cluster.nodes[0]?.store.bootstrap(cluster.nodes.map((node) => node.id))
  await cluster.leader()
  await until('every store has the range', () => cluster.nodes.every((node) => node.hasRange && node.range.confirmed))
  await until('the range has its level', () => cluster.nodes.every(({ range, store }) => range.level >= store.level))
  return cluster
}
