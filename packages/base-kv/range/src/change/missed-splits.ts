/**
 * A survivor can hold the right half of a split and a left replica that has not logged that split. Recovering the left one as
 * it is would bring back its stale copy of those keys, so the recovery first splits it at the edges of the newer replicas.
 * Each piece that is split off is either superseded by one of them, or is the only copy and needs recovery itself.
 */
import { compareKeys, KvError, type LogIndex, logIndex, type RangeId, type Term } from '@base-kv/base/internal'
import type { ReplicaDescriptor } from '@base-kv/landscape/internal'
import { encodeConfig, type Entry, EntryType, type LogReader } from '@base-kv/raft/internal'
import { commandBytes, encodeCommands, isControlEntry, RangeCommand } from '../log/command-batch.ts'
import { entriesAfter } from '../merge/frozen-for.ts'
import type { ReplicatedState } from '../range-state.ts'
import { effectOf } from './entry-effect.ts'
import { encodeSplit, isInside } from './split.ts'

export type Neighbour = Pick<ReplicaDescriptor, 'id' | 'ver' | 'boundary'>

export interface Survivor {
  readonly id: RangeId
  /** As of `applied`. */
  readonly state: ReplicatedState
  readonly log: LogReader
  readonly applied: LogIndex
  readonly last: LogIndex
}

/** The survivor's state once it has applied its whole log. */
export function finalState({ id, state: applied, log, ...indexes }: Survivor): ReplicatedState {
  let state = applied
  for (const entry of entriesAfter(log, indexes.applied, indexes.last))
    if (isControlEntry(entry)) state = effectOf(id, state, entry)?.state ?? state
  return state
}

/** The replicas that were split off by entries that the survivor lacks. */
export const missedHalves = ({ ver, boundary }: ReplicatedState, neighbours: readonly Neighbour[]): Neighbour[] =>
  neighbours.filter((one) => one.ver.high > ver.high && one.boundary.start && isInside(boundary, one.boundary.start))

/** The entries, to follow `at`, that split a range in that state at the edges of `halves`. */
export function splitEntries(
  id: RangeId,
  before: ReplicatedState,
  halves: readonly Neighbour[],
  at: { readonly index: LogIndex; readonly term: Term },
): Entry[] | KvError {
  const entries: Entry[] = []
  let state = before
  const append = (type: EntryType, data: Uint8Array): void => {
    const entry = { index: logIndex(at.index + entries.length + 1), term: at.term, type, data }
    entries.push(entry)
    state = effectOf(id, state, entry)?.state ?? state
  }
  const edges = halves.flatMap(({ boundary: { start, end } }) => [start, end].filter((edge) => edge !== null))
  for (const key of edges.sort((a, b) => compareKeys(b, a))) {
    if (!isInside(state.boundary, key)) continue
    // Ends a membership change or a merge in progress, either of which would reject the split.
    if (state.state !== 'Normal')
      append(EntryType.config, encodeConfig({ ...state.config, nextVoters: [], nextLearners: [] }))
    const command = { kind: RangeCommand.split, body: encodeSplit({ ver: state.ver, key }), requestId: null }
    append(EntryType.command, encodeCommands([command], commandBytes(command)))
    if (!isInside(state.boundary, key)) continue
    return new KvError('BadRequest', `this replica of range ${id} has missed a split, and cannot repeat it`, {
      hint: 'recover from another replica, or restore a backup',
    })
  }
  return entries
}
