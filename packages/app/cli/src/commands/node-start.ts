import { openLog } from '@base-kv/process'
import { loadMachineConfig, type NodeConfig, runNode } from '@base-kv/daemon'
import { loadLevelDb, loadLevelDbForTemporaryData } from '@base-kv/storage'
import { joinLocalCluster } from '../cluster/local-process.ts'
import { NODE_NUMBER_VARIABLE, superviseMachine } from '../cluster/supervise-machine.ts'
import { isNodeOfTour } from '../tour/tour-nodes.ts'
import { printWarning } from '../output/print-warning.ts'
import { memoryLimitBytes } from '../startup/memory-limit.ts'

/**
 * Runs until a signal stops the node, or the machine's nodes.
 * @returns the exit code
 * @throws KvError if it cannot start
 */
export async function startNodeCommand({
  config: file,
  processes,
}: {
  config?: string
  processes?: string
}): Promise<number> {
  joinLocalCluster()
  const warnings: string[] = []
  let nodes: [NodeConfig, ...NodeConfig[]]
  try {
    nodes = loadMachineConfig({
      ...(file === undefined ? {} : { file }),
      env: process.env,
      overrides: { 'node.processes': processes },
      memoryLimitBytes: memoryLimitBytes(),
      onWarning: (text) => warnings.push(text),
    })
  } catch (thrown) {
    // There is no log yet, and an ignored variable often explains the error.
    warnings.forEach(printWarning)
    throw thrown
  }
  const own = nodes.length === 1 ? nodes[0] : nodes[Number(process.env[NODE_NUMBER_VARIABLE]) - 1]
  if (isNodeOfTour()) await loadLevelDbForTemporaryData()
  if (own) return runNode(own, warnings)
  const log = openLog(nodes[0].log.level).child({ machine: nodes[0].node.machine })
  await loadLevelDb((text) => log.info(text))
  return superviseMachine(nodes, file, log)
}
