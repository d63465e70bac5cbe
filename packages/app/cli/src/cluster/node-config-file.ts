import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { environmentNames, schema } from '@base-kv/daemon'
import { parseDocument } from 'yaml'
import { configPath, nodeFolder } from './cluster-folder.ts'
import { LOOPBACK } from './ports.ts'

export interface NodeConfigFile {
  readonly name: string
  readonly rpc: string
  readonly admin: string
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

/**
 * Omits the per-node settings. The environment overrides a node's file, so all nodes would share a directory or port.
 */
export function environmentForNodes(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const own = schema.filter(({ key }) => OWN_KEYS.some((one) => one === key))
  const names = new Set(
    own.flatMap(({ key, aliases = [] }) => [key, ...aliases].flatMap((one) => [...environmentNames(one)])),
  )
  return Object.fromEntries(Object.entries(env).filter(([name]) => !names.has(name)))
}

export const CONFIG_HEAD = `# Written by \`base-kv cluster\`, which preserves any keys you add. Paths are relative to this file.
`

/** Writes `node.yaml`, which `base-kv node start` reads, and a user may copy. What a user has added stays. */
export function writeNodeConfig(folder: string, node: NodeConfigFile): void {
  mkdirSync(nodeFolder(folder, node.name), { recursive: true })
  const path = configPath(folder, node.name)
  const document = parseDocument(existsSync(path) ? readFileSync(path, 'utf8') : CONFIG_HEAD)
  // The node refuses such a file, and says where it is wrong.
  if (document.errors.length > 0) return
  const own: Readonly<Record<(typeof OWN_KEYS)[number], unknown>> = {
    'node.name': node.name,
    'cluster.name': 'local',
    'cluster.seeds': document.createNode(node.seeds, { flow: true }),
    'bootstrap.expect': node.expect,
    dataDir: 'data',
    'rpc.bind': node.rpc,
    'admin.bind': node.admin,
  }
  for (const key of OWN_KEYS) document.setIn(key.split('.'), own[key])
  // Any other address is on a private network that was created for these nodes.
  if (!node.rpc.startsWith(LOOPBACK)) document.set('insecure', true)
  writeFileSync(path, document.toString({ lineWidth: 0 }))
}
