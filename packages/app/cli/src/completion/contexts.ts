/** What can be completed after each command, read from the commander program. */
import { Command, type Option } from 'commander'
import { hostedStores } from '@base-kv/config'
import { addClientOptions } from '../client-options.ts'
import { placeholderOf } from '../command.ts'
import { keyPatterns } from '../load/key-patterns.ts'
import { formats } from '../output/print.ts'
import { namesOfArgument, namesOfOption } from './name-kinds.ts'

export interface Candidate {
  readonly word: string
  readonly description: string
}

export interface OptionCandidate {
  /** Such as `-o` and `--output`. */
  readonly names: readonly string[]
  readonly description: string
  /** The words that its value may be, `names` if the cluster knows them, or null if it takes no value. */
  readonly values: readonly string[] | 'path' | 'names' | null
}

export interface Context {
  /** Such as `base-kv range list`. An alias has a context of its own. */
  readonly path: string
  /** Subcommands, or the choices of an argument. */
  readonly words: readonly Candidate[]
  readonly takesPath: boolean
  readonly takesNames: boolean
  readonly options: readonly OptionCandidate[]
}

/** The commands validate these values themselves, so commander does not know them. */
const VALUES: Readonly<Record<string, readonly string[]>> = {
  '--output': formats,
  '--consistency': ['linearizable', 'lease', 'stale'],
  '--service': hostedStores,
  '--recreate': hostedStores,
  '--retire': hostedStores,
  '--kind': ['split', 'leader'],
  '--pattern': Object.keys(keyPatterns),
}
const PATH_PLACEHOLDER = /^(?:file|path|dir|directory)$/

export function contextsOf(command: Command, path: string = command.name()): Context[] {
  const help = command.createHelp()
  const children = help.visibleCommands(command)
  const leading = children.length > 0 ? addClientOptions(new Command()).options : []
  const context: Context = {
    path,
    words: [
      ...children.map((child) => ({ word: child.name(), description: child.description() })),
      ...(command.registeredArguments[0]?.argChoices ?? []).map((word) => ({ word, description: '' })),
    ],
    takesPath: command.registeredArguments.some((argument) => PATH_PLACEHOLDER.test(argument.name())),
    takesNames: namesOfArgument(command) !== undefined,
    options: [...help.visibleOptions(command), ...leading].map(optionCandidate),
  }
  // A hidden command is not offered, but what follows it is completed.
  const below = [...new Set([...children, ...command.commands])].flatMap((child) =>
    [child.name(), ...child.aliases()].flatMap((name) => contextsOf(child, `${path} ${name}`)),
  )
  return [context, ...below]
}

function optionCandidate(option: Option): OptionCandidate {
  const { short, long, description, required, argChoices } = option
  const isPath = PATH_PLACEHOLDER.test(placeholderOf(option))
  const words = namesOfOption(option) ? 'names' : (argChoices ?? VALUES[long ?? ''] ?? [])
  return {
    names: [short, long].filter((name) => name !== undefined),
    description,
    values: !required ? null : isPath ? 'path' : words,
  }
}
