import type { Command } from 'commander'
import { addClientOptions } from './client-options.ts'
import { command, type ExitSlot, withExamples } from './command.ts'

export function upgradeCommand(slot: ExitSlot): Command {
  const upgrade = command('upgrade', 'Enable the features of this release once every node runs it (irreversible)')
  addClientOptions(upgrade, { withService: false, timeout: '5m' })
    .option('--dry-run', 'only report whether the cluster can be upgraded; exit 1 if it cannot')
    .option('--level <number>', 'feature level to enable (default: the highest that every running node supports)')
    .action(async (flags) => {
      slot.exitCode = await (await import('./commands/upgrade.ts')).upgradeCluster(flags)
    })
  return withExamples(upgrade, 'cluster upgrade --dry-run', 'cluster upgrade', 'cluster upgrade --level 6')
}
