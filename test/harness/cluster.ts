/** The one harness for real nodes: it starts them, controls them, runs commands against them and waits for their state. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ADMIN_PORT_OFFSET } from '@base-kv/base'
import { type SnapshotClient, type ClientOptions, openClient } from '@base-kv/client/internal'
import { type ClusterHealth, clusterView } from '@base-kv/health'
import { freeBasePort, until } from '@base-kv/test-kit'
import { readCluster } from '../../packages/app/cli/src/cluster/cluster-folder.ts'
import { identify, isAlive, type ProcessIdentity, signal } from '../../packages/app/cli/src/cluster/process-identity.ts'
import { type AdminAnswer, adminCall, type AdminRequest } from './admin-call.ts'
import { type CliOptions, type Ended, ownEnvironment, root, runCli, type RunningCli, startCli } from './cli.ts'
import { withLongTimeout } from './cli-timeout.ts'
import { openResources } from './open-resources.ts'
import { type Range, replicationProblems, toRange } from './ranges.ts'
import { temporaryFolder } from './temporary-folder.ts'

export type { Range }
export type Environment = Readonly<Record<string, string>>
/** Contents of `node.yaml`. A section is merged with the harness's section of the same name. */
export type Settings = Readonly<Record<string, unknown>>

/** An environment in which ranges move only when the test says so. */
export const still = { BASE_KV_KV_STORE_CONFIG_BALANCE_CONFIG_BALANCERS: '{}' }

/** An environment in which load splits no range, for tests that write heavily and count on their ranges. */
export const noAutoSplit = {
  BASE_KV_KV_STORE_CONFIG_BALANCE_CONFIG_BALANCERS: '{"replica-count": {}, "range-leader": {}}',
}

/** An environment in which nodes host the stores for brokers too. */
export const allStores = { BASE_KV_STORES: 'kv.store,dist.worker,inbox.store,retain.store' }

/** Long enough that a busy machine causes no election. Bootstrap, splits and transfers do not wait for it. */
const STABLE_ELECTION_TIMEOUT_MS = 5_000
/** Watchdogs against a hang. */
const CALL_TIMEOUT_MS = 60_000
const NODE_LIFETIME_MS = 900_000

export interface ClusterOptions {
  /** Default 3. They are named n1, n2 and so on. */
  readonly nodes?: number
  /** For every node and command. */
  readonly env?: Environment
}

export interface ChildClusterOptions extends ClusterOptions {
  readonly settings?: Settings
  /** Keeps the product's election timeout, for tests that wait for an election or for a leader to step down. */
  readonly failover?: boolean
}

export interface NodeOptions extends Pick<CliOptions, 'env' | 'checkout' | 'through' | 'withinMs'> {
  readonly settings?: Settings
}

export interface ClusterNode extends ProcessIdentity {
  readonly name: string
  readonly rpc: string
  readonly admin: string
}

export class TestCluster implements AsyncDisposable {
  readonly #folder = temporaryFolder()
  readonly folder = this.#folder.path
  readonly basePort: number
  readonly names: readonly string[]
  readonly endpoints: readonly string[]
  readonly #options: ChildClusterOptions
  readonly #children = new Map<string, { cli: RunningCli; identity: ProcessIdentity }>()
  readonly #clients: SnapshotClient[] = []
  #kv: SnapshotClient | undefined

  private constructor(basePort: number, count: number, options: ChildClusterOptions) {
    this.basePort = basePort
    this.names = Array.from({ length: count }, (_, i) => `n${i + 1}`)
    this.endpoints = this.names.map((name) => this.rpcAddress(name))
    this.#options = options
    openResources.add(this)
  }

  /** Reserves a folder and ports, and starts nothing. Follow it with `startNode` or a `cluster up` command. */
  static async reserve(options: ChildClusterOptions = {}): Promise<TestCluster> {
    const { nodes = 3 } = options
    return new TestCluster(await freeBasePort(nodes), nodes, options)
  }

  /** Starts the nodes as children of the test, and waits until they are ready. */
  static async start(options: ChildClusterOptions = {}): Promise<TestCluster> {
    const cluster = await TestCluster.reserve(options)
    for (const name of cluster.names) cluster.startNode(name)
    return cluster.#closeUnless(cluster.ready())
  }

  /** Runs `cluster up --detach`, for tests that use the `cluster` commands. The election timeout is the product's. */
  static async up({ ranges, ...options }: ClusterOptions & { readonly ranges?: number } = {}): Promise<TestCluster> {
    const cluster = await TestCluster.reserve(options)
    return cluster.#closeUnless(cluster.ok(['cluster', 'up', '--detach', ...cluster.upFlags(ranges)]))
  }

  /** The flags with which `cluster up` uses the reserved folder and ports. */
  upFlags(ranges?: number): string[] {
    const flags = ['--data', this.folder, '--nodes', `${this.names.length}`, '--base-port', `${this.basePort}`]
    return ranges === undefined ? flags : [...flags, '--ranges', `${ranges}`]
  }

