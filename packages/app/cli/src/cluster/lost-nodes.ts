/** The nodes of a local cluster that `cluster recover` has declared lost. Together they could serve their old data. */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { clusterCommand, type ClusterNode, dataPath } from './cluster-folder.ts'
import { isAlive, isPaused } from './process-identity.ts'

/** Those that are stopped or paused, and have not been wiped. */
export async function lostNodes(folder: string, nodes: readonly ClusterNode[]): Promise<ClusterNode[]> {
  const dataOf = ({ name }: ClusterNode): string => dataPath(folder, name)
  const down = nodes.filter((node) => !isAlive(node) || isPaused(node))
  const reads = nodes.map((node) => readFile(join(dataOf(node), 'proposals.json'), 'utf8').catch(() => []))
  const overrides = (await Promise.all(reads)).flat()
  // Most local clusters have no overrides, and loading the daemon's modules would delay their start.
  if (down.length === 0 || overrides.length === 0) return []
  const { withLostStores } = await import('@base-kv/daemon/internal')
  const lost = await withLostStores(down.map(dataOf), overrides)
  return down.filter((node) => lost.has(dataOf(node)))
}

export const showLostNode = (folder: string, { name }: ClusterNode): string =>
  `${name} was declared lost, so it stays down until you delete its old data: ${clusterCommand(folder, `wipe ${name}`)}\n`
