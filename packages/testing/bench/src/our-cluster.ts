/** A cluster of base-kv processes, three by default, started as a user would: `base-kv node start --config FILE`. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { KvError } from '@base-kv/base/internal'
import { type KvClient, openClient } from '@base-kv/client/internal'
import type { Child, Children } from './children.ts'
import { freePorts } from '@base-kv/test-kit/internal'
import { scrapeWork, type Work } from './metrics.ts'
import type { Leader, System } from './system.ts'
import { until } from './until.ts'

const BROKERS_STILL = ['distWorker', 'inboxStore', 'retainStore']
  .map((store) => `${store}Config: { balanceConfig: { balancers: {} } }`)
  .join('\n')
export const PLACEMENT_BALANCERS: readonly string[] = ['replica-count', 'range-leader']
/** Sixteen nodes that start at once on two busy cores have needed more than 20 s. */
const START_WITHIN_MS = 90_000

export interface OurSystem extends System {
  readonly client: KvClient
  /** `host:port` of each node's admin API. */
  readonly admins: readonly string[]
  /** `host:port` of the admin API of the node that leads. */
  leaderAdmin(): Promise<string>
  startAgain(): OurSystem
  /** Starts the spare nodes, which then join. */
  startSpare(): void
}

export interface OursOptions {
  /** The prefix of node names and folders, so that two clusters can run side by side. */
  readonly prefix?: string
  /** Three of them hold the first range. */
  readonly count?: number
  /** Additional nodes that are not started yet. */
  readonly spare?: number
  /**
   * Whether kv.store runs its default balancers. Suites that place ranges themselves leave them off.
   * With `placement`, it moves replicas and leaders but neither splits nor merges.
   */
  readonly balances?: boolean | 'placement'
  /** Also turns off the balancers of the MQTT services, which otherwise run unless those services are measured. */
  readonly brokersToo?: boolean
  /** Added to the nodes' environment. */
  readonly environment?: NodeJS.ProcessEnv
}

export async function startOurs(
  children: Children,
  clone: string,
  { prefix = 'n', count: running = 3, spare = 0, balances = false, brokersToo = false, environment }: OursOptions = {},
): Promise<OurSystem> {
  // The command becomes the node and keeps its PID, as when a user starts it.
  const cli = join(clone, 'bin/base-kv.mjs')
  if (!existsSync(cli)) throw new KvError('BadConfig', `${cli} is not there`, { hint: 'run from a clone of base-kv' })
  const { version } = JSON.parse(readFileSync(join(clone, 'package.json'), 'utf8')) as { version: string }
  const count = running + spare
  const ports = await freePorts(2 * count)
  const addresses = ports.slice(0, count).map((port) => `127.0.0.1:${port}`)
  const admins = ports.slice(count).map((port) => `127.0.0.1:${port}`)
  const seeds = addresses
    .slice(0, 3)
    .map((each) => `"${each}"`)
    .join(', ')
  const balancers = balances === 'placement' ? JSON.stringify(PLACEMENT_BALANCERS) : '{}'
  const files = addresses.map((address, at) => {
    const name = `${prefix}${at + 1}`
    const file = join(children.folder, `${name}.yaml`)
    writeFileSync(
      file,
      `node: { name: ${name} }
cluster: { name: bench, seeds: [${seeds}] }
bootstrap: { expect: 3 }
dataDir: ${name}
rpc: { bind: "${address}" }
admin: { bind: "${admins[at]}" }
log: { level: warn }
${balances === true ? '' : `kvStoreConfig: { balanceConfig: { balancers: ${balancers} } }`}
${brokersToo ? BROKERS_STILL : ''}
`,
    )
    return { name, file }
  })
  const startNode = ({ name, file }: { readonly name: string; readonly file: string }): Child =>
    children.start(name, process.execPath, [cli, 'node', 'start', '--config', file], children.folder, environment)
  const startSpare = (): void => {
    for (const one of files.slice(running)) startNode(one)
  }
  const start = (): OurCluster => {
    const nodes = files.slice(0, running).map(startNode)
    const client = openClient({ endpoints: addresses, timeoutMs: 5_000 })
    return new OurCluster({ version, clone, nodes, endpoints: addresses, admins: admins.slice(0, running) }, client, {
      start,
      startSpare,
    })
  }
  const system = start()
  const { nodes, client } = system
  await until('a leader of base-kv', START_WITHIN_MS, async () => {
    for (const node of nodes) node.check()
    await system.leader()
    await client.put('ready', 'yes')
    return true
  })
  return system
}

class OurCluster implements OurSystem {
  readonly side = 'ours'
  readonly version: string
  readonly clone: string
  readonly admins: readonly string[]
  readonly nodes: readonly Child[]
  readonly endpoints: readonly string[]
  readonly client: KvClient
  readonly startAgain: () => OurCluster
  readonly startSpare: () => void

  constructor(
    {
      version,
      clone,
      nodes,
      endpoints,
      admins,
    }: Pick<OurCluster, 'version' | 'clone' | 'nodes' | 'endpoints' | 'admins'>,
    client: KvClient,
    starts: { readonly start: () => OurCluster; readonly startSpare: () => void },
  ) {
    this.startAgain = starts.start
    this.startSpare = starts.startSpare
    this.version = version
    this.clone = clone
    this.admins = admins
    this.nodes = nodes
    this.endpoints = endpoints
    this.client = client
  }

  async leader(): Promise<Leader & { readonly admin: string }> {
    for (const node of this.nodes) node.check()
    const { nodes, ranges } = await this.client.describe({ timeoutMs: 2_000 })
    const store = nodes.find((node) => node.store?.id !== undefined && node.store.id === ranges[0]?.leader)?.store
    const node = this.nodes.find(({ pid }) => pid === store?.pid)
    if (!node || !store?.address) throw new KvError('TryLater', 'base-kv has no leader')
    return { node, url: `http://${store.address}`, admin: store.adminAddress ?? '' }
  }

  async leaderAdmin(): Promise<string> {
    return (await this.leader()).admin
  }

  work(): Promise<Work> {
    for (const node of this.nodes) node.check()
    return scrapeWork(this.admins)
  }

  async syncEvidence(): Promise<string> {
    return 'always: no setting turns it off; a write is acknowledged only after a synced write of a majority'
  }

  async put(key: Buffer, value: Buffer): Promise<void> {
    await this.client.put(key, value)
  }

  async get(key: Buffer): Promise<Buffer | undefined> {
    const value = await this.client.get(key)
    return value && Buffer.from(value)
  }

  async close(): Promise<void> {
    this.client.close()
  }
}
