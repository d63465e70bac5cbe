import { type Command, CommanderError } from 'commander'
import { KvError } from '@base-kv/base/internal'
import { checkArguments } from './arguments/check-arguments.ts'
import { commandPath } from './command.ts'
import { moveLeadingOptions } from './leading-options.ts'
import { escapeControls } from './output/escape.ts'
import { printError } from './output/print-error.ts'
import { program } from './program.ts'
import { asTyped } from './program-name.ts'
import { habitHint, helpAsArgumentHint } from './usage-hints.ts'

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
    checkArguments(root, commandPath(root, args).at(-1) ?? root, args)
    await root.parseAsync(args, { from: 'user' })
    return answer.exitCode
  } catch (thrown) {
    if (thrown instanceof CommanderError) return usageFailed(thrown, root, args)
    return printError(thrown)
  }
}

/** Commander stops with an "error" also after it printed a help text or the version; those are fine. */
function usageFailed(error: CommanderError, root: Command, args: readonly string[]): number {
  const path = commandPath(root, args)
  if (error.exitCode === 0) {
    const hint = helpAsArgumentHint(path.at(-1) ?? root)
    if (hint === undefined) return 0
    return printError(new KvError('BadRequest', 'the help was printed, and the command was not run', { hint }))
  }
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
