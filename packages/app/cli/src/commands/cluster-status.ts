import type { ClientFlags } from '../client-options.ts'
import { needCluster } from '../cluster/cluster-folder.ts'
import { localCluster, localClusterTable } from '../cluster/cluster-status.ts'
import { lostNodes, showLostNode } from '../cluster/lost-nodes.ts'
import { parseFormat, print } from '../output/print.ts'

/** Exit code 69 when the cluster cannot serve. */
export async function clusterStatus(folder: string, flags: ClientFlags): Promise<number> {
  const format = parseFormat(flags.output)
  const local = await localCluster(folder, needCluster(folder))
  const { brokers } = local
  const lost = (await lostNodes(folder, needCluster(folder).nodes)).map((node) => showLostNode(folder, node))
  await print(format, {
    json: {
      folder,
      healthy: local.healthy,
      health: local.health,
      nodes: local.nodes,
      ...(brokers.length > 0 && { brokers }),
    },
    table: () => `${local.health}\n\n${localClusterTable(local, { hasWide: true })}${lost.join('')}`,
    raw: () => `${local.health}\n`,
  })
  return local.healthy ? 0 : 69
}
