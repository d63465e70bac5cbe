/**
 * The tree of commands. What a command does is loaded when it runs, so that a quick one starts quickly; here stand only
 * names, options, help and examples.
 */
import { type Command, Help } from 'commander'
import { command, type ExitSlot } from './command.ts'
import { ownVersion } from './output/own-version.ts'
import { addBackupCommands } from './program-backup.ts'
import { addBalancerCommands } from './program-balancer.ts'
import { addBrokerCommands } from './program-brokers.ts'
import { addClusterCommands } from './program-cluster.ts'
import { addDataCommands } from './program-data.ts'
import { addManagementCommands } from './program-management.ts'
import { addSecurityCommands } from './program-security.ts'
import { addToolCommands } from './program-tools.ts'

export function program(slot: ExitSlot): Command {
  const root = command('base-kv', 'A Raft-replicated, range-sharded key-value store.')
    .enablePositionalOptions()
    .version(ownVersion(), '-V, --version', 'print the CLI version')
    .addHelpText(
      'after',
      `
First steps:
  $ base-kv cluster up --detach         start three local nodes
  $ base-kv put greeting hello
  $ base-kv get greeting
  $ base-kv cluster kill leader         trigger a failover
  $ base-kv status

Client options, such as --endpoints and -o, may also precede the command.

Exit codes: 0 success, 1 failure, 2 usage error, 3 not found or not matched, 69 cluster or quorum unreachable,
            74 storage failure, 75 outcome unknown, 78 bad configuration, 130 interrupted`,
    )
  addDataCommands(root.commandsGroup('Keys:'), slot)
  addClusterCommands(root.commandsGroup('Cluster:'), slot)
  addManagementCommands(root, slot)
  addBalancerCommands(root)
  addBackupCommands(root.commandsGroup('Backup:'))
  addBrokerCommands(root.commandsGroup('MQTT:'))
  addSecurityCommands(root.commandsGroup('Security:'))
  addToolCommands(root.commandsGroup('Tools:'), slot)
  root.helpCommand(true)
  quiet(root)
  return root
}

/** Errors come out as exceptions, for one place that prints them; settings do not reach sub-commands by themselves. */
function quiet(target: Command): void {
  target.exitOverride().configureOutput({ outputError: () => {} })
  target.createHelp = () => Object.assign(new Help(), { helpWidth: 110, showGlobalOptions: false })
  for (const child of target.commands) quiet(child)
}
