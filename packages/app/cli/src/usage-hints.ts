/** Hints for usage errors that come from the habits of other tools. */
import { Command, type CommanderError } from 'commander'
import { separatorHint } from './arguments/child-command.ts'
import { addClientOptions } from './client-options.ts'
import { subcommand } from './command.ts'
import { pathOf } from './help.ts'

/** Suggested, but not accepted: a guess must not write or delete. */
const SYNONYMS: readonly (readonly string[])[] = [
  ['put', 'set', 'write'],
  ['get', 'cat', 'read', 'show'],
  ['scan', 'list', 'ls', 'keys'],
  ['del', 'remove', 'unset', 'rm', 'delete'],
  ['status', 'health', 'info'],
  ['members', 'member'],
  ['session', 'inbox'],
  ['retained', 'retain'],
  ['subscription', 'sub'],
]

/** For words at the top level. */
const INTENTS: ReadonlyMap<string, readonly string[]> = new Map([
  ['start', ['cluster up', 'node start', 'mqtt start']],
  ['stop', ['cluster down', 'cluster stop']],
  ['nodes', ['node list']],
  ['inbox', ['mqtt session']],
  ['sub', ['mqtt subscription']],
  ['retain', ['mqtt retained']],
])

function inGroups(root: Command, word: string): readonly string[] {
  const groups = root.createHelp().visibleCommands(root)
  return INTENTS.get(word) ?? groups.flatMap((group) => subcommand(group, word) ?? []).map(pathOf)
}

/** Commands of etcdctl and consul that have another name here. */
const FOREIGN_COMMANDS: ReadonlyMap<string, string> = new Map([
  ['kv', 'leave out kv, as in `base-kv get KEY`'],
  ['endpoint', 'did you mean `base-kv status`?'],
  ['alarm', 'did you mean `base-kv status`?'],
  ['snapshot', 'did you mean `base-kv backup create` or `base-kv backup restore`?'],
  ['lease', 'a lease is a key with a TTL: see --ttl and --lease in `base-kv put --help`, and `base-kv renew`'],
  ['defrag', 'did you mean `base-kv range compact`?'],
  ['move-leader', 'did you mean `base-kv range transfer`?'],
])

const onLocalNode = (words: string): string => `for a local cluster, use \`base-kv cluster ${words}\``
const RESTART = `${onLocalNode('stop NODE')} and then \`base-kv cluster start NODE\``

/** Subcommands that a group lacks. */
const ABSENT_COMMANDS: ReadonlyMap<string, string> = new Map([
  ['node status', 'did you mean `base-kv node list`?'],
  ['node add', onLocalNode('add')],
  ...['kill', 'stop', 'pause', 'resume', 'logs'].map((verb) => [`node ${verb}`, onLocalNode(`${verb} NODE`)] as const),
  ['node restart', RESTART],
  ['cluster restart', RESTART],
  ['cluster partition', 'the nearest fault is `base-kv cluster pause NODE`'],
])

const READ_PREFIX = 'to read a prefix, use `base-kv scan --prefix KEY`'

/** Options of etcdctl, consul and mosquitto's tools. Each pattern matches the command's name and the option without its dashes. */
const FOREIGN_OPTIONS: readonly (readonly [RegExp, string])[] = [
  [/^(?:get (?:prefix|recurse|limit)|scan recurse)$/, READ_PREFIX],
  [/^(?:get|scan) keys(?:-only)?$/, 'to list keys, use `base-kv scan --prefix KEY --keys-only`'],
  [/^(?:get|scan) count-only$/, 'to count keys, use `base-kv scan --prefix KEY --count`'],
  [/^(?:get|scan) from-key$/, 'use `base-kv scan --start KEY`'],
  [/^(?:get|scan) detailed$/, 'use --metadata'],
  [/^(?:get|scan) stale$/, 'use --consistency stale'],
  [/^get print-value-only$/, 'leave it out, because get prints only the value'],
  [/^del recurse$/, 'use `base-kv del --prefix KEY/`; without the slash, it also deletes keys such as KEY2'],
  [/^range recover store$/, 'use --node'],
  [/^del from-key$/, 'use `base-kv del --start KEY`'],
  [/^put (?:cas|modify-index)$/, 'use `base-kv cas` to compare the value, or `base-kv txn` to compare the revision'],
  [/^put base64$/, 'write the value as base64:DATA'],
  [/^watch rev$/, 'to resume a watch, give the cursor of an event with --cursor'],
  [/^mqtt start (?:cert|key)$/, 'the TLS listeners take --listener-cert and --listener-key'],
]

