/**
 * For which merge a replica is frozen, or will be. One that lags has the freeze in its log (nobody decides on a merge before
 * all have it there) and need not have applied it; yet the left range's replica on the same store, which lags too, will come
 * to take it over.
 */
import { KvError, limits, type LogIndex } from '@base-kv/base'
import { type Entry, EntryType, type LogReader } from '@base-kv/raft'
import { firstKind, onlyBody, RangeCommand } from '../log/command-batch.ts'
import { decodeFreeze } from './merge-apply.ts'
import type { MergeeTask } from './merge-task.ts'
import type { ReplicatedState } from '../range-state.ts'

/** The left range, and what it calls the merge. */
export type MergeName = Pick<MergeeTask, 'left' | 'task'>

/** As of the end of the log; null: for none. */
export function frozenFor(
  { merge }: ReplicatedState,
  log: LogReader,
  { applied, last }: { readonly applied: LogIndex; readonly last: LogIndex },
): MergeName | null {
  let name: MergeName | null = merge?.role === 'mergee' ? merge : null
  for (const { type, data } of entriesBehind(log, applied, last)) {
    const kind = type === EntryType.command ? firstKind(data) : undefined
    if (kind !== RangeCommand.freeze && kind !== RangeCommand.thaw) continue
    const { left, task } = decodeFreeze(onlyBody(data))
    if (kind === RangeCommand.freeze) name = { left, task }
    else if (name?.left === left && name.task === task) name = null
  }
  return name
}

/** What a replica will apply if its log is all that there is. */
export function* entriesBehind(log: LogReader, applied: LogIndex, last: LogIndex): Generator<Entry> {
  try {
    for (let from = applied + 1; from <= last;) {
      const page = log.entries(from as LogIndex, last, limits.entryBytesMax)
      yield* page
      from += page.length
    }
  } catch (thrown) {
    // What cannot be read is never applied.
    if (!(thrown instanceof KvError)) throw thrown
  }
}
