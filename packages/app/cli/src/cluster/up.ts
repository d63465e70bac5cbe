/** `cluster up`: writes the folder, starts the processes, waits until they are ready; then leaves them, or stays. */
import { existsSync, mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { KvError } from '@base-kv/base'
import { programName } from '../installation.ts'
import {
  clusterCommand,
  type ClusterFile,
  type ClusterNode,
  dataFlag,
  dataPath,
  endpointsFlag,
  nodeFolder,
  readCluster,
  showFolder,
  withFolderLock,
  writeCluster,
} from './cluster-folder.ts'
import { localCluster, localClusterTable } from './cluster-status.ts'
import { interruption, needNoSignal } from './interruption.ts'
import { writeNodeConfig } from './node-config-file.ts'
import { lastLogLine, readExit, showExit } from './node-exit.ts'
import { needFreePorts, type NodePorts, numberOf, portsOf, portsOfNode } from './ports.ts'
import { identify, isAlive, type ProcessIdentity } from './process-identity.ts'
import { preSplit } from './pre-split.ts'
import { untilReady } from './readiness.ts'
import { type SpawnedNode, spawnNode } from './spawn-node.ts'
import { stopNodes } from './stop-nodes.ts'
import { supervise } from './supervise.ts'

export interface UpOptions {
  readonly folder: string
  /** Undefined: as the folder has it, else 3. */
  readonly nodes: number | undefined
  /** Undefined: as the folder has it, else 7700. */
  readonly basePort: number | undefined
  readonly detach: boolean
  readonly fresh: boolean
  /** Into how many ranges the keys are split at least. */
  readonly ranges: number
}

/** @returns the exit code */
export async function up(options: UpOptions, say: (text: string) => void): Promise<number> {
  // A signal must not leave half a cluster behind.
  const interrupted = interruption()
  const started = await withFolderLock(options.folder, () => startAll(options, say))
  if (!started) return 0
  const { cluster, spawned } = started
  const begun = performance.now()
  const endpoints = cluster.nodes.map((node) => node.rpc)
  const check = () => {
    needNoSignal(interrupted)
    needAllAlive(options.folder, spawned)
  }
  try {
    const view = await untilReady({ endpoints, check, say })
    if (view.ranges.some(({ voters, votersUp }) => votersUp < voters.length)) {
      say('some ranges are under-replicated: the balancers restore the missing replicas; see `base-kv status`\n')
    }
    const { ranges } = options
    if (ranges > 1) {
      say(`splitting the keys into ${ranges} ranges …\n`)
      await preSplit({ endpoints, ranges, check, say })
    }
  } catch (thrown) {
    await stopNodes(cluster.nodes)
    throw thrown
  }
  const seconds = ((performance.now() - begun) / 1_000).toFixed(1)
  say(`ready in ${seconds} s; data in ${showFolder(options.folder)}\n\n`)
  say(localClusterTable(await localCluster(options.folder, cluster)))
  say(nextSteps(options.folder, cluster))
  if (options.detach) return 0
  say('\nCtrl-C stops every node. Events:\n')
  return supervise({ folder: options.folder, spawned, interrupted, say })
}

/** Undefined when the cluster runs already. */
async function startAll(options: UpOptions, say: (text: string) => void): Promise<StartedNodes | undefined> {
  const { folder } = options
  const before = readCluster(folder)
  if (before?.nodes.some(isAlive)) {
    say(`a cluster is already running in ${folder}: nothing was changed\n\n`)
    const local = await localCluster(folder, before)
    say(localClusterTable(local))
    const stopped = local.nodes.find((node) => node.state === 'stopped')
    if (stopped) say(`\nto restart the stopped node: npx ${clusterCommand(folder, `start ${stopped.name}`)}\n`)
    return undefined
  }
  if (options.fresh) empty(folder, before)
  const known = options.fresh ? undefined : before
  const count = options.nodes ?? known?.nodes.length ?? 3
  if (known && options.nodes !== undefined && options.nodes !== known.nodes.length && hasData(folder, known)) {
    throw new KvError('BadConfig', `${folder} holds the data of ${known.nodes.length} nodes, not ${options.nodes}`, {
      hint: 'omit --nodes to restart them, choose another --data, or delete the data with --fresh',
    })
  }
  const basePort = options.basePort ?? known?.basePort ?? 7_700
  say(`starting ${count} ${count === 1 ? 'node' : 'nodes'} …\n`)
  // After one was removed the others keep their numbers.
  const ports =
    known?.nodes.length === count
      ? known.nodes.map((node) => portsOfNode(basePort, numberOf(node)))
      : portsOf(basePort, count)
  return startNodes({ folder, ports, basePort, supervisor: options.detach ? null : identify(process.pid) })
}

export interface StartNodesOptions {
  readonly folder: string
  readonly ports: readonly NodePorts[]
  readonly basePort: number
  readonly supervisor: ProcessIdentity | null
  /** What a node's command is run through. */
  through?(name: string): readonly string[]
}

export interface StartedNodes {
  readonly cluster: Omit<ClusterFile, 'boot' | 'place'>
  readonly spawned: ReadonlyMap<string, SpawnedNode>
}

/** Writes what the nodes are started with, and starts them. @throws KvError BadConfig when a port is taken */
export async function startNodes(options: StartNodesOptions): Promise<StartedNodes> {
  const { folder, ports, basePort, supervisor, through = () => [] } = options
  await needFreePorts(ports)
  mkdirSync(folder, { recursive: true })
  const seeds = ports.map((node) => node.rpc)
  for (const node of ports) writeNodeConfig(folder, { ...node, seeds, expect: seeds.length })
  const spawned = new Map(ports.map(({ name }) => [name, spawnNode(folder, name, supervisor, through(name))]))
  const nodes = ports.map((node): ClusterNode => {
    const { pid = 0, startTicks = 0 } = spawned.get(node.name) ?? {}
    return { ...node, pid, startTicks }
  })
  const cluster = { nodes, basePort, supervisor }
  writeCluster(folder, cluster)
  return { cluster, spawned }
}

/** Removes what `cluster up` made, and nothing else: DIR may be a folder with other things in it. */
function empty(folder: string, before: ClusterFile | undefined): void {
  const names = before?.nodes.map((node) => node.name) ?? []
  for (let i = 1; existsSync(join(nodeFolder(folder, `n${i}`), 'node.yaml')); i++) names.push(`n${i}`)
  for (const name of names) rmSync(nodeFolder(folder, name), { recursive: true, force: true })
  rmSync(join(folder, 'cluster.json'), { force: true })
}

const hasData = (folder: string, cluster: ClusterFile): boolean =>
  cluster.nodes.some((node) => existsSync(dataPath(folder, node.name)))

/** @throws KvError with the code that fits the exit code of the node that ended */
export function needAllAlive(folder: string, spawned: ReadonlyMap<string, SpawnedNode>): void {
  for (const [name, { child }] of spawned) {
    if (child.exitCode === null && child.signalCode === null) continue
    const exit = readExit(folder, name) ?? { code: child.exitCode, signal: child.signalCode, at: '' }
    const code = exit.code === 78 ? 'BadConfig' : exit.code === 74 ? 'StorageFailed' : 'InternalError'
    throw new KvError(code, `${name} did not start (${showExit(exit)}): ${lastLogLine(folder, name)}`, {
      hint: `see its log with \`${clusterCommand(folder, `logs ${name}`)}\``,
    })
  }
}

function nextSteps(folder: string, cluster: Omit<ClusterFile, 'boot' | 'place'>): string {
  const [endpoints, data] = [endpointsFlag(cluster), dataFlag(folder)]
  return `
dashboard: http://${cluster.nodes[0]?.admin}/ui/

try next:
  ${programName} put greeting hello${endpoints}
  ${programName} cluster kill leader${data}
  ${programName} get greeting${endpoints}
`
}
