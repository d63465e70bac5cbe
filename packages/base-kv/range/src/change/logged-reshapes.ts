/**
 * Finds the splits and merges that a replica has logged but not applied, before its log is discarded. A restart can
 * lose the commit index, and a replica that needs a snapshot or was removed gets no new one from its leader. Yet its
 * log may hold one of the few copies of a right half, so it commits these entries on other proof:
 *
 * - A leader appends a configuration entry, or a split, prepare or freeze with the version that a reshape produced, only
 *   after that reshape has committed.
 * - The ID of a right half derives from the split entry, so a replica with that ID proves the entry.
 * - A snapshot proves the earlier entries of its own term, which all come from one leader.
 */
import { isControlEntry } from '../log/command-batch.ts'
import { entriesAfter } from '../merge/frozen-for.ts'
import type { Place } from '../merge/merge-task.ts'
import type { ReplicaContext } from '../replica-context.ts'
import { effectOf } from './entry-effect.ts'

export interface LoggedReshapes {
  /** A committed split or merge is about to be applied, so the applied boundary is out of date. */
  readonly areApplying: boolean
  /** The keys of the splits, committed or not. */
  readonly splitKeys: readonly Uint8Array[]
}

/** Commits the reshapes that are proven, except during a snapshot pull, which freezes the commit index. */
export function commitReshapes(context: ReplicaContext, offered?: Place): LoggedReshapes {
  const { id, raft, machine, storage, host } = context
  const splitKeys: Uint8Array[] = []
  let { state } = machine
  let last: Place | null = null
  let proven: Place | null = null
  for (const entry of entriesAfter(context.raftLog, machine.applied, storage.log.lastIndex(id))) {
    if (!state || !isControlEntry(entry)) continue
    const effect = effectOf(id, state, entry)
    if (!effect) break
    if (effect.provesEarlier) proven = last
    if (effect.state.boundary !== state.boundary) {
      last = entry
      if (effect.split) splitKeys.push(effect.split.key)
      const isInSnapshot = entry.term === offered?.term && entry.index <= offered.index
      if (entry.index <= raft.commit || isInSnapshot || (effect.split && host.hasReplica(effect.split.rightId)))
        proven = entry
    }
    state = effect.state
  }
  if (proven && proven.index > raft.commit) {
    raft.learnCommit(context.nowMs(), proven.index, proven.term)
    context.schedule()
  }
  return { areApplying: proven !== null, splitKeys }
}
