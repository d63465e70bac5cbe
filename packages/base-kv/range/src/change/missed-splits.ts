/**
 * A survivor may have missed splits and merges, so that newer replicas, on any store, have some of its keys. Recovering it
 * as it is would bring back its stale copy of those keys. The recovery therefore first splits it at their edges. Each piece
 * is either superseded and is discarded, or is the only copy of its keys and needs recovery itself.
 */
import {
  type Boundary,
  compareKeys,
  compareStarts,
  intersect,
  KvError,
  logIndex,
  type LogIndex,
  type RangeId,
  shortRangeId,
  type Term,
} from '@base-kv/base'
import { layClaims, type ReplicaDescriptor } from '@base-kv/landscape'
import { encodeConfig, type Entry, EntryType, type LogReader } from '@base-kv/raft'
import { commandBytes, encodeCommands, isControlEntry, RangeCommand } from '../log/command-batch.ts'
import { entriesAfter } from '../merge/frozen-for.ts'
import { encodeFreeze } from '../merge/merge-apply.ts'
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

/** The parts of a replica's boundary that no newer replica has, in key order. */
export function ownSpans(own: Omit<Neighbour, 'id'>, neighbours: readonly Neighbour[]): Boundary[] {
  const newer = neighbours.filter(({ ver, boundary }) => ver.high > own.ver.high && intersect(boundary, own.boundary))
  return layClaims([...newer, own]).flatMap(({ claim, boundary }) => (claim === own ? boundary : []))
}

export interface Pieces {
  readonly entries: readonly Entry[]
  /** The right halves that the entries split off for keys outside the spans. */
  readonly superseded: readonly RangeId[]
}

/** The entries, to follow `at`, that split a range in that state at the edges of `spans`. */
export function splitInto(
  spans: readonly Boundary[],
  id: RangeId,
  before: ReplicatedState,
  at: { readonly index: LogIndex; readonly term: Term },
): Pieces | KvError {
  const entries: Entry[] = []
  const superseded: RangeId[] = []
  let state = before
  const append = (type: EntryType, data: Uint8Array): RangeId | undefined => {
    const entry = { index: logIndex(at.index + entries.length + 1), term: at.term, type, data }
    const effect = effectOf(id, state, entry)
    entries.push(entry)
    state = effect?.state ?? state
    return effect?.split?.rightId
  }
  const appendCommand = (kind: number, body: Uint8Array): RangeId | undefined => {
    const command = { kind, body, requestId: null }
    return append(EntryType.command, encodeCommands([command], commandBytes(command)))
  }
  const edges = spans.flatMap(({ start, end }) => [start, end].filter((edge) => edge !== null))
  for (const key of edges.sort((a, b) => compareKeys(b, a))) {
    if (!isInside(state.boundary, key)) continue
    // A merge or a membership change in progress would reject the split.
    if (state.merge?.role === 'mergee')
      appendCommand(RangeCommand.thaw, encodeFreeze({ ...state.merge, ver: state.ver }))
    if (state.state !== 'Normal')
      append(EntryType.config, encodeConfig({ ...state.config, nextVoters: [], nextLearners: [] }))
    const right = appendCommand(RangeCommand.split, encodeSplit({ ver: state.ver, key }))
    if (right === undefined) {
      return new KvError(
        'BadRequest',
        `this replica of range ${shortRangeId(id)} has missed a split, and cannot repeat it`,
        {
          hint: 'recover from another replica, or restore a backup',
        },
      )
    }
    if (!spans.some(({ start }) => compareStarts(start, key) === 0)) superseded.push(right)
  }
  return { entries, superseded }
}
