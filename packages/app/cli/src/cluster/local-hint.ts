import { NODE_DOWN_HINT } from '@base-kv/health/internal'
import { clusterFolder, type ClusterNode, readCluster } from './cluster-folder.ts'
import { isAlive, isPaused } from './process-identity.ts'

/**
 * Replaces the general advice for an unreachable node with the exact command, if the node belongs to the local cluster.
 * @param message the text that gives the node's name and address
 */
export function localHint(hint: string, message: string): string {
  return hint.replace(NODE_DOWN_HINT, (general) => {
    const node = localNodes().find(({ name, rpc }) => message.includes(`node ${name} (${rpc})`))
    if (node && isPaused(node)) return `run \`base-kv cluster resume ${node.name}\``
    return node && !isAlive(node) ? `run \`base-kv cluster start ${node.name}\`` : general
  })
}

/** Empty if none is running, because another cluster may then have their addresses. */
function localNodes(): readonly ClusterNode[] {
  try {
    const nodes = readCluster(clusterFolder(undefined))?.nodes ?? []
    return nodes.some(isAlive) ? nodes : []
  } catch {
    // The `cluster` commands report a corrupt file.
    return []
  }
}