  get environment(): Record<string, string> {
    return {
      ...ownEnvironment(),
      ...this.#options.env,
      BASE_KV_DATA: this.folder,
      BASE_KV_ENDPOINTS: this.endpoints.join(),
    }
  }

  // Nodes

  rpcAddress(name: string): string {
    return `127.0.0.1:${this.basePort + Number(name.slice(1))}`
  }

  adminAddress(name: string): string {
    return `127.0.0.1:${this.basePort + ADMIN_PORT_OFFSET + Number(name.slice(1))}`
  }

  /** Creates the directory for the node's `node.yaml` and `data`. */
  nodeFolder(name: string): string {
    const path = join(this.folder, name)
    mkdirSync(path, { recursive: true })
    return path
  }

  dataDir(name: string): string {
    return join(this.folder, name, 'data')
  }

  /** Writes the node's `node.yaml`. @returns its path */
  writeConfig(name: string, settings: Settings = {}): string {
    const { failover = this.names.length === 1, settings: shared = {} } = this.#options
    const defaults = {
      node: { name },
      cluster: { name: `test-${this.basePort}`, seeds: this.endpoints },
      bootstrap: { expect: this.names.length },
      dataDir: 'data',
      rpc: { bind: this.rpcAddress(name) },
      storage: { ballastBytes: 0 },
      ...(failover ? {} : { raft: { electionTimeoutMs: STABLE_ELECTION_TIMEOUT_MS } }),
    }
    const file = join(this.nodeFolder(name), 'node.yaml')
    writeFileSync(file, JSON.stringify([shared, settings].reduce(mergeSections, defaults), null, 2))
    return file
  }

  /** Starts a node as a child of the test, without waiting for it. The result has its output and how it ends. */
  startNode(name: string, { settings, ...options }: NodeOptions = {}): RunningCli {
    const file = this.writeConfig(name, settings)
    // Only a node that has lost its data waits for former peers. An earlier release would warn of the variable.
    const isWiped = this.nodes().some((node) => node.name === name) && !existsSync(this.dataDir(name))
    const isCurrent = (options.checkout ?? root) === root
    const env = { ...(isCurrent && !isWiped && { BASE_KV_NEW_CLUSTER: '1' }), ...options.env }
    const cli = this.spawn(['node', 'start', '--config', file], { withinMs: NODE_LIFETIME_MS, ...options, env })
    this.#children.set(name, { cli, identity: identify(cli.child.pid!) })
    return cli
  }

  /** The process that `startNode` last started under this name. */
  child(name: string): RunningCli {
    const child = this.#children.get(name)
    if (!child) throw new Error(`${name} is not a child of the test`)
    return child.cli
  }

