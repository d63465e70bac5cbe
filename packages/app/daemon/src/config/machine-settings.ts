/**
 * With `node.processes`, one configuration describes all nodes of a machine. The first keeps the name, ports and data directory
 * that it would have alone, so a single node can grow into several. The settings of the others are derived from it.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { availableParallelism, hostname, networkInterfaces, totalmem } from 'node:os'
import { join } from 'node:path'
import { formatSize } from '@base-kv/base'
import { checkValue, configError, isUnspecified, schema, type Settings, type SettingSpec } from '@base-kv/config'
import { parseAddress } from '@base-kv/rpc'
import { cpuLimitCores } from '../cpu/cpu-limit.ts'
import { OWNER_FILE } from '../data-dir-owner.ts'
import { LIMIT_BYTES_MIN } from './memory-plan.ts'
import type { NodeConfig } from './node-config.ts'
import { derivedAddress, derivedNames } from './node-names.ts'

/** In the first node's data directory. It has a directory for each further node, named by its number. */
export const OTHER_NODES = 'nodes'
const CORES_PER_NODE = 2
const BYTES_PER_NODE = 1024 ** 3
const SUPERVISOR_BYTES = 96 * 1024 ** 2
const PROCESSES_MAX = 64

/**
 * How many nodes the machine runs.
 * @throws KvError BadConfig if that would leave the data of one unused
 */
export function processCount({ get, origin }: Settings, limitBytes: number | null): number {
  const given = get<number | 'auto' | null>('node.processes') ?? 1
  const dataDir = get<string>('dataDir')
  const stored = storedNodes(dataDir)
  if (given === 'auto') {
    const cores = Math.min(availableParallelism(), cpuLimitCores())
    const fitting = Math.min(cores / CORES_PER_NODE, (limitBytes ?? totalmem()) / BYTES_PER_NODE, PROCESSES_MAX)
    return Math.max(stored, Math.floor(fitting))
  }
  if (given >= stored) return given
  const directory = join(dataDir, OTHER_NODES, String(stored))
  throw configError(
    origin('node.processes'),
    `node.processes is ${given}, but ${directory} holds the data of node number ${stored}`,
    `start with --processes ${stored}; to run fewer, decommission the last nodes, stop, and delete their directories`,
  )
}

/** The highest number of a node that has used its directory; 1 if only the first can have. */
export function storedNodes(dataDir: string): number {
  const parent = join(dataDir, OTHER_NODES)
  const names = existsSync(parent) ? readdirSync(parent) : []
  return Math.max(
    1,
    ...names.filter((name) => /^\d+$/.test(name) && existsSync(join(parent, name, OWNER_FILE))).map(Number),
  )
}

/**
 * Each node's part of the machine's memory limit.
 * @throws KvError BadConfig if that is too little
 */
export function limitPerNode({ origin }: Settings, limitBytes: number | null, count: number): number | null {
  if (limitBytes === null || count === 1) return limitBytes
  const bytes = Math.floor((limitBytes - SUPERVISOR_BYTES) / count)
  if (bytes >= LIMIT_BYTES_MIN) return bytes
  throw configError(
    origin('node.processes'),
    `the memory limit is ${formatSize(limitBytes)}, and ${count} nodes need at least ${formatSize(SUPERVISOR_BYTES + count * LIMIT_BYTES_MIN)}`,
    'raise the limit, or lower node.processes; see docs/limits.md#memory',
  )
}

/**
 * @param number of the node, from 1
 * @throws KvError BadConfig if a derived value is invalid
 */
export function settingsOfNode(machine: Settings, number: number): Settings {
  const { get, origin } = machine
  if (get('node.processes') === null) return machine
  const name = get<string | null>('node.name') ?? (hostname().split('.')[0] as string)
  const bind = get<string>('rpc.bind')
  const seeds = get<readonly string[]>('cluster.seeds')
  const advertise = get<string | null>('rpc.advertise') ?? (isUnspecified(bind) ? ownAddress(name, bind, seeds) : null)
  const shifted = (address: string | null): string | null => address && derivedAddress(address, number)
  const dataDir = join(get('dataDir'), OTHER_NODES, String(number))
  const derived: Record<string, unknown> = {
    'node.name': number === 1 ? name : furtherName(derivedNames(name, number), dataDir, seeds),
    'node.machine': get('node.machine') ?? name,
    'rpc.bind': shifted(bind),
    'rpc.advertise': shifted(advertise),
    'admin.bind': shifted(get('admin.bind')),
    ...(number > 1 && {
      dataDir,
      'cluster.seeds': seeds.length > 0 ? seeds : [advertise ?? bind],
      'bootstrap.expect': 0,
    }),
  }
  for (const [key, value] of Object.entries(derived)) {
    const spec = schema.find((one) => one.key === key) as SettingSpec
    if (value !== null) checkValue(spec, { key, value, origin: origin('node.processes') }, '.')
  }
  return {
    get: <T>(key: string): T => (Object.hasOwn(derived, key) ? (derived[key] as T) : get<T>(key)),
    origin: (key) => origin(key === 'bootstrap.expect' && number > 1 ? 'node.processes' : key),
  }
}

/** A node keeps the name that its directory records. A new one avoids the name of another host, as `db-2` beside `db`. */
function furtherName(
  [usual, alternative]: readonly [string, string],
  dataDir: string,
  seeds: readonly string[],
): string {
  try {
    const recorded = readFileSync(join(dataDir, OWNER_FILE), 'utf8').trim()
    if (recorded === usual || recorded === alternative) return recorded
  } catch {
    // The directory is new, or the node will report why it is unreadable.
  }
  return seeds.some((seed) => hasHostName(seed, usual)) ? alternative : usual
}

/** Warnings for the further nodes that have kept the name of another host. */
export const nameCollisions = ([first, ...others]: readonly [NodeConfig, ...NodeConfig[]]): string[] =>
  others.flatMap(({ node: { name }, cluster, dataDir }, at) => {
    const seed = cluster.seeds.find((one) => hasHostName(one, name))
    if (seed === undefined) return []
    const [, alternative] = derivedNames(first.node.name, at + 2)
    return `the node ${name} of this machine has the name of the host ${seed}; to rename it, write ${alternative} into ${join(dataDir, OWNER_FILE)} and restart`
  })

const hasHostName = (address: string, name: string): boolean => `${parseAddress(address).host}.`.startsWith(`${name}.`)

/** @throws KvError BadConfig if one node's RPC port is the admin port of another */
export function refuseSharedPorts({ origin }: Settings, nodes: readonly NodeConfig[]): void {
  for (const one of nodes.length > 1 ? nodes : []) {
    const rpc = parseAddress(one.rpc.bind)
    const other = nodes.find(({ admin: { bind } }) => {
      const { host, port } = parseAddress(bind)
      return port === rpc.port && (host === rpc.host || isUnspecified(bind) || isUnspecified(one.rpc.bind))
    })
    if (other === undefined || other === one) continue
    throw configError(
      origin('node.processes'),
      `port ${rpc.port} would be the RPC port of ${one.node.name} and the admin port of ${other.node.name}`,
      `choose ports for rpc.bind and admin.bind that are at least ${nodes.length} apart`,
    )
  }
}

/** The seed that names this machine, or else its host name. */
function ownAddress(name: string, bind: string, seeds: readonly string[]): string {
  const own = Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address))
  const { port } = parseAddress(bind)
  const isOwn = (seed: string): boolean => {
    const { host, port: seedPort } = parseAddress(seed)
    return seedPort === port && (hasHostName(seed, name) || own.includes(host))
  }
  return seeds.find(isOwn) ?? `${hostname()}:${port}`
}
