import { type Command, CommanderError } from 'commander'
import { subcommand } from './command.ts'
import { moveLeadingOptions } from './leading-options.ts'
import { escapeControls } from './output/escape.ts'
import { printError } from './output/print-error.ts'
import { program } from './program.ts'
import { asTyped } from './program-name.ts'
import { habitHint } from './usage-hints.ts'

/** Runs one command line. @returns the exit code of the process */
export async function runCli(typed: readonly string[]): Promise<number> {
  const answer: { exitCode: number } = { exitCode: 0 }
  const root = program(answer)
  let args = typed
  try {
    args = moveLeadingOptions(root, typed)
    // Commander's help command looks at only one word.
    const [first, ...words] = args
    if (first === 'help' && words.length > 1 && commandPath(root, words).length === words.length)
      args = [...words, '--help']
    await root.parseAsync(args, { from: 'user' })
    return answer.exitCode
  } catch (thrown) {
    if (thrown instanceof CommanderError) return usageFailed(thrown, root, args)
    return printError(thrown)
  }
}

/** Commander stops with an "error" also after it printed a help text or the version; those are fine. */
function usageFailed(error: CommanderError, root: Command, args: readonly string[]): number {
  if (error.exitCode === 0) return 0
  const path = commandPath(root, args)
  const words = path.map((command) => command.name())
  if (error.code === 'commander.help') {
    // Help was shown because a subcommand is missing, or was requested for an unknown command.
    const unknown = args[words.length] === 'help' ? args[words.length + 1] : undefined
    if (unknown)
      process.stderr.write(
        `\nerror BAD_REQUEST: unknown command '${escapeControls(unknown)}'; choose one of those above\n`,
      )
    return 2
  }
  const [what = '', guess] = error.message
    .replace(/^error: /, '')
    .replaceAll(/\s*\n\s*/g, ' ')
    .split(/ \(Did you mean |\?\)$|\.$/)
  const hint =
    habitHint(error, path.at(-1) ?? root, args.slice(path.length)) ??
    (guess ? `did you mean ${guess}?` : `see \`base-kv ${[...words, '--help'].join(' ')}\``)
  process.stderr.write(`error BAD_REQUEST: ${escapeControls(what)}; ${asTyped(hint)}\n`)
  return 2
}

/** The commands that the leading arguments name. */
function commandPath(parent: Command, args: readonly string[]): Command[] {
  const child = subcommand(parent, args[0] ?? '')
  return child ? [child, ...commandPath(child, args.slice(1))] : []
}
