import { clusterFolder, readCluster } from './cluster-folder.ts'
import { DEFAULT_BASE_PORT } from './ports.ts'
import { isAlive } from './process-identity.ts'

/**
 * The addresses of the local cluster's nodes, if it runs on the default ports. A cluster on other ports does not count, because
 * a command without --endpoints would then reach different clusters from different directories.
 */
export function localEndpoints(folder: string = clusterFolder(undefined)): string | undefined {
  try {
    const cluster = readCluster(folder)
    if (cluster?.basePort !== DEFAULT_BASE_PORT || !cluster.nodes.some(isAlive)) return undefined
    return cluster.nodes.map(({ rpc }) => rpc).join()
  } catch {
    // The `cluster` commands report a corrupt file. The others work without it.
    return undefined
  }
}
