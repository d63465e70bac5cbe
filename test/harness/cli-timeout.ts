import { program } from '../../packages/app/cli/src/program.ts'

const commands = program({ exitCode: 0 })

/** Raises a command's default timeout of 5 s, which a busy machine can exceed. An explicit or longer timeout is kept. */
export function withLongTimeout(args: readonly string[]): readonly string[] {
  let [command, words] = [commands, 0]
  for (const word of args) {
    const child = command.commands.find((one) => one.name() === word)
    if (!child) break
    command = child
    words++
  }
  const isShort = command.options.some(
    ({ long, defaultValue }) => long === '--timeout' && ['5s', '500ms'].includes(defaultValue),
  )
  return isShort && !args.includes('--timeout') ? args.toSpliced(words, 0, '--timeout', '30s') : args
}
