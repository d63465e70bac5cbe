/** The nodes of a local cluster that `cluster recover` has declared lost. Together they could serve their old data. */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { KvError } from '@base-kv/base/internal'
import { clusterCommand, type ClusterNode, dataPath } from './cluster-folder.ts'
import { isAlive, isPaused } from './process-identity.ts'

const isRunning = (node: ClusterNode): boolean => isAlive(node) && !isPaused(node)

/** A node that has been wiped is no longer lost. */
async function allLostNodes(folder: string, nodes: readonly ClusterNode[]): Promise<ClusterNode[]> {
  const dataOf = ({ name }: ClusterNode): string => dataPath(folder, name)
  const reads = nodes.map((node) => readFile(join(dataOf(node), 'proposals.json'), 'utf8').catch(() => []))
  const overrides = (await Promise.all(reads)).flat()
  // Most local clusters have no overrides, and loading the daemon's modules would delay their start.
  if (overrides.length === 0) return []
  const { withLostStores } = await import('@base-kv/daemon/internal')
  const lost = await withLostStores(nodes.map(dataOf), overrides)
  return nodes.filter((node) => lost.has(dataOf(node)))
}

/** The lost nodes that are stopped or paused. */
export async function lostNodes(folder: string, nodes: readonly ClusterNode[]): Promise<ClusterNode[]> {
  return nodes.every(isRunning) ? [] : (await allLostNodes(folder, nodes)).filter((node) => !isRunning(node))
}

/** A lost node may run only beside a survivor, which fences its replicas. @throws KvError BadConfig */
export async function requireSurvivor(folder: string, nodes: readonly ClusterNode[], name: string): Promise<void> {
  const lost = await allLostNodes(folder, nodes)
  if (!lost.some((node) => node.name === name && !isRunning(node))) return
  if (nodes.some((node) => isRunning(node) && !lost.includes(node))) return
  throw new KvError(
    'BadConfig',
    `${name} was declared lost, and could serve its old data while the survivors are down`,
    {
      hint: `start the survivors with \`${clusterCommand(folder, 'up')}\``,
    },
  )
}

export const showLostNode = (folder: string, { name }: ClusterNode): string =>
  `${name} was declared lost, so it stays down until you delete its old data: ${clusterCommand(folder, `wipe ${name}`)}\n`
