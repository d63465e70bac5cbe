/** A cluster of base-kv processes, three by default, started as a user would: `base-kv node start --config FILE`. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { KvError } from '@base-kv/base'
import { configPath, trialEnvironment, updateConfig, writeNodeConfig } from '@base-kv/cli'
import { type SnapshotClient, openClient } from '@base-kv/client/internal'
import { loadLevelDb } from '@base-kv/storage'
import type { Child, Children } from './children.ts'
import { freePorts } from '@base-kv/test-kit'
import { scrapeElectionTimeouts, scrapeWork } from './metrics.ts'
import { CLONE, versionOf } from './suite-run.ts'
import { type Leader, LOOPBACK, type PeerHosts, type System } from './system.ts'
import { until } from './until.ts'

const MQTT_SERVICES = ['distWorker', 'inboxStore', 'retainStore']
const PLACEMENT_BALANCERS: readonly string[] = ['replica-count', 'range-leader']
/** Sixteen nodes that start at once on two busy cores have needed more than 20 s. */
const START_WITHIN_MS = 90_000

export interface OurSystem extends System {
  readonly client: SnapshotClient
  /** `host:port` of each node's admin API. */
  readonly admins: readonly string[]
  /** `host:port` of the admin API of the node that leads. */
  leaderAdmin(): Promise<string>
  startAgain(): OurSystem
  /** Starts a node that has ended. `nodes` keeps its earlier process. */
  startOne(name: string): Child
  /** Starts that many of the remaining spare nodes, by default all. They then join. */
  startSpare(count?: number): readonly Child[]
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
  readonly hosts?: PeerHosts
}

export async function startOurs(children: Children, clone: string, options: OursOptions = {}): Promise<OurSystem> {
  const { prefix = 'n', count: running = 3, spare = 0, balances = false, brokersToo = false } = options
  const { environment, hosts = LOOPBACK } = options
  // The command becomes the node and keeps its PID, as when a user starts it.
  const cli = join(clone, 'bin/base-kv.mjs')
  if (!existsSync(cli)) throw new KvError('BadConfig', `${cli} is not there`, { hint: 'run from a clone of base-kv' })
  // The first command after a change compiles the sources, which must not happen under a node's memory limit.
  await children.run('base-kv', process.execPath, [cli, '--version'])
  await loadLevelDb()
  const version = versionOf(clone)
  const count = running + spare
  const ports = await freePorts(2 * count)
  const addresses = ports.slice(0, count).map((port) => `${hosts.bind}:${port}`)
  const advertised = ports.slice(0, count).map((port) => `${hosts.advertise}:${port}`)
  const admins = ports.slice(count).map((port) => `127.0.0.1:${port}`)
  const names = addresses.map((_, at) => `${prefix}${at + 1}`)
  const settings: Record<string, unknown> = { 'cluster.name': 'bench', 'log.level': 'warn' }
  if (balances !== true) settings['kvStoreConfig.balanceConfig.balancers'] = balances ? PLACEMENT_BALANCERS : {}
  if (brokersToo) for (const service of MQTT_SERVICES) settings[`${service}Config.balanceConfig.balancers`] = {}
  const { folder } = children
  for (const [at, name] of names.entries()) {
    const own = { name, rpc: addresses[at] as string, admin: admins[at] as string }
    writeNodeConfig(folder, { ...own, seeds: advertised.slice(0, 3), expect: Math.min(3, count) })
    if (hosts !== LOOPBACK) Object.assign(settings, { 'rpc.advertise': advertised[at], insecure: true })
    updateConfig(folder, name, () => settings)
  }
  // Not the CLI's `spawnNode`: a baseline checkout must start through its own launcher, which chooses its V8 flags.
  const startNode = (name: string): Child =>
    children.start(name, process.execPath, [cli, 'node', 'start', '--config', configPath(folder, name)], folder, {
      ...trialEnvironment,
      BASE_KV_NEW_CLUSTER: '1',
      ...environment,
    })
  const spares = names.slice(running)
  const start = (): OurSystem => ({
    ...connect(names.slice(0, running).map(startNode), addresses, admins.slice(0, running)),
    version,
    clone,
    startAgain: start,
    startOne: startNode,
    startSpare: (wanted = spare) => spares.splice(0, wanted).map(startNode),
  })
  const system = start()
  await until('a leader of base-kv', START_WITHIN_MS, async () => {
    await system.leader()
    await system.client.put('ready', 'yes')
    return true
  })
  return system
}

/** Asks `node check` of the cluster's checkout. A release that does not say has only the stock binary. */
export async function levelDbBinaryOf({ clone = CLONE, nodes }: System, children: Children): Promise<string> {
  const config = configPath(children.folder, (nodes[0] as Child).name)
  const args = [join(clone, 'bin/base-kv.mjs'), 'node', 'check', '--config', config, '--output', 'json']
  const printed = await children.run('node check', process.execPath, args)
  return (JSON.parse(printed) as { leveldb?: string }).leveldb ?? 'stock'
}

function connect(
  nodes: readonly Child[],
  endpoints: readonly string[],
  admins: readonly string[],
): Omit<OurSystem, 'version' | 'startAgain' | 'startOne' | 'startSpare'> {
  const client = openClient({ endpoints, timeoutMs: 5_000 })
  async function leader(): Promise<Leader & { readonly admin: string }> {
    for (const node of nodes) node.check()
    const { nodes: described, ranges } = await client.describe({ timeoutMs: 2_000 })
    const store = described.find((node) => node.store?.id !== undefined && node.store.id === ranges[0]?.leader)?.store
    const node = nodes.find(({ pid }) => pid === store?.pid)
    if (!node || !store?.address) throw new KvError('TryLater', 'base-kv has no leader')
    return { node, url: `http://${store.address}`, admin: store.adminAddress ?? '' }
  }
  return {
    side: 'ours',
    nodes,
    endpoints,
    admins,
    client,
    leader,
    leaderAdmin: async () => (await leader()).admin,
    work() {
      for (const node of nodes) node.check()
      return scrapeWork(admins)
    },
    elections: () => scrapeElectionTimeouts(admins),
    syncEvidence: async () =>
      'always: no setting turns it off; a write is acknowledged only after a synced write of a majority',
    put: (key, value) => client.put(key, value),
    async get(key) {
      const value = await client.get(key)
      return value && Buffer.from(value)
    },
    close: async () => client.close(),
  }
}
