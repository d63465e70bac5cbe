/** Every command of kv.store. */
import { unknownCommand } from '@base-kv/range'
import type { Command } from './command.ts'
import { counterCommands } from './counters.ts'
import { deleteRangeCommand } from './delete-range.ts'
import { feedCommands } from './feeds.ts'
import { idempotencyCommands } from './idempotency.ts'
import { keyCommands } from './keys.ts'
import { lifetimeCommands } from './lifetimes.ts'
import { transactionCommands } from './transactions.ts'
import { twoPhaseCommands } from './two-phase.ts'

const groups = [
  keyCommands,
  transactionCommands,
  lifetimeCommands,
  counterCommands,
  twoPhaseCommands,
  feedCommands,
  idempotencyCommands,
  [deleteRangeCommand],
]

/** By kind. */
export const commands: ReadonlyMap<number, Command> = new Map(groups.flat().map((one) => [one.kind, one]))

/** @throws `unknownCommand` for a kind of a later release */
export function commandOf(kind: number): Command {
  const command = commands.get(kind)
  if (!command) throw unknownCommand(kind)
  return command
}
