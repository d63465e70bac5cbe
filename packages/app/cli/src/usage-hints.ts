/** Hints for usage errors that come from the habits of other tools. */
import type { Command, CommanderError } from 'commander'
import { subcommand } from './command.ts'

/** Suggested, but not accepted: a guess must not write or delete. */
const SYNONYMS: readonly (readonly string[])[] = [
  ['put', 'set', 'write'],
  ['get', 'cat', 'read', 'show'],
  ['scan', 'list', 'ls', 'keys'],
  ['del', 'remove', 'unset', 'rm', 'delete'],
  ['status', 'health', 'info'],
  ['members', 'member', 'nodes'],
]

/** @param rest the arguments after the name of `command` */
export function habitHint(
  { code, message }: CommanderError,
  command: Command,
  rest: readonly string[],
): string | undefined {
  const [first = ''] = rest
  if (code === 'commander.unknownCommand') {
    const meant = SYNONYMS.find((words) => words.includes(first))?.find((word) => subcommand(command, word))
    return meant && `did you mean ${meant}?`
  }
  const name = command.parent?.parent ? undefined : command.name()
  if (code === 'commander.excessArguments' && name === 'scan')
    return 'to list a prefix, use `base-kv scan --prefix KEY`'
  if (code !== 'commander.unknownOption') return undefined
  if (name === 'get' && message.includes("'--prefix")) return 'to read a prefix, use `base-kv scan --prefix KEY`'
  if (message.includes('(Did you mean ')) return undefined
  if (name === 'lock' || name === 'elect') return `put -- before the command: \`base-kv ${name} NAME -- COMMAND\``
  if (command.registeredArguments.length === 0) return undefined
  return `put -- before an argument that starts with a dash, or see \`base-kv ${pathOf(command)} --help\``
}

const pathOf = (command: Command): string =>
  command.parent?.parent ? `${pathOf(command.parent)} ${command.name()}` : command.name()