  /** The nodes in `cluster.json` if `cluster up` ran, else those that `startNode` started. Includes stopped nodes. */
  nodes(): readonly ClusterNode[] {
    const file = join(this.folder, 'cluster.json')
    if (existsSync(file)) return (JSON.parse(readFileSync(file, 'utf8')) as { nodes: ClusterNode[] }).nodes
    return [...this.#children].map(([name, { identity }]) => ({
      name,
      rpc: this.rpcAddress(name),
      admin: this.adminAddress(name),
      ...identity,
    }))
  }

  node(name: string): ClusterNode {
    const node = this.nodes().find((one) => one.name === name)
    if (!node) throw new Error(`no node ${name}`)
    return node
  }

  /** @throws with the end of the node's log if it has exited */
  signal(name: string, which: NodeJS.Signals): void {
    if (signal(this.node(name), which)) return
    const child = this.#children.get(name)?.cli.child
    const how = child ? ` (${child.signalCode ?? child.exitCode})` : ''
    throw new Error(`cannot send ${which}: ${name} has exited${how}\n${this.logText(name).slice(-2_000)}`)
  }

  /** Signals the node if it is running, and waits until it has exited. */
  async stop(name: string, which: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    const node = this.node(name)
    signal(node, which)
    await until(`${name} exits`, () => !isAlive(node))
    await this.#children.get(name)?.cli.ended
  }

  /** Kills the node and deletes its data. */
  async wipe(name: string): Promise<void> {
    await this.stop(name, 'SIGKILL')
    rmSync(this.dataDir(name), { recursive: true })
  }

  logText(name: string): string {
    return this.#children.get(name)?.cli.stdout ?? readFileSync(join(this.folder, name, 'node.log'), 'utf8')
  }

  // Commands and clients

  /** Starts a command in this cluster's environment. */
  spawn(args: readonly string[], options: CliOptions = {}): RunningCli {
    return startCli(withLongTimeout(args), { ...options, env: { ...this.environment, ...options.env } })
  }

  /** Runs a command in this cluster's environment. */
  run(args: readonly string[], options: CliOptions = {}): Promise<Ended> {
    return runCli(withLongTimeout(args), { ...options, env: { ...this.environment, ...options.env } })
  }

  /** @returns standard output @throws if the command fails */
  async ok(args: readonly string[], options?: CliOptions): Promise<string> {
    const { code, stdout, stderr } = await this.run(args, options)
    if (code !== 0) throw new Error(`base-kv ${args.join(' ')}: exit code ${code}\n${stdout}\n${stderr}`)
    return stdout
  }

  /** Opens a client, which closes with the cluster. */
  client(options: Partial<ClientOptions> = {}): SnapshotClient {
    const client = this.#open(options)
    this.#clients.push(client)
    return client
  }

  /** A shared client whose calls outlast a failover or a restart. */
  get kv(): SnapshotClient {
    return (this.#kv ??= this.client({ timeoutMs: CALL_TIMEOUT_MS, unreachablePatienceMs: CALL_TIMEOUT_MS }))
  }

  /** Sends one request to the node's admin API. */
  admin<Json = unknown>(name: string, path: string, request: AdminRequest = {}): Promise<AdminAnswer<Json>> {
    const token = this.#options.env?.BASE_KV_TOKEN
    const headers = { ...(token ? { authorization: `Bearer ${token}` } : {}), ...request.headers }
    return adminCall<Json>(this.adminAddress(name), path, { ...request, headers })
  }

  // State

  async ranges(storeName = 'kv.store'): Promise<Range[]> {
    // A new client has no cached routes, and does not back off from a node that was down.
    using client = this.#open({ storeName })
    return clusterView(await client.describe()).ranges.map(toRange)
  }

  /** The first range. */
  async range(storeName?: string): Promise<Range> {
    const [range] = await this.ranges(storeName)
    if (!range) throw new Error('no range')
    return range
  }

  /** Waits until the first range has a leader. @returns its node */
  leader(storeName?: string): Promise<string> {
    return until('there is a leader', async () => (await this.range(storeName)).leader?.node)
  }

  /** Waits until the node's replica of the first range has applied what the leader had when the wait began. */
  async caughtUp(name: string): Promise<void> {
    let target: number | undefined
    await until(`${name} has caught up`, async () => {
      const { leader, appliedIndex, replicas } = await this.range()
      if (leader === null) return false
      const wanted = (target ??= appliedIndex)
      return replicas.some((one) => one.node === name && one.appliedIndex >= wanted)
    })
  }

  /** Waits for strict readiness of the given nodes, or of all. @throws as soon as one of them has exited */
  async ready(...names: string[]): Promise<void> {
    for (const name of names.length > 0 ? names : this.names) {
      const node = this.node(name)
      await until(`${name} is ready`, async () => {
        if (!isAlive(node)) return true
        const { status, text } = await this.admin(name, '/readyz?strict')
        if (status !== 200) throw new Error(text)
        return true
      })
      if (isAlive(node)) continue
      const ended = await this.#children.get(name)?.cli.ended
      throw new Error(`${name} exited before it was ready\n${this.logText(name).slice(-2_000)}${ended?.stderr ?? ''}`)
    }
  }

  /** Waits until the node's health summary matches. */
  health(name: string, summary: RegExp): Promise<ClusterHealth> {
    return until(`${name} reports ${summary}`, async () => {
      const { json, text } = await this.admin<ClusterHealth>(name, '/cluster/health')
      if (!summary.test(json.summary)) throw new Error(text)
      return json
    })
  }

  /**
   * Waits until the ranges cover all keys, each has a leader and no change in progress, and every voter has applied what its
   * range had applied when the wait began. Returns early once `unless` holds.
   */
  async replicated({ unless }: { readonly unless?: () => boolean } = {}): Promise<void> {
    const targets = new Map<string, number>()
    await until('all ranges are fully replicated', async () => {
      if (unless?.()) return true
      const ranges = await this.ranges()
      for (const { id, appliedIndex } of ranges) if (!targets.has(id)) targets.set(id, appliedIndex)
      const problems = replicationProblems(ranges, targets)
      if (problems.length > 0) throw new Error(problems.join('; '))
      return true
    })
  }

  /** Kills the nodes and deletes the folder. */
  async close(): Promise<void> {
    openResources.delete(this)
    for (const client of this.#clients) client.close()
    // Output that a test has paused would keep the child's pipes open.
    for (const { cli } of this.#children.values()) cli.child.stdout?.resume()
    for (const broker of readCluster(this.folder)?.brokers ?? []) signal(broker, 'SIGKILL')
    await Promise.all(this.nodes().map(({ name }) => this.stop(name, 'SIGKILL')))
    this.#folder.remove()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  #open(options: Partial<ClientOptions>): SnapshotClient {
    const token = this.#options.env?.BASE_KV_TOKEN
    return openClient({ endpoints: this.endpoints, timeoutMs: 10_000, ...(token ? { token } : {}), ...options })
  }

  async #closeUnless(started: Promise<unknown>): Promise<this> {
    try {
      await started
      return this
    } catch (thrown) {
      await this.close()
      throw thrown
    }
  }
}

function mergeSections(base: Settings, overrides: Settings): Settings {
  const merged = Object.entries(overrides).map(([key, value]) => [
    key,
    typeof base[key] === 'object' ? { ...base[key], ...(value as object) } : value,
  ])
  return { ...base, ...Object.fromEntries(merged) }
}

/** Whether a process with this ID runs (a zombie does not). */
export function runs(pid: number): boolean {
  return isAlive(identify(pid))
}
