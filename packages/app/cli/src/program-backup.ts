import type { Command } from 'commander'
import { addClientOptions, addOutputOption } from './client-options.ts'
import { command, withExamples, withLiteral, withSpan } from './command.ts'

const actions = () => import('./commands/backup.ts')

const SOURCE = 'a backup directory, a file written by `backup create -`, or - for standard input'

const addNames = (list: string, earlier: readonly string[] = []): string[] => [...earlier, ...list.split(',')]

export function addBackupCommands(root: Command): void {
  const create = command('create', 'Back up all services of a running cluster, as of one instant')
    .option('--service <names>', 'back up only these services, comma-separated or repeated', addNames)
    .argument('<dir>', 'new or empty directory on this machine, or - for standard output')
    .option(
      '--allow-partial',
      'if a range still has no reachable leader at the timeout, leave out its keys instead of failing',
    )
    .action(async (directory: string, flags) => (await actions()).create(directory, flags))
  addClientOptions(create, { withService: false, timeout: '30s' })
  const verify = addOutputOption(command('verify', 'Check that a backup is complete and intact'))
    .argument('<dir>', SOURCE)
    .action(async (directory: string, flags) => (await actions()).verify(directory, flags))
  const exportKeys = withSpan(command('export', "Print a backup's keys as JSON Lines, without a cluster"))
    .argument('<dir>', SOURCE)
    .action(async (directory: string, flags) => (await actions()).exportKeys(directory, flags))
  withLiteral(exportKeys, '--start, --end and --prefix')
  const backup = command('backup', 'Create, verify, restore and export backups')
    .addCommand(
      withExamples(
        create,
        'backup create backups/monday',
        'backup create - | zstd > monday.zst',
        'backup create rescue --service kv.store --allow-partial',
      ),
    )
    .addCommand(withExamples(verify, 'backup verify backups/monday'))
    .addCommand(restoreCommand())
    .addCommand(withExamples(exportKeys, 'backup export backups/monday --prefix user/ > users.jsonl'))
  root.addCommand(withExamples(backup, 'backup create backups/monday', 'backup verify backups/monday'))
}

function restoreCommand(): Command {
  const restore = addOutputOption(
    command('restore', "Restore a backup into this machine's nodes, to start a new cluster"),
  )
    .argument('<dir>', SOURCE)
    .option('--config <file>', 'configuration file of the node, as for `node start`; its dataDir must be empty')
    .option('--processes <n>', 'as for node start')
    .option(
      '--nodes <names>',
      'divide the data among these nodes, comma-separated, each as NAME[@MACHINE][:ZONE]; run the command on each machine',
      addNames,
    )
    .option('--id <seconds>', 'required with --nodes: run `date +%s` once, and give that number on every node')
    .action(async (directory: string, flags) => (await actions()).restore(directory, flags))
  return withExamples(
    restore,
    'backup restore backups/monday --config n1.yaml',
    'backup restore - --config n2.yaml --nodes n1,n2,n3,n4 --id 1798580000',
  )
}
