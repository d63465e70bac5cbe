import { type Command, CommanderError } from 'commander'
import { KvError } from '@base-kv/base'
import { argumentCheck } from './arguments/check-arguments.ts'
import { commandPath, subcommand } from './command.ts'
import { moveLeadingOptions } from './leading-options.ts'
import { escapeControls } from './output/escape.ts'
import { printError } from './output/print-error.ts'
import { program } from './program.ts'
import { asTyped } from './program-name.ts'
import { habitHint, helpAsArgumentHint } from './usage-hints.ts'

/**
 * Runs one command line.
 * @returns the exit code of the process
 */
export async function runCli(typed: readonly string[]): Promise<number> {
  const answer: { exitCode: number } = { exitCode: 0 }
  const root = program(answer)
  let args = typed
  try {
    args = moveLeadingOptions(root, typed)
    // Commander's help command looks at only one word.
    const [first, ...words] = args
    if (first === 'help' && words.length > 1) {
      const path = commandPath(root, words)
      const isLeaf = path.at(-1)?.commands.length === 0
      args = [...words.slice(0, path.length + (isLeaf ? 0 : 1)), '--help']
    }
    // The root's hook runs before those of the commands, which may contact a node.
    root.hook('preAction', argumentCheck(commandPath(root, args).at(-1) ?? root, args))
    await root.parseAsync(args, { from: 'user' })
    return answer.exitCode
  } catch (thrown) {
    if (thrown instanceof CommanderError) return (thrown.exitCode === 0 ? afterHelp : usageFailed)(thrown, root, args)
    return printError(thrown, commandPath(root, args).at(-1)?.opts().service)
  }
}

/** Commander also throws after it has printed the help or the version, and then ignores the other arguments. */
function afterHelp({ code }: CommanderError, root: Command, args: readonly string[]): number {
  const fail = (message: string, hint: string): number => printError(new KvError('BadRequest', message, { hint }))
  if (code === 'commander.version') {
    const hasCommand = args.some((word) => subcommand(root, word))
    return hasCommand ? fail('the version was printed, and the command was not run', 'remove -V or --version') : 0
  }
  const path = commandPath(root, args)
  const command = path.at(-1) ?? root
  const next = args[path.length] ?? 'help'
  if (command.commands.length > 0 && next !== 'help' && !next.startsWith('-'))
    return fail(`unknown command '${next}'`, 'choose one of those above')
  const hint = helpAsArgumentHint(command)
  return hint === undefined ? 0 : fail('the help was printed, and the command was not run', hint)
}

function usageFailed(error: CommanderError, root: Command, args: readonly string[]): number {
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
    // Excess arguments can be a password or a long value.
    .replace(/^(too many arguments.*? but got \d+): [^]*/, '$1')
    .replaceAll(/\s*\n\s*/g, ' ')
    .split(/ \(Did you mean |\?\)$|\.$/)
  const hint =
    habitHint(error, path.at(-1) ?? root, args.slice(path.length)) ??
    (guess ? `did you mean ${guess}?` : `see \`base-kv ${[...words, '--help'].join(' ')}\``)
  process.stderr.write(`error BAD_REQUEST: ${escapeControls(what)}; ${asTyped(hint)}\n`)
  return 2
}
