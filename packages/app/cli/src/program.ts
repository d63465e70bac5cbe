/**
 * The tree of commands. What a command does is loaded when it runs, so that a quick one starts quickly; here stand only
 * names, options, help and examples.
 */
import type { Command } from 'commander'
import { command, type ExitSlot, OPERATIONS, PLAYGROUND } from './command.ts'
import { fitExamples, fitParagraph, FittedHelp } from './help.ts'
import { ownVersion } from './output/own-version.ts'
import { addBackupCommands } from './program-backup.ts'
import { addBalancerCommands } from './program-balancer.ts'
import { addBrokerCommands } from './program-brokers.ts'
import { addClusterCommands } from './program-cluster.ts'
import { addDataCommands } from './program-data.ts'
import { addManagementCommands } from './program-management.ts'
import { addNodeCommands } from './program-node.ts'
import { addSecurityCommands } from './program-security.ts'
import { addPlaygroundTools, addToolCommands } from './program-tools.ts'

const FIRST_STEPS = ['cluster up --detach', 'put greeting hello', 'cluster kill leader', 'get greeting', 'status']
const NOTES = `Every command has --help. Client options, such as --endpoints and -o, may also precede the command.

Exit codes: 0 success, 1 failure, 2 usage error, 3 not found or not matched, 69 cluster or quorum unreachable, \
74 storage failure, 75 outcome unknown, 78 bad configuration, 130 interrupted`

export function program(slot: ExitSlot): Command {
  const root = command('base-kv', 'A Raft-replicated, range-sharded key-value store.')
    .enablePositionalOptions()
    .version(ownVersion(), '-V, --version', 'print the CLI version')
    .addHelpText(
      'after',
      (context) => `\nFirst steps:\n${fitExamples(FIRST_STEPS, context)}\n\n${fitParagraph(NOTES, context)}`,
    )
  const cluster = addClusterCommands(root.commandsGroup(PLAYGROUND), slot)
  addPlaygroundTools(root, slot)
  addDataCommands(root.commandsGroup('Keys:'), slot)
  addBrokerCommands(root.commandsGroup('MQTT:'))
  addManagementCommands(root.commandsGroup(OPERATIONS), slot)
  addNodeCommands({ root, cluster }, slot)
  addBalancerCommands(root)
  addBackupCommands(root)
  addSecurityCommands(root)
  addToolCommands(root.commandsGroup('Tools:'), slot)
  root.helpCommand(true)
  quiet(root)
  return root
}

/** Errors come out as exceptions, for one place that prints them; settings do not reach sub-commands by themselves. */
function quiet(target: Command): void {
  target.exitOverride().configureOutput({ outputError: () => {} })
  target.createHelp = () => new FittedHelp()
  for (const child of target.commands) quiet(child)
}
