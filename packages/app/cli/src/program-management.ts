import type { Command } from 'commander'
import { addClientOptions, addLongCommandOptions } from './client-options.ts'
import { command, type ExitSlot, withExamples, withLiteral } from './command.ts'
import { printWarning } from './output/print-warning.ts'

const STORE = 'node name or unique store ID prefix'
/** Default timeout for commands that copy data: adding replicas, or moving the right range of a merge. */
const COPYING = '2m'

/** The client library decodes --key, so a literal one is passed on encoded. */
function withLiteralKey(target: Command): void {
  withLiteral(target, '--key').hook('preAction', () => {
    const { key, literal } = target.opts<{ key?: string; literal?: boolean }>()
    if (literal && key && /^(?:hex|base64):/.test(key))
      target.setOptionValue('key', `hex:${Buffer.from(key).toString('hex')}`)
  })
}

/** The value of --service, unless it is only the default. */
const givenService = (target: Command): string | undefined =>
  target.getOptionValueSource('service') === 'default' ? undefined : target.opts<{ service?: string }>().service

export function addManagementCommands(root: Command, slot: ExitSlot): void {
  const inspect = () => import('./commands/inspect.ts')
  const manage = () => import('./commands/manage.ts')

  const status = command('status', 'Show cluster health; exit code 69 if any keys are unavailable').action(
    async (flags) => {
      slot.exitCode = await (await inspect()).status(flags)
    },
  )
  withExamples(status, 'status', 'status -o json')

  const members = command('members', 'List gossip members as seen by the best-connected endpoint').action(
    async (flags, self: Command) => {
      if (givenService(self)) printWarning('--service has no effect, because all services share the same members')
      await (await inspect()).members(flags)
    },
  )
  withExamples(members, 'members', 'members --endpoints 127.0.0.1:7702')

  const landscape = command('landscape', 'List the stores of all services, or of the one that --service names').action(
    async (flags, self: Command) => (await inspect()).landscape(flags, givenService(self)),
  )
  withExamples(landscape, 'landscape', 'landscape -o json')

  const range = command('range', 'Inspect and manage ranges')
  withExamples(range, 'range list', 'range transfer --to n2')

  const list = command('list', 'List ranges with their leader, boundary, version, voters and applied indexes').action(
    async (flags) => (await inspect()).rangeList(flags),
  )
  withExamples(list, 'range list', 'range list -o json')

  const transfer = command('transfer', 'Transfer leadership to a voter, unless it already leads')
    .option('--range <id>', 'short or full range ID (optional if there is only one range)')
    .option('--key <key>', 'select the range that contains this key')
    .requiredOption('--to <store>', STORE)
    .option('--pin-for <time>', 'how long balancers keep the leader there: a time, 0 or forever (default: 24h)')
    .action(async (flags) => (await manage()).transfer(flags))
  withExamples(transfer, 'range transfer --to n2', 'range transfer --key m --to n2')

  const replicas = command('replicas', 'Set the voters and learners of a range')
    .option('--range <id>', 'short or full range ID (optional if there is only one range)')
    .option('--key <key>', 'select the range that contains this key')
    .requiredOption('--voters <list>', `comma-separated voters, each a ${STORE}`)
    .option('--learners <list>', 'comma-separated non-voting replicas (default: none, which removes existing ones)')
    .action(async (flags) => (await manage()).replicas(flags))
  withExamples(replicas, 'range replicas --voters n1,n2,n3', 'range replicas --voters n1,n2,n3 --learners n4')

  const split = command('split', 'Split a range at a key; no data moves')
    .option('--range <id>', 'short or full range ID (default: the range that contains the key)')
    .requiredOption('--key <key>', 'first key of the right half')
    .option('--pin-for <time>', 'how long balancers must not undo the split: a time, 0 or forever (default: 30d)')
    .action(async (flags) => (await manage()).split(flags))
  withExamples(split, 'range split --key m')

  const merge = command('merge', 'Merge two adjacent ranges')
    .option('--key <key>', 'start key of the right range')
    .option('--left <id>', 'ID of the left range, which remains (instead of --key)')
    .option('--right <id>', 'ID of the right range, which is absorbed')
    .action(async (flags) => (await manage()).merge(flags))
  withExamples(merge, 'range merge --key m', 'range merge --left r0 --right r40271893')

  const compact = command('compact', 'Free the disk space of deleted and overwritten values now')
    .option('--range <id>', 'short or full range ID (default: all ranges of the service)')
    .option('--key <key>', 'select the range that contains this key')
    .option('--node <store>', `${STORE} (default: every node)`)
    .action(async (flags) => {
      slot.exitCode = await (await import('./commands/compact.ts')).compact(flags)
    })
  withExamples(compact, 'range compact', 'range compact --key m --node n2')

  const recover = command('recover', 'Recover a range from one replica after permanent quorum loss (may lose writes)')
    .option('--range <id>', 'short or full range ID (optional if there is only one range)')
    .requiredOption('--node <store>', `surviving replica: ${STORE}`)
    .option('--all', 'recover every range without a quorum for which this store has the most recent reachable replica')
    .option('--accept-data-loss', 'confirm that writes missing from this replica will be lost')
    .option('--lost <list>', 'unreachable members, which must never rejoin; skips the prompt')
    .action(async (flags) => (await import('./commands/recover.ts')).recover(flags))
  withExamples(
    recover,
    'range recover --node n1 --accept-data-loss',
    'range recover --node n1 --accept-data-loss --lost n2,n3',
    'range recover --all --node n1 --accept-data-loss',
  )

  for (const one of [transfer, replicas, split, merge, compact]) withLiteralKey(one)
  for (const one of [list, transfer, split]) range.addCommand(addClientOptions(one))
  for (const one of [replicas, merge]) range.addCommand(addLongCommandOptions(one, { timeout: COPYING }))
  range.addCommand(addLongCommandOptions(compact, { timeout: '10m' }))
  range.addCommand(addLongCommandOptions(recover, {}))
  for (const one of [status, members, landscape]) root.addCommand(addClientOptions(one))
  root.addCommand(range)
}
