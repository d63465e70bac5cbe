import { loadNodeConfig, type NodeConfig, runNode } from '@base-kv/daemon/internal'
import { joinLocalCluster } from '../cluster/local-process.ts'
import { printWarning } from '../output/print-warning.ts'
import { memoryLimitBytes } from '../startup/memory-limit.ts'

/** Runs until a signal stops the node. @throws KvError if it cannot start */
export async function startNodeCommand(file: string | undefined): Promise<void> {
  joinLocalCluster()
  const warnings: string[] = []
  let config: NodeConfig
  try {
    config = loadNodeConfig({
      ...(file === undefined ? {} : { file }),
      env: process.env,
      memoryLimitBytes: memoryLimitBytes(),
      onWarning: (text) => warnings.push(text),
    })
  } catch (thrown) {
    // There is no log yet, and an ignored variable often explains the error.
    warnings.forEach(printWarning)
    throw thrown
  }
  await runNode(config, warnings)
}
