/**
 * A local cluster's directory holds `cluster.json` (processes and ports) and a subdirectory for each node and broker,
 * with its configuration, log and data. The file outlives the processes, so only the OS can say whether one runs.
 */
import {
  existsSync,
  linkSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import { KvError, shellWord } from '@base-kv/base'
import { cloneRoot } from '../installation.ts'
import { poll } from '../poll.ts'
import { programName } from '../program-name.ts'
import type { BrokerPorts, NodePorts } from './ports.ts'
import { bootId, identify, isAlive, type ProcessIdentity } from './process-identity.ts'

export type ClusterNode = NodePorts & ProcessIdentity
export type ClusterBroker = BrokerPorts & ProcessIdentity
export type ClusterProcess = ClusterNode | ClusterBroker

export interface ClusterFile {
  readonly nodes: readonly ClusterNode[]
  readonly brokers?: readonly ClusterBroker[]
  /** The port of b1, if it was chosen with --mqtt-port. */
  readonly mqttPort?: number | undefined
  readonly basePort: number
  /** The boot that the PIDs belong to. */
  readonly boot: string
  /** The directory in which the file was written. In a copy, the PIDs belong to the original cluster. */
  readonly place: string
  /** The `cluster up` in the foreground that the nodes end with; null for a detached cluster. */
  readonly supervisor: ProcessIdentity | null
  /** The process that `cluster remove` is stopping, so that the supervisor does not report its exit as a failure. */
  readonly removingPid?: number
}

/** `--data`, else BASE_KV_DATA, else `.base-kv` in the clone or, for an installed package, in the working directory. */
export function clusterFolder(flag: string | undefined): string {
  return resolve(flag ?? (process.env.BASE_KV_DATA || join(cloneRoot ?? '.', '.base-kv')))
}

/** The path for display, relative to the working directory where possible. */
export function showFolder(folder: string): string {
  const short = relative(process.cwd(), folder)
  return short === '' || short.startsWith('..') ? folder : short
}

export const isBrokerName = (name: string): boolean => /^b\d+$/.test(name)
const kindOf = (name: string): string => (isBrokerName(name) ? 'broker' : 'node')

export const nodeFolder = (folder: string, name: string): string => join(folder, name)
export const configPath = (folder: string, name: string): string => join(folder, name, `${kindOf(name)}.yaml`)
export const logPath = (folder: string, name: string): string => join(folder, name, `${kindOf(name)}.log`)
export const dataPath = (folder: string, name: string): string => join(folder, name, 'data')
export const exitPath = (folder: string, name: string): string => join(folder, name, 'exit.json')

/**
 * Undefined when there is none.
 * @throws KvError BadConfig
 */
export function readCluster(folder: string): ClusterFile | undefined {
  const path = join(folder, 'cluster.json')
  if (!existsSync(path)) return undefined
  let file: ClusterFile
  try {
    file = JSON.parse(readFileSync(path, 'utf8')) as ClusterFile
    if (!Array.isArray(file.nodes)) throw new TypeError('it has no nodes')
  } catch (cause) {
    throw new KvError('BadConfig', `${path} cannot be read: ${(cause as Error).message}`, {
      hint: 'delete the file if no node of this cluster is running; node data is not affected',
      cause,
    })
  }
  // PIDs from before a reboot, or from a copied directory, are not this cluster's.
  if (file.boot !== bootId() || file.place !== placeOf(folder)) {
    const brokers = file.brokers && { brokers: file.brokers.map(withoutProcess) }
    return { ...file, ...brokers, supervisor: null, nodes: file.nodes.map(withoutProcess) }
  }
  return file
}

export const withoutProcess = <T extends object>(one: T): T & ProcessIdentity => ({ ...one, pid: 0, startTicks: 0 })

/** @throws KvError Unreachable when there is none */
export function needCluster(folder: string, { suggestsStart = true } = {}): ClusterFile {
  const cluster = readCluster(folder)
  if (cluster) return cluster
  const above = clusterAbove(dirname(folder))
  const select = above
    ? `a parent directory has one: add --data ${shellWord(above)}`
    : 'if it is in another directory, select that with --data'
  const start = above ? 'another with `base-kv cluster up --base-port PORT`' : 'one with `base-kv cluster up`'
  throw new KvError('Unreachable', `there is no cluster in ${folder}`, {
    hint: suggestsStart ? `${select}, or start ${start}` : select,
  })
}

/** Only for a hint: commands such as `cluster wipe` must not select a cluster that the user did not name. */
function clusterAbove(directory: string): string | undefined {
  const folder = join(directory, '.base-kv')
  if (existsSync(join(folder, 'cluster.json'))) return folder
  return dirname(directory) === directory ? undefined : clusterAbove(dirname(directory))
}

/** Replaces the file atomically. */
export function writeCluster(folder: string, cluster: Omit<ClusterFile, 'boot' | 'place'>): void {
  mkdirSync(folder, { recursive: true })
  const path = join(folder, 'cluster.json')
  const draft = `${path}.${process.pid}`
  writeFileSync(draft, JSON.stringify({ ...cluster, boot: bootId(), place: placeOf(folder) }, null, 2) + '\n')
  renameSync(draft, path)
}

/** A folder that was moved stays the same one. */
function placeOf(folder: string): string {
  const { dev, ino } = statSync(folder)
  return `${dev}:${ino}`
}

/** Records a node's new process. */
export async function updateNode(folder: string, name: string, process: ProcessIdentity): Promise<void> {
  await withFolderLock(folder, () => {
    const cluster = needCluster(folder)
    writeCluster(folder, {
      ...cluster,
      nodes: cluster.nodes.map((node) => (node.name === name ? { ...node, ...process } : node)),
    })
  })
}

/** @throws KvError BadRequest */
export function findNode(cluster: ClusterFile, name: string): ClusterNode {
  const node = cluster.nodes.find((one) => one.name === name)
  if (node) return node
  const known = cluster.nodes.map((one) => one.name).join(', ')
  throw new KvError('BadRequest', `no node "${name}" in this cluster`, {
    hint: `its nodes are ${known}`,
  })
}

/** @throws KvError BadRequest */
export function findBroker({ brokers = [] }: ClusterFile, name: string): ClusterBroker {
  const broker = brokers.find((one) => one.name === name)
  if (broker) return broker
  throw new KvError('BadRequest', `no broker "${name}" in this cluster`, {
    hint:
      brokers.length === 0
        ? 'add brokers with `base-kv cluster up --mqtt`'
        : `its brokers are ${brokers.map((one) => one.name).join(', ')}`,
  })
}

export const processesOf = ({ nodes, brokers = [] }: ClusterFile): ClusterProcess[] => [...nodes, ...brokers]

/** For suggested commands; empty if the defaults select this cluster. */
export const endpointsFlag = ({ basePort, nodes }: Pick<ClusterFile, 'basePort' | 'nodes'>): string =>
  basePort === 7_700 ? '' : ` --endpoints ${nodes.map(({ rpc }) => rpc).join(',')}`

export const dataFlag = (folder: string): string =>
  folder === clusterFolder(undefined) ? '' : ` --data ${shellWord(showFolder(folder))}`

/** `base-kv cluster …` for this very cluster. */
export const clusterCommand = (folder: string, words: string): string =>
  `${programName()} cluster ${words}${dataFlag(folder)}`

const LOCK_WAIT_MS = 10_000

/**
 * Removes a lock whose owner has exited, or whose contents were lost in a machine crash. A directory that was created only
 * for the lock is removed with it.
 */
export async function withFolderLock<T>(folder: string, work: () => Promise<T> | T): Promise<T> {
  let created: string | undefined
  const path = join(folder, 'cluster.lock')
  const lock = (): boolean => {
    // The previous owner may have removed the directory.
    created = mkdirSync(folder, { recursive: true }) ?? created
    return tryLock(path)
  }
  if (!(await poll(lock, { intervalMs: 50, timeoutMs: LOCK_WAIT_MS }))) {
    throw new KvError('BadConfig', `another command has locked ${folder}`, {
      hint: `wait for it to finish; if none is running, delete ${path}`,
    })
  }
  try {
    return await work()
  } finally {
    rmSync(path, { force: true })
    if (created !== undefined) removeIfEmpty(folder, created)
  }
}

/** Removes `folder` and its parents up to `outermost`, as far as they are empty. */
function removeIfEmpty(folder: string, outermost: string): void {
  try {
    for (let path = folder; path.startsWith(outermost); path = dirname(path)) rmdirSync(path)
  } catch {
    // It is in use.
  }
}

function tryLock(path: string): boolean {
  // Create the lock and its owner record atomically: a lock without an owner could never be released.
  const draft = `${path}.${process.pid}`
  try {
    writeFileSync(draft, JSON.stringify({ ...identify(process.pid), boot: bootId() }))
    linkSync(draft, path)
    return true
  } catch (thrown) {
    const { code, message } = thrown as NodeJS.ErrnoException
    if (code === 'ENOSPC') throw new KvError('NoSpace', message, { hint: 'free disk space', cause: thrown })
    if (code !== 'EEXIST' && code !== 'ENOENT') throw thrown
  } finally {
    rmSync(draft, { force: true })
  }
  removeStaleLock(path)
  return false
}

/** The lock of a process that is gone, or of a machine that went down before it was on the disk. */
function removeStaleLock(path: string): void {
  const moved = `${path}.${process.pid}.stale`
  try {
    const text = readFileSync(path, 'utf8')
    if (!isStale(text)) return
    renameSync(path, moved)
    // Another process may have taken the lock since it was read; if so, restore it.
    if (readFileSync(moved, 'utf8') !== text) linkSync(moved, path)
  } catch (thrown) {
    // The lock was just released or taken. The caller retries.
    if (!['ENOENT', 'EEXIST'].includes((thrown as NodeJS.ErrnoException).code ?? '')) throw thrown
  } finally {
    rmSync(moved, { force: true })
  }
}

function isStale(text: string): boolean {
  try {
    const owner = JSON.parse(text) as ProcessIdentity & { boot: string }
    return owner.boot !== bootId() || !isAlive(owner)
  } catch {
    return true
  }
}
