/**
 * The entry point of the bundle that `npm run sim` builds, which runs the same seeds with a sixth less work than modules do.
 * Mutants patch modules, so their runs start in main.ts.
 */
import { runCores } from './commands.ts'
import { scenarioRunner } from './nodes/data/scenario-runner.ts'
import { brokersRunner, dataRunner, nodesRunner } from './nodes/runner.ts'
import { endWith, readOptions } from './options.ts'
import { plannedRunner } from './planned/runner.ts'
import { runStoreSeeds } from './stores/commands.ts'
import { storesRunner } from './stores/runner.ts'

void endWith(async () => {
  const options = readOptions()
  if (options.planned) return runStoreSeeds(plannedRunner(), options)
  if (options.data) return runStoreSeeds(options.data === 'data' ? dataRunner() : scenarioRunner(), options)
  if (options.nodes || options.brokers)
    return runStoreSeeds(options.brokers ? brokersRunner() : nodesRunner(options.episode), options)
  return options.stores ? runStoreSeeds(storesRunner(options.liveness), options) : runCores(options)
})
