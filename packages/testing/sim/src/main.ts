/** The command: `npm run sim -- --seeds N --from S`, from its sources. */
import { balanceCommand } from './balance/balance-command.ts'
import { gossipCommand } from './gossip/gossip-command.ts'
import { installMutant } from './mutant-hook.ts'
import { replayMutants } from './mutant-table.ts'
import { mutants } from './mutants.ts'
import { endWith, readOptions, usage, UsageError } from './options.ts'

await endWith(async () => {
  const options = readOptions()
  if (options.help) {
    console.log(usage)
    return 0
  }
  if (options.gossip) return gossipCommand(options)
  if (options.balance) return balanceCommand(options)
  // A static import would load the modules that mutants patch before the hook is installed.
  if (options.workloads) return (await import('./balance/workload-command.ts')).workloadCommand(options)
  if (options.mutants) return replayMutants(options)
  const mutant = mutants.find(({ id }) => id === options.mutant)
  if (options.mutant !== undefined && !mutant) {
    throw new UsageError(`unknown mutant ${options.mutant}; --mutants lists them`)
  }
  if (mutant) installMutant(mutant)
  // Import only now, after the hook, and only what this mode needs: each of the many mutants starts a process.
  if (options.planned) {
    const { plannedRunner } = await import('./planned/runner.ts')
    return (await import('./stores/commands.ts')).runStoreSeeds(plannedRunner(), options, mutant)
  }
  const { among = options.data ?? (options.nodes || options.brokers ? 'nodes' : options.stores ? 'stores' : null) } =
    mutant ?? {}
  if (among === null || among === 'liveness') return (await import('./commands.ts')).runCores(options, mutant)
  const runner =
    among === 'stores' || among === 'stores-liveness'
      ? (await import('./stores/runner.ts')).storesRunner(options.liveness || among === 'stores-liveness')
      : among === 'data'
        ? (await import('./nodes/runner.ts')).dataRunner()
        : among === 'data-scenarios'
          ? (await import('./nodes/data/scenario-runner.ts')).scenarioRunner(mutant)
          : among === 'nodes' && !options.brokers
            ? (await import('./nodes/runner.ts')).nodesRunner(options.episode ?? mutant?.episode)
            : (await import('./nodes/runner.ts')).brokersRunner(among === 'nodes' ? undefined : among)
  return (await import('./stores/commands.ts')).runStoreSeeds(runner, options, mutant)
})