/** The same for client options, which are suggested if the command has them. */
const FOREIGN_CLIENT_OPTIONS: readonly (readonly [RegExp, string])[] = [
  [/^http-addr$/, '--endpoints'],
  [/^store$/, '--service'],
  [/^(?:cacert|ca-file)$/, '--tls-ca'],
  [/^(?:cert|client-cert)$/, '--tls-cert'],
  [/^client-key$/, '--tls-key'],
  [/^token$/, '--token-file'],
  [/^(?:command|dial)-timeout$/, '--timeout'],
]

const NO_NODE: ReadonlyMap<string, string> = new Map([
  ['cluster start', 'name the nodes, or start all with `base-kv cluster up`'],
  ['cluster stop', 'name the nodes, or stop all with `base-kv cluster down`'],
])

const EXCESS_ARGUMENTS: ReadonlyMap<string, string> = new Map([
  ['node start', `give --config FILE; ${onLocalNode('start NODE')}`],
  ['scan', 'to list a prefix, use `base-kv scan --prefix KEY`'],
  ['export', 'to export a prefix, use `base-kv export --prefix KEY`'],
  ['get', 'to read several keys, use `base-kv scan --start KEY --end KEY`'],
  ['del', 'give one key, or use --prefix, --start or --end'],
])

/** @param rest the arguments after the name of `command` */
export function habitHint(
  { code, message }: CommanderError,
  command: Command,
  rest: readonly string[],
): string | undefined {
  switch (code) {
    case 'commander.unknownCommand':
      return commandHint(command, rest[0] ?? '')
    case 'commander.unknownOption':
      return optionHint(command, message)
    case 'commander.excessArguments':
      return EXCESS_ARGUMENTS.get(pathOf(command))
    case 'commander.missingArgument':
      return NO_NODE.get(pathOf(command))
    case 'commander.optionMissingArgument':
      return message.includes("'--prefix ") ? 'the prefix follows the option, as in --prefix user/' : undefined
    default:
      return undefined
  }
}

function commandHint(parent: Command, word: string): string | undefined {
  const meant = SYNONYMS.find((words) => words.includes(word))?.find((one) => subcommand(parent, one))
  if (meant) return `did you mean ${meant}?`
  if (parent.parent) return ABSENT_COMMANDS.get(`${pathOf(parent)} ${word}`)
  const paths = inGroups(parent, word).map((path) => `\`base-kv ${path}\``)
  return paths.length === 0 ? FOREIGN_COMMANDS.get(word) : `did you mean ${paths.join(' or ')}?`
}

function optionHint(command: Command, message: string): string | undefined {
  const path = pathOf(command)
  const [, dashes, name = ''] = /^[^']*'(--?)([a-z][a-z\d-]*)['=]/.exec(message) ?? []
  // Client options may precede a subcommand.
  const { options } = command.commands.length > 0 ? addClientOptions(new Command()) : command
  const has = (flag: string): boolean => options.some(({ long }) => long === flag)
  const runsCommand = path === 'lock' || path === 'elect'
  // The option follows a word other than the name, so it probably belongs to the command.
  const followsCommand = runsCommand && command.args[1]?.startsWith('-') === false
  const hasGuess = message.includes('(Did you mean ')
  if (followsCommand && !hasGuess) return separatorHint(path)
  if (dashes === '-' && has(`--${name}`)) return `use two dashes: --${name}`
  if (has('--output') && /^(?:json|yaml|raw|wide)$/.test(name)) return `use -o ${name}`
  if (has('--output') && /^(?:w|wjson|write-out|format)$/.test(name)) return 'choose the format with -o, as in -o json'
  const foreign = FOREIGN_OPTIONS.find(([pattern]) => pattern.test(`${path} ${name}`))
  if (foreign) return foreign[1]
  const renamed = FOREIGN_CLIENT_OPTIONS.find(([pattern, flag]) => pattern.test(name) && has(flag))
  if (renamed) return `use ${renamed[1]}`
  if (hasGuess) return undefined
  if (runsCommand) return separatorHint(path)
  // It can have been meant as an argument only if the command still lacks one.
  const operands = command.args.findIndex((word) => /^-\D/.test(word))
  if (dashes === '--' || operands >= command.registeredArguments.length) return undefined
  return `put -- before an argument that starts with a dash, or see \`base-kv ${path} --help\``
}

/**
 * `put key -h` and `lock name df -h` print the help, which a script must not take for success.
 * @returns a hint if the request for help was probably meant as an argument
 */
export function helpAsArgumentHint(command: Command): string | undefined {
  const at = command.args.findIndex((word) => word === '-h' || word === '--help')
  if (command.name() === 'lock' && at > 1) return separatorHint('lock')
  return command.name() === 'put' && at === 1 ? 'put -- before a value that starts with a dash' : undefined
}
