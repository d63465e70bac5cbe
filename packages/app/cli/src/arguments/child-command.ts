/** `lock` and `elect` must run the command as it was typed. Unless it follows `--`, Commander takes options out of it. */
import type { Command } from 'commander'
import { KvError } from '@base-kv/base'
import { printWarning } from '../output/print-warning.ts'

export const separatorHint = (name: string): string => `put -- before the command: \`base-kv ${name} NAME -- COMMAND\``

/** @throws KvError BadRequest */
export function checkChildCommand(command: Command, args: readonly string[]): void {
  if (command.name() === 'elect' && args.indexOf('--') === args.length - 1) {
    throw new KvError('BadRequest', 'no command follows --', { hint: 'give one, or remove --' })
  }
  if (command.name() !== 'lock') return
  const words = command.args.slice(1)
  if (words[0] === '') throw new KvError('BadRequest', 'the command is empty', { hint: 'name a program after --' })
  const start = args.findLastIndex((_, from) => words.every((word, at) => args[from + at] === word))
  const hint = separatorHint('lock')
  if (start < 0) throw new KvError('BadRequest', 'the command is mixed with options of lock, or with --', { hint })
  const taken = args.slice(start + words.length)
  if (taken.length > 0) printWarning(`"${taken.join(' ')}" applies to lock and is not passed to ${words[0]}; ${hint}`)
}
