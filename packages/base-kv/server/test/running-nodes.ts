/** Whole nodes over real sockets in this process, with their log lines. */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { KvError, Log, LogFields } from '@base-kv/base'
import { type NodeConfig, type RunningNode, startNode } from '@base-kv/daemon'
import type { Range } from '@base-kv/range'
import { openChannel, type RpcChannel } from '@base-kv/rpc'
import { freePorts, until } from '@base-kv/test-kit'
import { defaultTopicLimits } from '@base-kv/topics'

export const HOST = '127.0.0.1'
export const STORE = 'kv.store'

export interface NodeChanges {
  readonly cluster?: string
  readonly seeds?: readonly string[]
  readonly expect?: number
  readonly stores?: readonly string[]
  readonly folder?: string
}

/** Only what the tests ask for moves ranges. */
const service = {
  attributes: {},
  balanceConfig: { balancers: [], bootstrapDelayMs: 2_000, retryDelayMs: 1_000, zombieProbeDelayMs: 15_000 },
}

export class Nodes {
  readonly lines: { readonly node: string; readonly message: string; readonly fields: LogFields }[] = []
  readonly running = new Map<string, RunningNode>()
  readonly #channels: RpcChannel[] = []
  readonly folder: string
  readonly addresses: readonly string[]

  constructor(folder: string, addresses: readonly string[]) {
    this.folder = folder
    this.addresses = addresses
  }

  static async make(count: number): Promise<Nodes> {
    const ports = await freePorts(count)
    return new Nodes(
      await mkdtemp(join(tmpdir(), 'base-kv-nodes-')),
      ports.map((port) => `${HOST}:${port}`),
    )
  }

  /** `seeds`: all addresses unless given; `expect`: as many as these. */
  async start(index: number, changes: NodeChanges = {}) {
    const name = `n${index}`
    const seeds = changes.seeds ?? this.addresses
    const config: NodeConfig = {
      node: { name },
      cluster: { name: changes.cluster ?? 'nodes', seeds, secret: null, deadKeptMs: 60_000 },
      bootstrap: { expect: changes.expect ?? Math.max(1, seeds.length) },
      stores: changes.stores ?? [STORE],
      plugins: [],
      dataDir: join(this.folder, changes.folder ?? name),
      rpc: { bind: this.addresses[index]!, advertise: null },
      admin: { bind: `${HOST}:0` },
      tls: null,
      insecure: false,
      raft: { tickMs: 50, electionTimeoutMs: 500, heartbeatIntervalMs: 100, lease: false },
      storage: {
        flushAgeMs: 50,
        replicaCheckMs: 86_400_000,
        flushBytes: 1 << 20,
        diskFreeBytesMin: 1,
        ballastBytes: 0,
        logCacheBytes: 1 << 20,
      },
      kvStoreConfig: { ...service, attributes: { zone: `zone-${index}` } },
      distWorkerConfig: { ...service, groupMembersMax: 200, crowdReceivers: 5_000 },
      inboxStoreConfig: { ...service, queueMax: 1_000, subscriptionsMax: 1_000, incomingMax: 1_000 },
      retainStoreConfig: service,
      limits: { valueBytesMax: 1 << 20, liveFiltersMax: 100_000 },
      topics: defaultTopicLimits,
      log: { level: 'debug' },
    }
    const onPoison = (error: KvError) => {
      throw error
    }
    const node = await startNode(config, { log: this.#log(name), onPoison })
    this.running.set(name, node)
    return node
  }

  async startAll(): Promise<RunningNode[]> {
    return Promise.all(this.addresses.map((_, index) => this.start(index)))
  }

  async stop(name: string): Promise<void> {
    await this.running.get(name)?.stop()
    this.running.delete(name)
  }

  channel(node: RunningNode): RpcChannel {
    const channel = openChannel(node.address, {})
    this.#channels.push(channel)
    return channel
  }

  /** Leader and the others, once the range serves everywhere. */
  async serving(count: number): Promise<{ leader: RunningNode; others: RunningNode[]; range: Range }> {
    return until('the cluster serves', () => {
      const nodes = [...this.running.values()]
      const holders = nodes.filter((node) => rangeOf(node)?.confirmed)
      const leader = holders.find((node) => rangeOf(node)!.isLeader)
      if (!leader || holders.length < count) return null
      return { leader, others: nodes.filter((node) => node !== leader), range: rangeOf(leader)! }
    })
  }

  logged(part: string): boolean {
    return this.lines.some(({ message, fields }) => `${message} ${JSON.stringify(fields)}`.includes(part))
  }

  async close(): Promise<void> {
    for (const channel of this.#channels) channel.close()
    await Promise.all([...this.running.values()].map((node) => node.stop()))
    await rm(this.folder, { recursive: true, force: true })
  }

  #log(node: string): Log {
    const line = (message: string, fields: LogFields = {}) => void this.lines.push({ node, message, fields })
    const log: Log = { debug: line, info: line, warn: line, error: line, child: () => log }
    return log
  }
}

export const rangeOf = (node: RunningNode, store = STORE): Range | undefined => [...node.stores.get(store)!.ranges][0]
export const storeOf = (node: RunningNode): string => node.stores.get(STORE)!.id
