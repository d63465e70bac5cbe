/** Client options may precede the command, so that an alias can hold them. */
import { Command, type Option } from 'commander'
import { KvError } from '@base-kv/base'
import { addClientOptions } from './client-options.ts'
import { subcommand } from './command.ts'

/**
 * Moves the client options that precede a command's name to just after it, where a later repetition overrides them.
 * @throws KvError BadRequest if the command lacks one of them, or gives its name another meaning
 */
export function moveLeadingOptions(root: Command, args: readonly string[]): string[] {
  const { options } = addClientOptions(new Command())
  const rest = [...args]
  const names: string[] = []
  const leading: { readonly option: Option; readonly words: readonly string[] }[] = []
  let command = root
  while (command.commands.length > 0 && rest.length > 0) {
    const [word = ''] = rest
    const child = subcommand(command, word)
    const option = options.find(({ long, short }) => word.split('=')[0] === long || (short && word.startsWith(short)))
    if (child) {
      command = child
      names.push(...rest.splice(0, 1))
    } else if (option) {
      leading.push({ option, words: rest.splice(0, word === option.long || word === option.short ? 2 : 1) })
    } else break
  }
  // These print help, a usage error or a script, whatever the options are.
  if (command.commands.length > 0 || command.name() === 'completion' || /^(-h|--help)$/.test(rest[0] ?? ''))
    return [...names, ...rest]
  const misplaced = leading.find(({ option }) => !command.options.some(({ flags }) => flags === option.flags))
  if (misplaced) {
    throw new KvError('BadRequest', `${misplaced.option.long} cannot precede \`${names.join(' ')}\``, {
      hint: `see \`base-kv ${names.join(' ')} --help\``,
    })
  }
  return [...names, ...leading.flatMap(({ words }) => words), ...rest]
}
