import { type HealthProblem, type NextStep, NODE_DOWN_HINT, type NodeHealth } from '@base-kv/health'
import { clusterFolder, type ClusterNode, readCluster } from './cluster-folder.ts'
import { isAlive, isPaused } from './process-identity.ts'

/** The problem's hint. For a node of the local cluster, the exact command replaces the general advice. */
export function localHint({ code, node, hint }: HealthProblem, nodes: readonly NodeHealth[]): string {
  const address = nodes.find(({ name }) => name === node)?.address
  const isMeant = ({ name, rpc }: ClusterNode): boolean => name === node && rpc === address
  if (code === 'BootstrapsAlone' && localNodes().some(isMeant))
    return 'the setting is corrected at the next `base-kv cluster down` and `base-kv cluster up`'
  return code === 'NodeDown' ? withCommand(hint, isMeant) : hint
}

/** The same for the hint of `can-stop`. */
export const localStopHint = (hint: string, down: NextStep['downNode']): string =>
  withCommand(hint, ({ name, rpc }) => name === down?.name && rpc === down.address)

function withCommand(hint: string, isMeant: (node: ClusterNode) => boolean): string {
  return hint.replace(NODE_DOWN_HINT, (general) => {
    const node = localNodes().find(isMeant)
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
