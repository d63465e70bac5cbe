/** Hints for usage errors that come from the habits of other tools. */
import type { Command, CommanderError } from 'commander'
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
])

function inGroups(root: Command, word: string): readonly string[] {
  const groups = root.createHelp().visibleCommands(root)
  return INTENTS.get(word) ?? groups.flatMap((group) => subcommand(group, word) ?? []).map(pathOf)
}

/** @param rest the arguments after the name of `command` */
export function habitHint(
  { code, message }: CommanderError,
  command: Command,
  rest: readonly string[],
): string | undefined {
  const [first = ''] = rest
  if (code === 'commander.unknownCommand') {
    if (command.name() === 'node' && first === 'status') return 'did you mean `base-kv node list`?'
    const meant = SYNONYMS.find((words) => words.includes(first))?.find((word) => subcommand(command, word))
    if (meant) return `did you mean ${meant}?`
    const paths = command.parent ? [] : inGroups(command, first)
    return paths.length === 0 ? undefined : `did you mean ${paths.map((path) => `\`base-kv ${path}\``).join(' or ')}?`
  }
  const name = command.parent?.parent ? undefined : command.name()
  if (code === 'commander.excessArguments' && name === 'scan')
    return 'to list a prefix, use `base-kv scan --prefix KEY`'
  if (code !== 'commander.unknownOption') return undefined
  const format = /'--(json|yaml|raw|wide)'/.exec(message)?.[1]
  if (format && command.options.some(({ long }) => long === '--output')) return `use -o ${format}`
  if (name === 'get' && message.includes("'--prefix")) return 'to read a prefix, use `base-kv scan --prefix KEY`'
  if (message.includes('(Did you mean ')) return undefined
  if (name === 'lock' || name === 'elect') return `put -- before the command: \`base-kv ${name} NAME -- COMMAND\``
  // Anything else that looks like an option was probably meant as one.
  if (command.registeredArguments.length === 0 || /'--[a-z][a-z-]*['=]/.test(message)) return undefined
  return `put -- before an argument that starts with a dash, or see \`base-kv ${pathOf(command)} --help\``
}
