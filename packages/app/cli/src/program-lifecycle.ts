import type { Command } from 'commander'
import { addClientOptions, addLongCommandOptions } from './client-options.ts'
import { command, type ExitSlot, withExamples } from './command.ts'

/** Adds the commands that manage the nodes of any cluster over the network. */
export function addLifecycleCommands(
  groups: { readonly node: Command; readonly cluster: Command },
  slot: ExitSlot,
): void {
  const lifecycle = () => import('./commands/lifecycle.ts')
  const withSelection = (one: Command): Command =>
    one
      .argument('[names...]', 'node names')
      .option(
        '--machine <name>',
        'instead of names, select all nodes whose setting node.machine has this value; may be repeated',
        (name: string, earlier?: string) => (earlier === undefined ? name : `${earlier},${name}`),
      )
  const changes = [
    ['drain', 'Move all leaders off nodes and keep them off; their replicas stay'],
    ['undrain', 'Return drained nodes to service, or cancel a decommission'],
  ] as const
  for (const [action, about] of changes) {
    const change = withSelection(command(action, about))
      .option('--no-wait', 'return once the request is accepted')
      .action(async (names, flags) => (await lifecycle()).changeLifecycle(action, names, flags))
    withExamples(change, `node ${action} n3`, `node ${action} --machine m2`)
    groups.node.addCommand(addClientOptions(change, { withService: false, timeout: '2m' }))
  }

  const decommission = withSelection(command('decommission', 'Permanently move all replicas off live or dead nodes'))
    .option('--no-wait', 'return once the request is accepted')
    .action(async (names, flags) => (await lifecycle()).changeLifecycle('decommission', names, flags))
  withExamples(decommission, 'node decommission n3', 'node decommission --machine m4')
  groups.node.addCommand(addLongCommandOptions(decommission, { withService: false, timeout: '1h' }))

  const canStop = withSelection(
    command('can-stop', 'Check that every range keeps its quorum without these nodes; exit code 3 if not'),
  )
    .option('--wait', 'repeat the check until it passes or --timeout expires')
    .action(async (names, flags) => {
      slot.exitCode = await (await lifecycle()).canStop(names, flags)
    })
  withExamples(canStop, 'node can-stop n3', 'node can-stop n3 n4 --wait', 'node can-stop --machine m2')
  groups.node.addCommand(addClientOptions(canStop, { withService: false, timeout: '2m' }))

  const acceptSize = command(
    'accept-size',
    'Let a cluster that has lost voters or machines count as healthy, until a node is added',
  ).action(async (flags) => (await import('./commands/accept-size.ts')).acceptSize(flags))
  withExamples(acceptSize, 'cluster accept-size')
  groups.cluster.addCommand(addClientOptions(acceptSize, { withService: false, timeout: '30s' }))

  const recover = command('recover', 'Recover all services after the permanent loss of a majority (may lose writes)')
    .option(
      '--lost <names>',
      'comma-separated nodes whose data is permanently lost; do not list a running node that only has corrupt replicas',
    )
    .option('--lost-machine <names>', 'comma-separated machines that have permanently lost the data of all their nodes')
    .option(
      '--recreate <services>',
      'in these services, replace each range that has no surviving replica with an empty one',
    )
    .option('--retire <services>', 'forget these services, which no running node hosts any more')
    .option('--dry-run', 'show the plan and change nothing')
    .option('--accept-data-loss', 'accept the loss of any writes that only the lost nodes had')
    .action(async (flags) => (await import('./commands/cluster-recover.ts')).recoverCluster(flags))
  withExamples(
    recover,
    'cluster recover --lost n2,n3 --dry-run',
    'cluster recover --lost n2,n3 --accept-data-loss',
    'cluster recover --lost-machine m2,m3 --accept-data-loss',
    'cluster recover --lost n2,n3 --recreate kv.store --accept-data-loss',
    'cluster recover --retire retain.store --accept-data-loss',
  )
  groups.cluster.addCommand(addLongCommandOptions(recover, { withService: false, timeout: '10m' }))
}
