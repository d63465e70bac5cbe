/** Helpers for defining commands. */
import { Command, type Option } from 'commander'
import { KvError, parseNumber } from '@base-kv/base'
import { fitExamples } from './help.ts'

/** The headings of the root's help that `cluster` shares. */
export const PLAYGROUND = 'Local playground:'
export const OPERATIONS = 'Operate any cluster:'

/** Where an action leaves its exit code when it is not 0. */
export interface ExitSlot {
  exitCode: number
}

export function command(name: string, about: string): Command {
  return new Command(name).description(about)
}

export const subcommand = (parent: Command, word: string): Command | undefined =>
  parent.commands.find((child) => child.name() === word || child.aliases().includes(word))

/** The commands that the leading arguments name. */
export function commandPath(parent: Command, args: readonly string[]): Command[] {
  const child = subcommand(parent, args[0] ?? '')
  return child ? [child, ...commandPath(child, args.slice(1))] : []
}

/** `file` for `--config <file>`; empty for a switch. */
export const placeholderOf = ({ flags }: Option): string => /[<[](.*)[>\]]/.exec(flags)?.[1] ?? ''

/** Appends examples to a command's help. Every command has some. */
export function withExamples(target: Command, ...lines: string[]): Command {
  return target.addHelpText('after', (context) => `\nExamples:\n${fitExamples(lines, context)}`)
}

export const withSpan = (target: Command): Command =>
  target
    .option('--start <key>', 'start key, inclusive')
    .option('--end <key>', 'end key, exclusive')
    .option('--prefix <key>', 'only keys that start with these bytes')

/** For every command that decodes the prefixes `hex:` and `base64:`. */
export const withLiteral = (target: Command, what = 'keys and values'): Command =>
  target.option('--literal', `do not decode a hex: or base64: prefix in ${what}`)

/** @throws KvError BadRequest */
export function whole(text: string, flag: string, least: number, most: number): number {
  const value = parseNumber(text) ?? Number.NaN
  if (Number.isInteger(value) && value >= least && value <= most) return value
  const name = flag.endsWith('=') ? flag : `${flag} `
  throw new KvError('BadRequest', `${name}${text} is not an integer from ${least} to ${most}`, {
    hint: `for example, ${name}${Math.max(least, Math.min(most, 3))}`,
  })
}
