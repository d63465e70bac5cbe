/** The layout of `--help`, which follows the width of the terminal. */
import { type AddHelpTextContext, type Command, Help } from 'commander'
import { programName } from './program-name.ts'

/** Longer lines are hard to read. */
const COLUMNS_MAX = 110

const columnsOf = ({ error }: { readonly error?: boolean }): number =>
  Math.min((error ? process.stderr : process.stdout).columns || 80, COLUMNS_MAX)

/** Such as `range list`; empty for the root. */
export const pathOf = (command: Command): string =>
  command.parent ? `${pathOf(command.parent)} ${command.name()}`.trim() : ''

export class FittedHelp extends Help {
  override minWidthToWrap = 16
  /** The command whose help is being formatted. */
  #shown: Command | undefined

  override prepareContext(context: { error?: boolean }): void {
    this.helpWidth = columnsOf(context)
  }

  override formatHelp(command: Command, helper: Help): string {
    this.#shown = command
    return super.formatHelp(command, helper)
  }

  /** The root also lists a subcommand that belongs under another of its headings than its parent, as `cluster upgrade` does. */
  override visibleCommands(command: Command): Command[] {
    const children = super.visibleCommands(command)
    const headings = new Set(children.map((child) => child.helpGroup()).filter(Boolean))
    if (command !== this.#shown || headings.size === 0) return children
    // Otherwise `help` would get a heading of its own.
    if (command.parent) return children.filter((child) => child.helpGroup())
    const elsewhere = children.flatMap((child) =>
      child.commands.filter((one) => one.helpGroup() !== child.helpGroup() && headings.has(one.helpGroup())),
    )
    return [...children, ...elsewhere]
  }

  override commandUsage(command: Command): string {
    return super.commandUsage(command).replace('base-kv', programName())
  }

  /** Only the name: the command's own help has its arguments. */
  override subcommandTerm(command: Command): string {
    return command.parent && command.parent !== this.#shown ? pathOf(command) : command.name()
  }

  /** The details after a semicolon are left to the command's own help. */
  override subcommandDescription(command: Command): string {
    return command.description().replace(/;.*/, '')
  }
}

export const fitParagraph = (text: string, context: AddHelpTextContext): string =>
  new FittedHelp().boxWrap(text, columnsOf(context))

/**
 * Lines that a shell still reads as the same commands.
 * @param lines without the program's name
 */
export const fitExamples = (lines: readonly string[], context: AddHelpTextContext): string =>
  lines.map((line) => fitExample(line.replace(' base-kv ', ` ${programName()} `), columnsOf(context))).join('\n')

function fitExample(example: string, columns: number): string {
  const lines: string[] = []
  let line = `  $ ${programName()}`
  let isQuoted = false
  for (const word of example.split(' ')) {
    if (`${line} ${word} \\`.length > columns) {
      lines.push(isQuoted ? line : `${line} \\`)
      line = '     '
    }
    line += ` ${word}`
    if (word.split("'").length % 2 === 0) isQuoted = !isQuoted
  }
  return [...lines, line].join('\n')
}
