import type { Command } from 'commander'
import { addClientOptions, addOutputOption } from './client-options.ts'
import { command, type ExitSlot, withExamples } from './command.ts'
import { addLifecycleCommands } from './program-lifecycle.ts'

export function addNodeCommands(
  { root, cluster }: { readonly root: Command; readonly cluster: Command },
  slot: ExitSlot,
): void {
  const node = command('node', 'Run, list, drain or remove nodes')
  const start = command('start', 'Run a node, or all nodes of this machine, in the foreground; SIGTERM drains them')
    .option('--config <file>', 'YAML configuration file; BASE_KV_* environment variables override it')
    .option(
      '--processes <n>',
      'number of nodes, or auto to run one node for every two cores (default: node.processes, else 1)',
    )
    .action(async (flags) => {
      const { startNodeCommand } = await import('./commands/node-start.ts')
      slot.exitCode = await startNodeCommand(flags)
    })
  withExamples(start, 'node start --config n1.yaml', 'node start --config machine.yaml --processes auto')
  const check = command('check', 'Validate a configuration without starting a node; exit code 78 if invalid')
    .option('--config <file>', 'YAML configuration file; BASE_KV_* environment variables override it')
    .option('--processes <n>', 'as for node start')
    .option('--strict', 'treat warnings as errors')
    .action(async (flags) => (await import('./commands/node-check.ts')).checkNodeCommand(flags))
  withExamples(check, 'node check --config n1.yaml', 'node check --config n1.yaml --strict -o yaml')
  const salvage = command(
    'salvage',
    'Print the intact keys of a corrupt kv.store database, in the format that `import` reads; exit code 1 if any keys are lost',
  )
    .argument('<directory>', 'quarantined database; it is not modified')
    .action(async (directory: string) => {
      slot.exitCode = await (await import('./commands/node-salvage.ts')).salvage(directory)
    })
  withExamples(salvage, 'node salvage data/stores/kv.store/data.damaged')
  const buildLevelDb = command(
    'build-leveldb',
    'Compile the patched LevelDB into this installation now, instead of at the first start of a node',
  ).action(async () => (await import('./commands/node-build-leveldb.ts')).buildLevelDb())
  withExamples(buildLevelDb, 'node build-leveldb')
  const list = command('list', 'List the nodes with their state, replicas and leaders in all services').action(
    async (flags) => (await import('./commands/node-list.ts')).listNodes(flags),
  )
  withExamples(list, 'node list', 'node list -o json')
  withExamples(node, 'node start --config n1.yaml', 'node list', 'node drain n3')
  node.commandsGroup("On the node's machine:")
  root.addCommand(
    node.addCommand(start).addCommand(addOutputOption(check)).addCommand(salvage).addCommand(buildLevelDb),
  )
  node.commandsGroup('Over the network:').addCommand(addClientOptions(list, { withService: false }))
  addLifecycleCommands({ node, cluster }, slot)
}
