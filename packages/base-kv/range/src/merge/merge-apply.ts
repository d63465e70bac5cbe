/**
 * The state transitions of a merge, in which a range (the merger) absorbs its right neighbour (the mergee) without
 * moving any pair. docs/internals/merge.md describes the protocol.
 *
 * - prepareMerge (merger): Normal → PreparedMerging; names the mergee and its exact `ver`.
 * - freeze (mergee): Normal → WaitingForMerge, if `ver` matches; stops reads and writes.
 * - merge (merger): the commit-merge entry; takes over the keys, with a `ver` above both.
 * - cancelMerge (merger): aborts the merge; a second one records that the mergee knows.
 * - thaw (mergee): WaitingForMerge → Normal, or just a new `ver`, so that a delayed freeze has no effect.
 *
 * The merger's log decides: the first of merge and cancelMerge wins. The merger keeps a cancelled merge until the
 * mergee's `ver` no longer matches the freeze, so a frozen mergee can always learn the outcome. Until then it starts no
 * other split, merge or membership change.
 */
import {
  KvError,
  type LogIndex,
  logIndex,
  type RangeId,
  rangeIdFromBytes,
  rangeIdToBytes,
  type Term,
} from '@base-kv/base'
import { type RangeVersion, sameVersion } from '@base-kv/landscape'
import { type Entry, EntryType } from '@base-kv/raft'
import { firstKind, onlyBody, RangeCommand } from '../log/command-batch.ts'
import type { MergeeTask, MergerTask, Place } from './merge-task.ts'
import type { ReplicatedState } from '../range-state.ts'
import * as refuse from '../refusals.ts'
import { readWide, writeWide } from '../format/uint53.ts'

export interface PrepareMerge {
  /** The exact version of the merger, when proposed and when applied. */
  readonly ver: RangeVersion
  readonly right: RangeId
  readonly rightVer: RangeVersion
  readonly rightEnd: Uint8Array | null
}

export interface Freeze {
  readonly left: RangeId
  readonly task: LogIndex
  /** The exact version of the mergee. */
  readonly ver: RangeVersion
}

export interface CommitMerge {
  readonly task: LogIndex
  /** The freeze entry in the mergee's log. Its presence here proves that it is committed. */
  readonly frozenAt: Place
}

export interface CancelMerge {
  readonly task: LogIndex
  /** The mergee is certainly not frozen and never will be: the merge is forgotten. */
  readonly settled: boolean
}

/** The effect of a commit-merge entry. */
export interface MergePlan {
  readonly right: RangeId
  readonly frozenAt: Place
  readonly state: ReplicatedState
}

const nextLow = ({ high, low }: RangeVersion): RangeVersion => ({ high, low: low + 1 })

export function refusePrepare(id: RangeId, state: ReplicatedState, ver: RangeVersion): KvError | null {
  if (!sameVersion(ver, state.ver)) return refuse.otherVersion(id, state.ver)
  if (state.state !== 'Normal') return refuse.notNormal(id, state.state)
  if (state.replicasDiffer) return refuse.replicasDiffer(id)
  return state.merge || state.repair ? refuse.changeInProgress() : null
}

export function prepared(
  id: RangeId,
  state: ReplicatedState,
  { ver, right, rightVer, rightEnd }: PrepareMerge,
  at: Place,
): ReplicatedState | KvError {
  const refusal = refusePrepare(id, state, ver)
  if (refusal) return refusal
  // Views on the log's buffers do not live as long as a task does.
  const end = rightEnd && Uint8Array.from(rightEnd)
  const merge: MergerTask = { role: 'merger', task: at.index, right, rightVer, rightEnd: end, cancelled: false }
  return { ...state, state: 'PreparedMerging', ver: nextLow(ver), merge }
}

/** Whether a freeze at that version would do something now. */
export const freezable = (state: ReplicatedState, ver: RangeVersion): boolean =>
  sameVersion(ver, state.ver) &&
  state.state === 'Normal' &&
  state.merge === null &&
  state.repair === null &&
  !state.replicasDiffer

export function frozen(id: RangeId, state: ReplicatedState, { left, task, ver }: Freeze, at: Place) {
  if (!freezable(state, ver)) return refuse.otherVersion(id, state.ver)
  const merge: MergeeTask = { role: 'mergee', task, left, frozenAt: { index: at.index, term: at.term } }
  return { ...state, state: 'WaitingForMerge' as const, ver: nextLow(ver), merge }
}

/** The merger's state after a commit-merge entry, or the reason why the entry has no effect. */
export function planMerge(id: RangeId, state: ReplicatedState, { task, frozenAt }: CommitMerge): MergePlan | KvError {
  const merge = undecided(state, task)
  if (!merge) return refuse.mergeDecided(id)
  const { right, rightVer, rightEnd } = merge
  const ver = { high: Math.max(state.ver.high, rightVer.high) + 1, low: 0 }
  const boundary = { start: state.boundary.start, end: rightEnd }
  return { right, frozenAt, state: { ...state, state: 'Normal', ver, boundary, merge: null } }
}

