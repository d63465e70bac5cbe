import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { environmentNames, schema } from '@base-kv/config'
import { type Document, parseDocument } from 'yaml'
import { configPath, nodeFolder } from './cluster-folder.ts'
import { LOOPBACK, type NodePorts } from './ports.ts'

export interface NodeConfigFile extends NodePorts {
  /** gRPC addresses of all nodes. */
  readonly seeds: readonly string[]
  /** How many nodes bootstrap the cluster; 0 for a node that only joins. */
  readonly expect: number
}

/** Settings that differ for each node. */
const OWN_KEYS = [
  'node.name',
  'cluster.name',
  'cluster.seeds',
  'bootstrap.expect',
  'dataDir',
  'rpc.bind',
  'admin.bind',
] as const

/** The environment overrides a node's file, so these variables would give all nodes one directory or port. */
export function environmentForNodes(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const own = schema.filter(({ key }) => key === 'node.processes' || OWN_KEYS.some((one) => one === key))
  const names = new Set(
    own.flatMap(({ key, aliases = [] }) => [key, ...aliases].flatMap((one) => [...environmentNames(one)])),
  )
  return Object.fromEntries(Object.entries(env).filter(([name]) => !names.has(name)))
}

const CONFIG_HEAD = `# Written by \`base-kv cluster\`, which preserves any keys you add. Paths are relative to this file.
`

/** Sets keys in the file of a node or broker. Keys that a user has added stay. */
export function updateConfig<Key extends string>(
  folder: string,
  name: string,
  values: (document: Document) => Readonly<Record<Key, unknown>>,
): void {
  mkdirSync(nodeFolder(folder, name), { recursive: true })
  const path = configPath(folder, name)
  const document = parseDocument(existsSync(path) ? readFileSync(path, 'utf8') : CONFIG_HEAD)
  // The process refuses such a file, and reports where it is wrong.
  if (document.errors.length > 0) return
  for (const [key, value] of Object.entries(values(document))) document.setIn(key.split('.'), value)
  writeFileSync(path, document.toString({ lineWidth: 0 }))
}

/** Writes `node.yaml`, which `base-kv node start` reads and a user may copy. */
export const writeNodeConfig = (folder: string, node: NodeConfigFile): void =>
  updateConfig<(typeof OWN_KEYS)[number]>(folder, node.name, (document) => ({
    'node.name': node.name,
    'cluster.name': 'local',
    'cluster.seeds': document.createNode(node.seeds, { flow: true }),
    'bootstrap.expect': node.expect,
    dataDir: 'data',
    'rpc.bind': node.rpc,
    'admin.bind': node.admin,
    // Any other address is on a private network that was created for these nodes.
    ...(!node.rpc.startsWith(LOOPBACK) && { insecure: true }),
  }))
