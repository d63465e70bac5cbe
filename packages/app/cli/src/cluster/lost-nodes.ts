/** The nodes of a local cluster that `cluster recover` has declared lost. Together they could serve their old data. */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { KvError } from '@base-kv/base'
import { clusterCommand, type ClusterNode, dataPath } from './cluster-folder.ts'
import { isAlive, isPaused } from './process-identity.ts'

export interface LostNode extends ClusterNode {
  /** It may hold keys that the recovery could not find elsewhere. */
  readonly isNeeded: boolean
}

const isRunning = (node: ClusterNode): boolean => isAlive(node) && !isPaused(node)

/** Those that are stopped or paused. A node that has been wiped is no longer lost. */
export async function lostNodes(folder: string, nodes: readonly ClusterNode[]): Promise<LostNode[]> {
  const dataOf = ({ name }: ClusterNode): string => dataPath(folder, name)
  const down = nodes.filter((node) => !isRunning(node))
  const reads = nodes.map((node) => readFile(join(dataOf(node), 'proposals.json'), 'utf8').catch(() => []))
  const overrides = (await Promise.all(reads)).flat()
  // Most local clusters have no overrides, and loading the daemon's modules would delay their start.
  if (down.length === 0 || overrides.length === 0) return []
  const { withLostStores } = await import('@base-kv/daemon')
  const lost = await withLostStores(down.map(dataOf), overrides)
  return down.flatMap((node) =>
    lost.has(dataOf(node)) ? { ...node, isNeeded: lost.get(dataOf(node)) === 'some' } : [],
  )
}

/**
 * A lost node may run only beside the survivors, each of which fences the ranges that it recovered.
 * @throws KvError BadConfig
 */
export async function requireSurvivors(folder: string, nodes: readonly ClusterNode[], name: string): Promise<void> {
  const down = nodes.flatMap((node) => (isRunning(node) ? [] : node.name))
  if (down.length < 2) return
  const lost = (await lostNodes(folder, nodes)).map((node) => node.name)
  const missing = down.filter((one) => !lost.includes(one)).join(', ')
  if (!lost.includes(name) || missing === '') return
  throw new KvError('BadConfig', `${name} was declared lost, and could serve its old data without ${missing}`, {
    hint: `start or resume ${missing} first`,
  })
}

export function showLostNode(folder: string, node: LostNode): string {
  const { name, isNeeded } = node
  const command = (verb: string): string => clusterCommand(folder, `${verb} ${name}`)
  return isNeeded
    ? `${name} was declared lost, but may hold keys that were not recovered; once the survivors are up, run: ${command(isPaused(node) ? 'resume' : 'start')}\n`
    : `${name} was declared lost, so it stays down until you delete its old data: ${command('wipe')}\n`
}