/** The merge that `entry` commits, or null if it commits none. */
export function mergeOf(id: RangeId, state: ReplicatedState | null, entry: Entry): MergePlan | null {
  if (!state || entry.type !== EntryType.command || firstKind(entry.data) !== RangeCommand.merge) return null
  const plan = planMerge(id, state, decodeCommitMerge(onlyBody(entry.data)))
  return plan instanceof KvError ? null : plan
}

export function cancelled(id: RangeId, state: ReplicatedState, { task, settled }: CancelMerge) {
  const { merge } = state
  if (settled) {
    if (merge?.role !== 'merger' || merge.task !== task || !merge.cancelled) return refuse.mergeDecided(id)
    return { ...state, merge: null }
  }
  return undecided(state, task)
    ? cancelledNow({ ...state, state: 'Normal', ver: nextLow(state.ver) })
    : refuse.mergeDecided(id)
}

/** Cancels a pending merge because of a conflicting entry. */
export function cancelledNow(state: ReplicatedState): ReplicatedState {
  const { merge } = state
  return merge?.role === 'merger' ? { ...state, merge: { ...merge, cancelled: true } } : state
}

/** The merger has cancelled the merge for which `ver` was named. */
export function thawed(id: RangeId, state: ReplicatedState, { left, task, ver }: Freeze): ReplicatedState | KvError {
  const { merge } = state
  const isFrozen = merge?.role === 'mergee' && merge.left === left && merge.task === task
  if (isFrozen) {
    const joint = state.config.nextVoters.length > 0
    return { ...state, state: joint ? 'ConfigChanging' : 'Normal', ver: nextLow(state.ver), merge: null }
  }
  return sameVersion(ver, state.ver) ? { ...state, ver: nextLow(state.ver) } : refuse.otherVersion(id, state.ver)
}

export function undecided({ state, merge }: ReplicatedState, task: LogIndex): MergerTask | null {
  if (state !== 'PreparedMerging' || merge?.role !== 'merger') return null
  return merge.task === task && !merge.cancelled ? merge : null
}

// ---- bytes, little-endian ------------------------------------------------------------------------------------------------

const VERSION_BYTES = 8
const RANGE_BYTES = 16

export function encodePrepare({ ver, right, rightVer, rightEnd }: PrepareMerge): Uint8Array {
  const out = Buffer.alloc(2 * VERSION_BYTES + RANGE_BYTES + 1 + (rightEnd?.length ?? 0))
  putVersion(out, 0, ver)
  putVersion(out, 8, rightVer)
  out.set(rangeIdToBytes(right), 16)
  out[32] = rightEnd ? 1 : 0
  if (rightEnd) out.set(rightEnd, 33)
  return out
}

/** @throws KvError Corrupt */
export function decodePrepare(body: Uint8Array): PrepareMerge {
  const view = viewOf(body, 33)
  return {
    ver: versionAt(view, 0),
    rightVer: versionAt(view, 8),
    right: rangeIdFromBytes(body.subarray(16, 32)),
    rightEnd: body[32] === 1 ? body.subarray(33) : null,
  }
}

/** Encodes the body of a freeze or thaw command. */
export function encodeFreeze({ left, task, ver }: Freeze): Uint8Array {
  const out = Buffer.alloc(VERSION_BYTES + 8 + RANGE_BYTES)
  putVersion(out, 0, ver)
  writeWide(viewOf(out, 0), 8, task)
  out.set(rangeIdToBytes(left), 16)
  return out
}

/** @throws KvError Corrupt */
export function decodeFreeze(body: Uint8Array): Freeze {
  const view = viewOf(body, 32)
  return {
    ver: versionAt(view, 0),
    task: logIndex(readWide(view, 8)),
    left: rangeIdFromBytes(body.subarray(16, 32)),
  }
}

export function encodeCommitMerge({ task, frozenAt }: CommitMerge): Uint8Array {
  const out = Buffer.alloc(24)
  const view = viewOf(out, 24)
  writeWide(view, 0, task)
  writeWide(view, 8, frozenAt.index)
  writeWide(view, 16, frozenAt.term)
  return out
}

/** @throws KvError Corrupt */
export function decodeCommitMerge(body: Uint8Array): CommitMerge {
  const view = viewOf(body, 24)
  return {
    task: logIndex(readWide(view, 0)),
    frozenAt: { index: logIndex(readWide(view, 8)), term: readWide(view, 16) as Term },
  }
}

export function encodeCancel({ task, settled }: CancelMerge): Uint8Array {
  const out = Buffer.alloc(9)
  writeWide(viewOf(out, 9), 0, task)
  out[8] = settled ? 1 : 0
  return out
}

/** @throws KvError Corrupt */
export function decodeCancel(body: Uint8Array): CancelMerge {
  return { task: logIndex(readWide(viewOf(body, 9), 0)), settled: body[8] === 1 }
}

function viewOf(bytes: Uint8Array, lengthMin: number): DataView {
  if (bytes.length < lengthMin) throw new KvError('Corrupt', 'a merge command is truncated')
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
}

function putVersion(out: Buffer, at: number, { high, low }: RangeVersion): void {
  out.writeUInt32LE(high, at)
  out.writeUInt32LE(low, at + 4)
}

const versionAt = (view: DataView, at: number): RangeVersion => ({
  high: view.getUint32(at, true),
  low: view.getUint32(at + 4, true),
})
