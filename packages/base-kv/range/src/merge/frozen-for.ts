/**
 * Finds the merge for which a replica is frozen, or will be. A merge commits only once every mergee replica has logged
 * the freeze, but a lagging one may not have applied it. It must still be kept for the local merger to absorb.
 */
import { KvError, limits, type LogIndex } from '@base-kv/base'
import { type Entry, EntryType, type LogReader } from '@base-kv/raft'
import { firstKind, onlyBody, RangeCommand } from '../log/command-batch.ts'
import { decodeFreeze } from './merge-apply.ts'
import type { MergeeTask } from './merge-task.ts'
import type { ReplicatedState } from '../range-state.ts'

/** Identifies a merge by its left range and task index. */
export type MergeName = Pick<MergeeTask, 'left' | 'task'>

/** The merge as of the end of the log, or null. */
export function frozenFor(
  { merge }: ReplicatedState,
  log: LogReader,
  { applied, last }: { readonly applied: LogIndex; readonly last: LogIndex },
): MergeName | null {
  let name: MergeName | null = merge?.role === 'mergee' ? merge : null
  for (const { type, data } of entriesAfter(log, applied, last)) {
    const kind = type === EntryType.command ? firstKind(data) : undefined
    if (kind !== RangeCommand.freeze && kind !== RangeCommand.thaw) continue
    const { left, task } = decodeFreeze(onlyBody(data))
    if (kind === RangeCommand.freeze) name = { left, task }
    else if (name?.left === left && name.task === task) name = null
  }
  return name
}

/** The log entries after `applied`. */
export function* entriesAfter(log: LogReader, applied: LogIndex, last: LogIndex): Generator<Entry> {
  try {
    for (let from = applied + 1; from <= last;) {
      const page = log.entries(from as LogIndex, last, limits.entryBytesMax)
      yield* page
      from += page.length
    }
  } catch (thrown) {
    // An unreadable entry is never applied.
    if (!(thrown instanceof KvError)) throw thrown
  }
}
