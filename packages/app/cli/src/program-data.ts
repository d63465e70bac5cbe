import { type Command, Option } from 'commander'
import { addClientOptions, addLongCommandOptions } from './client-options.ts'
import { command, type ExitSlot, withExamples, withLiteral, withSpan } from './command.ts'
import { fitParagraph } from './help.ts'

const BYTES = 'UTF-8 text, or binary data with a hex: or base64: prefix'
const CONSISTENCY = 'linearizable (default), lease (relies on clock rates) or stale (local replica)'
const PREFIX_WARNING =
  'A prefix matches bytes, not path segments: --prefix test also deletes test2/. End it with the separator, as in test/.'
const KEEP_TTL = "keep the key's TTL or lease, without restarting it"
const METADATA = 'also show the revision, TTL and lease'

export function addDataCommands(root: Command, slot: ExitSlot): void {
  const actions = () => import('./commands/data.ts')

  const put = command('put', 'Write a key')
    .argument('<key>', BYTES)
    .argument('[value]', `${BYTES} (default: read from standard input)`)
    .option('--file <path>', 'read the value from a file, or - for standard input')
    .option('--ttl <time>', 'delete the key after this time, such as 30s, 10m or 7d')
    .option(
      '--lease <key>',
      'tie the key to another key that has a TTL; it is deleted when that key expires or changes',
    )
    .option('--keep-ttl', KEEP_TTL)
    .action(async (key: string, value: string | undefined, flags) => (await actions()).put(key, value, flags))
  withExamples(
    put,
    'put greeting hello',
    'put session/42 alice --ttl 30s',
    'put session/42 bob --keep-ttl',
    'put hex:00ff base64:aGVsbG8=',
    'put APP_KEY base64:c2VjcmV0 --literal',
    'put picture --file cat.png',
    'put config < nginx.conf',
  )

  const get = command('get', 'Print the value of a key; exit code 3 if not found')
    .argument('<key>', BYTES)
    .option('--consistency <word>', CONSISTENCY)
    .option('--metadata', METADATA)
    .option('--out <path>', 'write the exact value, with no added newline, to a file or - for standard output')
    .action(async (key: string, flags) => (await actions()).get(key, flags))
  withExamples(
    get,
    'get greeting',
    'get greeting -o json',
    'get greeting --consistency stale',
    'get picture --out cat.png',
  )

  const del = withSpan(
    command('del', 'Delete a key, or all keys with a prefix or between two keys; succeeds even if there are none'),
  )
    .argument('[key]', BYTES)
    .option('--all', 'delete every key; --prefix, --start and --end still limit the deletion')
    .action(async (key: string | undefined, flags) => (await actions()).del(key, flags))
  withExamples(del, 'del greeting', 'del --prefix session/')
  del.addHelpText('after', (context) => `\n${fitParagraph(PREFIX_WARNING, context)}`)

  const scan = withSpan(command('scan', 'List keys in order'))
    .option('--count', 'print only the number of keys')
    .option('--metadata', METADATA)
    .option('--limit <n>', 'maximum number of keys')
    .option('--keys-only', 'omit values')
    .option('--reverse', 'list in descending order')
    .option('--snapshot', 'read all keys as they were at one instant')
    .option('--consistency <word>', CONSISTENCY)
    .action(async (flags) => (await import('./commands/scan.ts')).scan(flags))
  withExamples(
    scan,
    'scan --prefix user/',
    'scan --start a --end b --limit 10',
    'scan --count',
    'scan --prefix config/ --snapshot',
    'scan --keys-only -o raw | xargs -n 1 base-kv get',
  )

  const cas = command('cas', 'Compare and set a key atomically; exit code 3 on a mismatch')
    .argument('<key>', BYTES)
    .option('--expect <value>', 'expected current value')
    .option('--absent', 'require that the key does not exist')
    .requiredOption('--value <value>', 'new value')
    .option('--ttl <time>', 'delete the key after this time')
    .option(
      '--lease <key>',
      'tie the key to another key that has a TTL; it is deleted when that key expires or changes',
    )
    .option('--keep-ttl', KEEP_TTL)
    .action(async (key: string, flags) => {
      slot.exitCode = await (await actions()).cas(key, flags)
    })
  withExamples(cas, 'cas lock --absent --value me', 'cas lock --expect me --value you')

  const increment = command('increment', 'Add to the integer in a key atomically, and print the result')
    .alias('incr')
    .argument('<key>', 'an absent key counts as 0')
    .argument('[delta]', 'an integer, which may be negative', '1')
    .option('--ttl <time>', 'if this creates the key, delete it after this time')
    .action(async (key: string, delta: string, flags) => (await actions()).increment(key, delta, flags))
  withExamples(increment, 'increment visits', 'increment stock/apples -3', 'increment requests/ada --ttl 1m')

  const txn = command('txn', 'Run a conditional transaction, atomic across ranges; exit code 3 if a check fails')
    .argument('[json]', 'an object with checks, writes, otherwise and gets (default: standard input)')
    .option('--file <path>', 'read the JSON from a file')
    .action(async (json: string | undefined, flags) => {
      slot.exitCode = await (await import('./commands/txn.ts')).txn(json, flags)
    })
  withExamples(
    txn,
    `txn '{"checks":[{"key":"a","revision":0}], "writes":[{"put":{"key":"a","value":"1"}}]}'`,
    `txn '{"checks":[{"prefix":"seats/","keys":[]}], "writes":[{"increment":{"key":"empty"}}]}'`,
    `txn '{"gets":["a","z"]}'`,
  )

  const watch = withSpan(command('watch', 'Print changes to a key or prefix; one JSON line per event in a pipe'))
    .argument('[key]', BYTES)
    .option('--initial', 'first print the existing keys, unless --cursor resumes a watch')
    .option('--boundaries', 'also print a marker whenever the events so far contain only complete transactions')
    .option('--cursor <cursor>', 'resume after the event with this cursor')
    .option('--keep <time>', 'how long the watch can be resumed after it ends (default: 1h)')
    .option('--limit <n>', 'exit after this many events')
    .action(async (key: string | undefined, flags) => (await import('./commands/watch.ts')).watch(key, flags))
  withExamples(watch, 'watch --prefix services/ --initial', 'watch config --limit 1')

  const renew = command('renew', 'Restart or change the TTL of a key')
    .argument('<key>', BYTES)
    .option('--revision <n>', 'only if the key still has this revision')
    .option('--ttl <time>', 'the new TTL (default: the present one)')
    .action(async (key: string, flags) => (await actions()).renew(key, flags))
  withExamples(renew, 'renew session/42', 'renew session/42 --ttl 5m')

  const lock = command('lock', 'Run a command while holding a lock, and exit with its exit code')
    .argument('<name>', 'the key of the lock')
    .argument(
      '<command...>',
      'the command, after --. It receives the fencing token in BASE_KV_LOCK_TOKEN, and is stopped before the lock can expire',
    )
    .option('--ttl <time>', 'how long the lock outlives a crashed holder', '10s')
    .option('--wait <time>', 'give up with exit code 3 after this time; 0 tries once (default: no limit)')
    .action(async (name: string, words: string[], flags) => {
      slot.exitCode = await (await import('./commands/lock.ts')).lock(name, words, flags)
    })
  withExamples(lock, 'lock locks/migrate -- ./migrate.sh', 'lock locks/report --wait 0 -- make report')

  const elect = command('elect', 'Campaign for leadership and hold it until stopped, or observe who leads')
    .usage('[options] <name> [value] [-- command...]')
    .argument('<name>', 'the key of the election')
    .argument(
      '[words...]',
      'the value that observers see (default: host and pid); after --, a command to run while leading, as in lock',
    )
    .option('--observe', 'print the leader and each change instead; one JSON line each in a pipe')
    .option('--ttl <time>', 'how long a crashed leader remains the leader', '10s')
    .option('--wait <time>', 'give up with exit code 3 after this time; 0 tries once (default: no limit)')
    .action(async (name: string, words: string[], flags) => {
      // Commander drops the separator, but keeps the whole command line.
      const line = Reflect.get(root, 'rawArgs') as string[]
      const at = line.includes('--') ? Math.max(0, words.length - (line.length - line.indexOf('--') - 1)) : words.length
      const parts = { values: words.slice(0, at), command: words.slice(at) }
      slot.exitCode = await (await import('./commands/lock.ts')).elect(name, parts, flags)
    })
  withExamples(
    elect,
    'elect leader/scheduler 10.0.0.1:80',
    'elect leader/scheduler -- ./scheduler',
    'elect leader/scheduler --observe',
  )

  const exportKeys = withSpan(command('export', 'Print keys as JSON Lines, as they were at one instant'))
    .option('--no-snapshot', 'read page by page, so that concurrent writes may appear in part')
    .action(async (flags) => (await import('./commands/export-import.ts')).exportKeys(flags))
  withExamples(exportKeys, 'export --prefix user/ > users.jsonl')

  const importKeys = command('import', 'Write keys from an export, CSV, .env or JSON file; overwrites existing keys')
    .argument('[file]', 'an export, or a .csv, .tsv, .env or .json file, needs no --from; - for standard input', '-')
    .option('--prefix <text>', 'put this before every key, such as user/')
    .option('--if-absent', 'leave existing keys as they are')
    .addOption(
      new Option('--last-wins', 'if the input gives a key several values, store the last one').conflicts('ifAbsent'),
    )
    .addOption(
      new Option(
        '--key-field <name>',
        'JSON, CSV: store each whole record or row as JSON, under the key in this field',
      ).conflicts(['keyColumn', 'valueColumn', 'nested']),
    )
    .addOption(
      new Option(
        '--from <format>',
        'the format; without --key-field, json is one object of keys and values, and jsonl is what export writes',
      ).choices(['csv', 'env', 'json', 'jsonl', 'etcd', 'consul']),
    )
    .option('--encoding <name>', 'for text that is not UTF-8, such as windows-1252 or utf-16')
    .option('--delimiter <char>', 'CSV: the separator, or tab (default: detected)')
    .option('--header <line>', 'CSV: the line number of the column names, or none (default: detected)')
    .option('--key-column <column>', 'CSV: the name or number of the column with the keys')
    .option('--value-column <column>', 'CSV: the name or number of the column with the values')
    .addOption(
      new Option('--nested <mode>', 'JSON: store a nested object as JSON text, or as keys such as db/port').choices([
        'json',
        'flatten',
      ]),
    )
    .option('--leased <mode>', 'etcd: what to do with leased keys: skip, permanent, or a TTL such as 60s')
    .option('--empty-values', 'etcd: accept an export in which every value is empty')
    .action(async (path: string, flags) => (await import('./commands/export-import.ts')).importKeys(path, flags))
  withExamples(
    importKeys,
    'import users.jsonl',
    'import users.json --key-field id --prefix user/',
    'import etcd.json --leased skip',
    'import prices.csv --key-column sku --value-column price',
    'import .env',
    'import settings.json --nested flatten',
  )

  for (const one of [put, get, del, scan, cas, increment, txn, watch, renew, lock, elect, exportKeys])
    root.addCommand(addClientOptions(withLiteral(one, one === exportKeys ? '--start, --end and --prefix' : undefined)))
  root.addCommand(addLongCommandOptions(withLiteral(importKeys), {}))
}
