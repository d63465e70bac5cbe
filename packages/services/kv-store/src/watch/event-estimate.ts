/** How much history a command can add, judged before it is applied. */
import type { Written } from '../commands/command.ts'
import { commandOf } from '../commands/table.ts'
import { eventBytes } from './history.ts'

export interface Estimate {
  /** The first recorded key, by which the command is recognised when it is applied. */
  readonly key: string
  /** All recorded keys. */
  readonly keys: readonly string[]
  /** An upper bound. */
  readonly bytes: number
}

/**
 * @param body must be valid
 * @returns null if the command writes no recorded key
 */
export const estimateCommand = (
  kind: number,
  body: Uint8Array,
  isRecorded: (key: string) => boolean,
): Estimate | null => estimateWrites(commandOf(kind).writes(body), isRecorded)

export function estimateWrites(writes: readonly Written[], isRecorded: (key: string) => boolean): Estimate | null {
  const recorded = writes.filter(({ key }) => isRecorded(key))
  const [first] = recorded
  if (!first) return null
  const bytes = recorded.reduce((sum, write) => sum + eventBytes(write), 0)
  return { key: first.key, keys: recorded.map(({ key }) => key), bytes }
}
