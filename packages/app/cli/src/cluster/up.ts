/** `cluster up`: starts the processes and waits until they are ready; then detaches or supervises them. */
import { existsSync, mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { KvError } from '@base-kv/base'
import { loadLevelDb } from '@base-kv/storage'
import { asTyped, programName } from '../program-name.ts'
import { spawnBrokers, stopBrokersAndNodes, untilBrokersReady } from './brokers.ts'
import {
  type ClusterFile,
  type ClusterNode,
  configPath,
  dataFlag,
  dataPath,
  endpointsFlag,
  needCluster,
  nodeFolder,
  processesOf,
  readCluster,
  showFolder,
  withFolderLock,
  withoutProcess,
  writeCluster,
} from './cluster-folder.ts'
import { type LocalCluster, localCluster, localClusterTable } from './cluster-status.ts'
import { spawnStopped } from './control.ts'
import { type Interruption, interruption, throwIfInterrupted } from './interruption.ts'
import { lostNodes, showLostNode } from './lost-nodes.ts'
import { writeNodeConfig } from './node-config-file.ts'
import { requireAllAlive, startProgress } from './node-exit.ts'
import {
  type BrokerPorts,
  DEFAULT_BASE_PORT,
  requireFreePorts,
  type NodePorts,
  numberOf,
  portOf,
  portsOf,
  portsOfBroker,
  portsOfNode,
} from './ports.ts'
import { identify, isAlive, isPaused, type ProcessIdentity, signal } from './process-identity.ts'
import { preSplit } from './pre-split.ts'
import { type ReadinessOptions, untilReady } from './readiness.ts'
import { type SpawnedNode, spawnNode } from './spawn-node.ts'
import { stopNodes } from './stop-nodes.ts'
import { supervise } from './supervise.ts'
import { type ClusterShape, refuseUnmetFlags, refuseUnmetRanges } from './unmet-flags.ts'

export interface UpOptions extends ClusterShape {
  readonly detach: boolean
}

/** @returns the exit code */
export async function up(options: UpOptions, say: (text: string) => void): Promise<number> {
  if (options.mqtt === false && options.mqttPort !== undefined)
    throw new KvError('BadRequest', '--mqtt-port cannot be combined with --no-mqtt', { hint: 'omit one of them' })
  // Otherwise the nodes would compile it, unseen and within their start-up timeout.
  await loadLevelDb()
  // A signal must not leave half a cluster behind.
  const interrupted = interruption()
  const started = await withFolderLock(options.folder, () => startAll(options, say))
  if (!started) return alreadyRunning(options, interrupted, say)
  const { cluster } = started
  const spawned = new Map(started.spawned)
  const begun = performance.now()
  const nodes = cluster.nodes.filter(({ name }) => spawned.has(name))
  const waiting = waitingFor(options.folder, nodes, spawned, interrupted)
  const { endpoints, check } = waiting
  try {
    const view = await untilReady({ ...waiting, say })
    if (view.ranges.some(({ voters, votersUp }) => votersUp < voters.length)) {
      say(
        asTyped('some ranges are under-replicated: the balancers restore the missing replicas; see `base-kv status`\n'),
      )
    }
    const { ranges } = options
    if (ranges > 1) {
      say(`splitting the keys into ${ranges} ranges …\n`)
      await preSplit({ endpoints, ranges, check, say })
    }
    if (cluster.brokers) {
      const brokers = await spawnBrokers(options.folder, cluster.brokers)
      for (const [name, broker] of brokers) spawned.set(name, broker)
      await untilBrokersReady(options.folder, brokers, check)
    }
  } catch (thrown) {
    await stopBrokersAndNodes({ nodes: cluster.nodes, brokers: readCluster(options.folder)?.brokers ?? [] })
    throw thrown
  }
  const seconds = ((performance.now() - begun) / 1_000).toFixed(1)
  say(`ready in ${seconds} s; data in ${showFolder(options.folder)}\n\n`)
  const local = await localCluster(options.folder, needCluster(options.folder))
  say(localClusterTable(local))
  say(nextSteps(options.folder, { ...cluster, nodes }, local))
  if (options.detach) return 0
  say('\nCtrl-C stops every node. Events:\n')
  return supervise({ folder: options.folder, spawned, interrupted, say })
}

/**
 * Starts or resumes every process that is stopped or paused; --mqtt also adds the brokers that nodes lack. A failure
 * stops nothing, because the cluster belongs to an earlier command.
 * @returns the exit code
 */
async function alreadyRunning(
  options: UpOptions,
  interrupted: Interruption,
  say: (text: string) => void,
): Promise<number> {
  const { folder } = options
  refuseUnmetFlags(options, needCluster(folder))
  const before = await localCluster(folder, needCluster(folder))
  const running = before.nodes.flatMap(({ state, rpc }) => (state === 'up' ? rpc : []))
  // An outage can hide ranges, so they are then checked only afterwards.
  if (before.healthy) await refuseUnmetRanges(options, running)
  const { cluster, missing } = await withFolderLock(folder, async () => {
    const cluster = needCluster(folder)
    const { nodes, brokers = [], basePort } = cluster
    const mqttPort = brokers.length > 0 ? cluster.mqttPort : (options.mqttPort ?? cluster.mqttPort)
    const numbers = options.mqtt ? nodes.map(numberOf).filter((number) => !brokers.map(numberOf).includes(number)) : []
    const missing = numbers.map((number) => portsOfBroker({ basePort, mqttPort }, number))
    await requireFreePorts(missing)
    if (missing.length > 0) writeCluster(folder, { ...cluster, mqttPort })
    return { cluster, missing }
  })
  const lost = await lostNodes(folder, cluster.nodes)
  const wanted = processesOf(cluster).filter((one) => !lost.some((node) => node.name === one.name))
  const nodes = cluster.nodes.filter((node) => wanted.includes(node))
  const paused = wanted.filter(isPaused)
  const stopped = wanted.filter((one) => !isAlive(one))
  const changes = Object.entries({ resuming: paused, starting: stopped, adding: missing }).flatMap(([verb, all]) =>
    all.length > 0 ? `${verb} ${all.map(({ name }) => name).join(', ')}` : [],
  )
  say(`a cluster is already running in ${folder}: ${changes.join('; ') || 'nothing was changed'}\n`)
  for (const node of lost) say(showLostNode(folder, node))
  for (const one of paused) signal(one, 'SIGCONT')
  const spawned = await spawnEach(
    folder,
    nodes.filter((node) => stopped.includes(node)),
  )
  const waiting = waitingFor(folder, nodes, spawned, interrupted)
  // A cluster that is only degraded may never become ready, and there is nothing to wait for if no node was touched.
  const isChanged = nodes.some((node) => paused.includes(node) || stopped.includes(node))
  if (isChanged || !before.healthy) await untilReady({ ...waiting, say })
  if (!before.healthy) await refuseUnmetRanges(options, waiting.endpoints)
  const brokers = [...(cluster.brokers ?? []), ...missing]
  if (brokers.length > 0) await untilBrokersReady(folder, await spawnBrokers(folder, brokers), waiting.check)
  say(`\n${localClusterTable(await localCluster(folder, needCluster(folder)))}`)
  return 0
}

/**
 * Tries every node, because the others may restore the quorum.
 * @throws the error of the first one that could not start
 */
async function spawnEach(folder: string, nodes: readonly ClusterNode[]): Promise<Map<string, SpawnedNode>> {
  const spawned = new Map<string, SpawnedNode>()
  const failures: unknown[] = []
  for (const { name } of nodes) {
    const started = await withFolderLock(folder, () => spawnStopped(folder, name)).catch((thrown: unknown) => {
      failures.push(thrown)
    })
    if (started?.spawned) spawned.set(name, started.spawned)
  }
  if (failures.length > 0) throw failures[0]
  return spawned
}

function waitingFor(
  folder: string,
  nodes: readonly ClusterNode[],
  spawned: ReadonlyMap<string, SpawnedNode>,
  interrupted: Interruption,
): ReadinessOptions & { readonly check: () => void } {
  return {
    endpoints: nodes.map((node) => node.rpc),
    starting: () => nodes.map(({ name }) => startProgress(folder, name)).find(Boolean),
    check: () => {
      throwIfInterrupted(interrupted)
      requireAllAlive(folder, spawned)
    },
  }
}

/** Starts the nodes; the brokers follow when those are ready. Undefined when the cluster runs already. */
async function startAll(options: UpOptions, say: (text: string) => void): Promise<StartedNodes | undefined> {
  const { folder } = options
  const before = readCluster(folder)
  // A foreground supervisor outlives its nodes, and the restarted ones must stay under it.
  if (before?.nodes.some(isAlive) || (before?.supervisor && isAlive(before.supervisor))) return undefined
  // Brokers may have outlived their nodes.
  await stopNodes(before?.brokers ?? [], 0)
  const known = options.fresh ? undefined : before
  const count = options.nodes ?? known?.nodes.length ?? 3
  if (known && options.nodes !== undefined && options.nodes !== known.nodes.length && hasData(folder, known)) {
    throw new KvError('BadConfig', `${folder} holds the data of ${known.nodes.length} nodes, not ${options.nodes}`, {
      hint: 'omit --nodes to restart them, choose another --data, or delete the data with --fresh',
    })
  }
  const basePort = options.basePort ?? known?.basePort ?? DEFAULT_BASE_PORT
  // The cluster cannot become ready without a node that it needs, and here the survivors start together with that node.
  const lost = (await lostNodes(folder, known?.nodes ?? [])).filter(({ isNeeded }) => !isNeeded)
  for (const node of lost) say(showLostNode(folder, node))
  const starting = count - lost.length
  say(`starting ${starting} ${starting === 1 ? 'node' : 'nodes'} …\n`)
  // Nodes keep their numbers after another is removed.
  const ports =
    known?.nodes.length === count
      ? known.nodes.map((node) => portsOfNode(basePort, numberOf(node)))
      : portsOf(basePort, count)
  const mqttPort = options.mqttPort ?? (basePort === known?.basePort ? known.mqttPort : undefined)
  const saved = options.mqtt === undefined ? (known?.brokers ?? []) : []
  const brokers = (options.mqtt ? ports : saved).map((one) => portsOfBroker({ basePort, mqttPort }, numberOf(one)))
  if (options.fresh) {
    // A command that cannot start the new cluster must not delete the old one.
    await requireFreePorts([...ports, ...brokers])
    empty(folder, before)
  }
  const supervisor = options.detach ? null : identify(process.pid)
  return startNodes({ folder, ports, basePort, brokers, mqttPort, supervisor, except: lost.map(({ name }) => name) })
}

export interface StartNodesOptions {
  readonly folder: string
  readonly ports: readonly NodePorts[]
  readonly basePort: number
  /** Recorded as stopped, and not started. */
  readonly brokers?: readonly BrokerPorts[]
  /** The names of nodes to which the same applies. Absent if all are started. */
  readonly except?: readonly string[]
  readonly mqttPort?: number | undefined
  readonly supervisor: ProcessIdentity | null
  /** A wrapper command for a node, such as one that enters a network namespace. */
  through?(name: string): readonly string[]
}

export interface StartedNodes {
  readonly cluster: Omit<ClusterFile, 'boot' | 'place'>
  readonly spawned: ReadonlyMap<string, SpawnedNode>
}

/**
 * Writes the nodes' configuration files and starts them.
 * @throws KvError BadConfig if a port is taken
 */
export async function startNodes(options: StartNodesOptions): Promise<StartedNodes> {
  const { folder, ports, basePort, supervisor, brokers = [], mqttPort, through = () => [] } = options
  await requireFreePorts([...ports, ...brokers])
  mkdirSync(folder, { recursive: true })
  const seeds = ports.map((node) => node.rpc)
  for (const node of ports) writeNodeConfig(folder, { ...node, seeds, expect: seeds.length })
  const wanted = ports.filter(({ name }) => !options.except?.includes(name))
  const isNew = readCluster(folder) === undefined
  const spawned = new Map(wanted.map(({ name }) => [name, spawnNode(folder, name, supervisor, through(name), isNew)]))
  const nodes = ports.map((node): ClusterNode => {
    const { pid = 0, startTicks = 0 } = spawned.get(node.name) ?? {}
    return { ...node, pid, startTicks }
  })
  const cluster = {
    nodes,
    ...(brokers.length > 0 && { brokers: brokers.map(withoutProcess) }),
    basePort,
    mqttPort,
    supervisor,
  }
  writeCluster(folder, cluster)
  return { cluster, spawned }
}

/** Removes what `cluster up` made, and nothing else: DIR may be a folder with other things in it. */
function empty(folder: string, before: ClusterFile | undefined): void {
  const names = before ? processesOf(before).map(({ name }) => name) : []
  for (const kind of ['n', 'b']) {
    for (let i = 1; existsSync(configPath(folder, `${kind}${i}`)); i++) names.push(`${kind}${i}`)
  }
  for (const name of names) rmSync(nodeFolder(folder, name), { recursive: true, force: true })
  rmSync(join(folder, 'cluster.json'), { force: true })
}

const hasData = (folder: string, cluster: ClusterFile): boolean =>
  cluster.nodes.some((node) => existsSync(dataPath(folder, node.name)))

function nextSteps(folder: string, cluster: Omit<ClusterFile, 'boot' | 'place'>, { view }: LocalCluster): string {
  const endpoints = endpointsFlag(cluster)
  const data = dataFlag(folder)
  const ports = (cluster.brokers ?? []).map(({ mqtt }) => portOf(mqtt))
  const hasSpareVoter = view?.ranges.every(({ voters, votersUp }) => 2 * (votersUp - 1) > voters.length)
  const kill = hasSpareVoter ? `  ${programName()} cluster kill leader${data}\n` : ''
  const mqtt = `
try MQTT (Debian package mosquitto-clients):
  mosquitto_sub -p ${ports[0]} -q 1 -t 'home/#' -v &
  mosquitto_pub -p ${ports.at(-1)} -q 1 -t home/lamp -m on
`
  return `
dashboard: http://${cluster.nodes[0]?.admin}/ui/

try next:
  ${programName()} put greeting hello${endpoints}
${kill}  ${programName()} get greeting${endpoints}
${ports.length > 0 ? mqtt : ''}`
}
