/**
 * A split divides a range at a key with one log entry and moves no data.
 *
 * The left half keeps the ID, log and configuration. The right half is a new Raft group on the same stores, with an ID
 * derived from the entry's position and a log that starts after index 1. Both get the parent's `ver.high` plus one,
 * which identifies stale routes. Later commands in the left log for keys of the right half are rejected by every
 * replica.
 *
 * The entry is the whole change, so there is nothing to resume or roll back.
 */
import { createHash } from 'node:crypto'
import {
  type Boundary,
  compareEnds,
  compareStarts,
  KvError,
  limits,
  logIndex,
  type LogIndex,
  parseRangeId,
  rangeId,
  type RangeId,
  rangeIdToBytes,
  replicaId,
  shortRangeId,
  type Term,
  term,
} from '@base-kv/base'
import { type RangeVersion, sameVersion } from '@base-kv/landscape'
import { type Config, type Entry, EntryType, type HardState, type Member, type SnapshotMeta } from '@base-kv/raft'
import { firstKind, RangeCommand } from '../log/command-batch.ts'
import type { Coprocessor } from '../apply/coprocessor.ts'
import type { ReplicatedState } from '../range-state.ts'
import * as refuse from '../refusals.ts'

export interface SplitCommand {
  /** The exact version that the range must have when the command is proposed and when it is applied. */
  readonly ver: RangeVersion
  /** First key of the right half. */
  readonly key: Uint8Array
}

/** The states of both halves after a split. */
export interface SplitPlan {
  readonly key: Uint8Array
  readonly left: ReplicatedState
  readonly rightId: RangeId
  readonly right: ReplicatedState
}

/** Every replica of a right half has this id: the stores that hold it are those of the left one. */
export const HALF_REPLICA = replicaId(1)

/** Where the log of a right half begins. */
export const halfPoint = (config: Config): SnapshotMeta => ({ index: logIndex(1), term: term(1), config })
export const halfHardState: HardState = { term: term(1), vote: null, commit: logIndex(1) }

/** Validates a split against the range's state. Returns null if it is allowed. */
function refuseSplit(id: RangeId, state: ReplicatedState, { ver, key }: SplitCommand): KvError | null {
  if (!sameVersion(ver, state.ver)) return refuse.otherVersion(id, state.ver)
  if (state.state !== 'Normal') return refuse.notNormal(id, state.state)
  if (state.replicasDiffer) return refuse.replicasDiffer(id)
  const { start, end } = state.boundary
  const hint = 'see `base-kv range list` for the boundaries'
  if (key.length === 0)
    return new KvError('BadRequest', 'the split key is empty', { hint: 'give a key of one byte or more' })
  if (key.length > limits.keyBytesMax) {
    return new KvError('BadRequest', `the split key has ${key.length} bytes, the limit is ${limits.keyBytesMax}`)
  }
  if (compareStarts(start, key) === 0) {
    return new KvError(
      'BadRequest',
      `the split key is the first key of range ${shortRangeId(id)}: its left half would be empty`,
      {
        hint,
      },
    )
  }
  if (compareStarts(start, key) > 0 || compareEnds(key, end) >= 0) {
    return new KvError('BadRequest', `the split key is outside range ${shortRangeId(id)}`, { hint })
  }
  return null
}

/** Whether a split at `key` leaves part of `boundary` on each side. */
export const isInside = ({ start, end }: Boundary, key: Uint8Array): boolean =>
  key.length > 0 && compareStarts(start, key) < 0 && compareEnds(key, end) < 0

/** Moves the requested key to one at which the coprocessor allows a split, or returns the error. */
export function alignSplit(
  id: RangeId,
  state: ReplicatedState,
  asked: SplitCommand,
  coprocessor: Pick<Coprocessor, 'toSplitKey'>,
): SplitCommand | KvError {
  const refusal = refuseSplit(id, state, asked)
  if (refusal) return refusal
  const key = coprocessor.toSplitKey(asked.key, state.boundary)
  const aligned = key && { ...asked, key }
  return aligned && !refuseSplit(id, state, aligned) ? aligned : refuse.notAligned(id)
}

/** Computes both halves, or the error that rejects the split. Deterministic. */
export function planSplit(
  id: RangeId,
  state: ReplicatedState,
  command: SplitCommand,
  at: { readonly index: LogIndex; readonly term: Term },
): SplitPlan | KvError {
  const refusal = refuseSplit(id, state, command)
  if (refusal) return refusal
  const { start, end } = state.boundary
  // Copy the key, because the boundary outlives the log buffer.
  const key = Uint8Array.from(command.key)
  const ver = { high: state.ver.high + 1, low: 0 }
  return {
    key,
    left: { ...state, ver, boundary: { start, end: key } },
    rightId: halfId(id, at),
    right: { ...state, ver, boundary: { start: key, end }, config: halfConfig(state.config) },
  }
}

/** Derives the right half's ID from the entry's position, so that unique IDs need no coordination. */
function halfId(left: RangeId, { index, term }: { readonly index: LogIndex; readonly term: Term }): RangeId {
  const place = Buffer.alloc(16)
  place.writeBigUInt64BE(BigInt(term), 0)
  place.writeBigUInt64BE(BigInt(index), 8)
  const digest = createHash('sha256').update(rangeIdToBytes(left)).update(place).digest()
  return rangeId((parseRangeId(left) as { epoch: bigint }).epoch, digest.readBigUInt64BE(0))
}

/** The ID of the right half if `entry` is a split, otherwise null. */
export function halfOf(left: RangeId, entry: Entry): RangeId | null {
  if (entry.type !== EntryType.command || firstKind(entry.data) !== RangeCommand.split) return null
  return halfId(left, entry)
}

/** ver.high u32, ver.low u32, little-endian; the key is what is left. */
export function encodeSplit({ ver, key }: SplitCommand): Uint8Array {
  const out = Buffer.alloc(8 + key.length)
  out.writeUInt32LE(ver.high, 0)
  out.writeUInt32LE(ver.low, 4)
  out.set(key, 8)
  return out
}

/** @throws KvError Corrupt */
export function decodeSplit(body: Uint8Array): SplitCommand {
  if (body.length < 8) throw new KvError('Corrupt', 'a split command is truncated')
  const view = new DataView(body.buffer, body.byteOffset, body.length)
  return { ver: { high: view.getUint32(0, true), low: view.getUint32(4, true) }, key: body.subarray(8) }
}

function halfConfig({ voters, learners }: Config): Config {
  const half = (members: readonly Member[]) => members.map(({ store }) => ({ store, replica: HALF_REPLICA }))
  return { voters: half(voters), learners: half(learners), nextVoters: [], nextLearners: [] }
}
