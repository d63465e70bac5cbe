import { type Command, Option } from 'commander'
import { addClientOptions, addOutputOption } from './client-options.ts'
import { addRenamedOption, command, withExamples } from './command.ts'

const actions = () => import('./commands/backup.ts')

const addNames = (list: string, earlier: readonly string[] = []): string[] => [...earlier, ...list.split(',')]

export function addBackupCommands(root: Command): void {
  const create = command('create', 'Back up all services of a running cluster, as of one instant')
  const services = new Option('--service <names>', 'back up only these services, comma-separated or repeated')
  addRenamedOption(create, services.argParser(addNames), '--store <names>', 'store')
    .argument('<dir>', 'new or empty directory on this machine')
    .option('--allow-partial', 'after the timeout, leave out the keys that have no reachable leader')
    .action(async (directory: string, flags) => (await actions()).create(directory, flags))
  addClientOptions(create, { withStore: false, timeout: '30s' })
  const verify = addOutputOption(command('verify', 'Check that a backup is complete and intact'))
    .argument('<dir>', 'backup directory')
    .action(async (directory: string, flags) => (await actions()).verify(directory, flags))
  const backup = command('backup', 'Create, verify and restore backups')
    .addCommand(
      withExamples(create, 'backup create backups/monday', 'backup create rescue --service kv.store --allow-partial'),
    )
    .addCommand(withExamples(verify, 'backup verify backups/monday'))
    .addCommand(restoreCommand())
  root.addCommand(withExamples(backup, 'backup create backups/monday', 'backup verify backups/monday'))
  // Its place in earlier releases.
  root.addCommand(restoreCommand(), { hidden: true })
}

function restoreCommand(): Command {
  const restore = addOutputOption(
    command('restore', "Build the data directory of a new cluster's first node from a backup"),
  )
    .argument('<dir>', 'backup directory')
    .option('--config <file>', 'configuration of that node, as for `node start`; its dataDir must be empty')
    .action(async (directory: string, flags) => (await actions()).restore(directory, flags))
  return withExamples(restore, 'backup restore backups/monday --config n1.yaml')
}
