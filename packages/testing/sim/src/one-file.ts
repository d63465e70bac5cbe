/**
 * Where the one file begins that `npm run sim` makes of the simulator and all that it runs: a sixth less work for the same
 * seeds than as modules. Known bugs are put into modules, so those runs begin in main.ts.
 */
import { runCores } from './commands.ts'
import { dataRunner } from './nodes/data/runner.ts'
import { scenarioRunner } from './nodes/data/scenario-runner.ts'
import { nodesRunner } from './nodes/runner.ts'
import { endWith, readOptions } from './options.ts'
import { runWholes } from './whole/commands.ts'
import { storesRunner } from './whole/runner.ts'

void endWith(async () => {
  const options = readOptions()
  if (options.data) return runWholes(options.data === 'data' ? dataRunner() : scenarioRunner, options)
  if (options.nodes || options.brokers) return runWholes(nodesRunner(options), options)
  return options.stores ? runWholes(storesRunner(options.liveness), options) : runCores(options)
})
