import type { Command } from 'commander'
import { addClientOptions } from './client-options.ts'
import { command, type ExitSlot, withExamples } from './command.ts'

const BYTES = 'UTF-8 text, or binary data with a hex: or base64: prefix'
const CONSISTENCY = 'linearizable (default), lease (relies on clock rates) or stale (local replica)'

export function addDataCommands(root: Command, slot: ExitSlot): void {
  const actions = () => import('./commands/data.ts')

  const put = command('put', 'Write a key')
    .argument('<key>', BYTES)
    .argument('[value]', BYTES)
    .option('--file <path>', 'read the value from a file, or - for standard input')
    .action(async (key: string, value: string | undefined, flags) => (await actions()).put(key, value, flags))
  withExamples(put, 'put greeting hello', 'put hex:00ff base64:aGVsbG8=', 'put picture --file cat.png')

  const get = command('get', 'Print the value of a key; exit code 3 if not found')
    .argument('<key>', BYTES)
    .option('--consistency <word>', CONSISTENCY)
    .option('--out <path>', 'write the exact value, with no added newline, to a file or - for standard output')
    .action(async (key: string, flags) => (await actions()).get(key, flags))
  withExamples(
    get,
    'get greeting',
    'get greeting -o json',
    'get greeting --consistency stale',
    'get picture --out cat.png',
  )

  const del = command('del', 'Delete a key; succeeds even if the key does not exist')
    .argument('<key>', BYTES)
    .action(async (key: string, flags) => (await actions()).del(key, flags))
  withExamples(del, 'del greeting')

  const scan = command('scan', 'List keys in order')
    .option('--start <key>', 'start key, inclusive')
    .option('--end <key>', 'end key, exclusive')
    .option('--prefix <key>', 'only keys with this prefix')
    .option('--limit <n>', 'maximum number of keys')
    .option('--keys-only', 'omit values')
    .option('--reverse', 'list in descending order')
    .option('--consistency <word>', CONSISTENCY)
    .action(async (flags) => (await actions()).scan(flags))
  withExamples(scan, 'scan --prefix user/', 'scan --start a --end b --limit 10', 'scan --keys-only -o raw | wc -l')

  const cas = command('cas', 'Compare and set a key atomically; exit code 3 on a mismatch')
    .argument('<key>', BYTES)
    .option('--expect <value>', 'expected current value')
    .option('--absent', 'require that the key does not exist')
    .requiredOption('--value <value>', 'new value')
    .action(async (key: string, flags) => {
      slot.exitCode = await (await actions()).cas(key, flags)
    })
  withExamples(cas, 'cas lock --absent --value me', 'cas lock --expect me --value you')

  for (const one of [put, get, del, scan, cas]) root.addCommand(addClientOptions(one))
}
