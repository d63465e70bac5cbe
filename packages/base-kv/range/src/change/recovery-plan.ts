/**
 * Recover: a group that lost its quorum for good goes on with one replica, because an operator said so. What only the
 * lost ones had is lost; all that the survivor's log holds counts, committed or not.
 *
 * Nobody is left to agree, so the survivor writes the decision into its own log: a configuration with itself as the only
 * voter, under a replica id of a new generation (raft/generation.ts), and behind it the command that raises the high half
 * of `ver` by 2^16. One synced batch; before it nothing has happened, behind it the replica elects itself like any lone
 * voter, also after a crash, and applies both like any other entry.
 *
 * The lost ones may come back after all, and would be a majority of the old configuration. Terms far above theirs keep
 * ids of halves apart that either side makes; that they do not serve is the fence's business (store/src/change/recovery-fence.ts).
 */
import { compareKeys, KvError, type LogIndex, logIndex, type StoreId, term } from '@base-kv/base'
import { FIRST_LEVEL, type ReplicaDescriptor } from '@base-kv/landscape'
import {
  canRenew,
  emptyConfig,
  encodeConfig,
  EntryType,
  generationOf,
  type LogReader,
  type Member,
  replicaIdOf,
} from '@base-kv/raft'
import type { FoundRange, Renewal } from '@base-kv/storage'
import { encodeCommands, firstKind, onlyBody, RangeCommand } from '../log/command-batch.ts'
import { entriesBehind } from '../merge/frozen-for.ts'
import { decodeState, type ReplicatedState } from '../range-state.ts'
import { decodeSplit, isInside } from './split.ts'

/** What a recovery adds to the high half of `ver`: more than the lost ones will ever add by themselves. */
const HIGH_STEP = 2 ** 16
const HIGH_MAX = 2 ** 32 - 1
/** And to the term: nobody stands for election so often in vain. */
const TERM_STEP = 2 ** 24

/** What makes the replica `found` at `store` the only one of its range; or why it must not be. `log`: what it holds. */
export function planRecovery(store: StoreId, found: FoundRange, log: LogReader, floor = 0): Renewal | KvError {
  const { range, data, hardState, snapshot, lastIndex } = found
  if (found.state === 'damaged') {
    return new KvError('BadRequest', `the replica of range ${range} at store ${store} is corrupt: ${found.reason}`, {
      hint: 'recover from another replica',
    })
  }
  if (!data) {
    return new KvError('BadRequest', `the replica of range ${range} at store ${store} has no data yet`, {
      hint: 'recover from another replica',
    })
  }
  const { ver, confirmed } = decodeState(data.state)
  if (!confirmed && !confirms(log, data.applied.index, lastIndex)) {
    return new KvError('BadRequest', `range ${range} never completed bootstrap`, {
      hint: 'wipe the nodes and bootstrap again',
    })
  }
  if (!canRenew(found.replica) || ver.high + HIGH_STEP > HIGH_MAX) {
    return new KvError('BadRequest', `range ${range} has reached the limit on recoveries`)
  }
  const index = lastIndex + 1
  const self: Member = { store, replica: replicaIdOf(generationOf(found.replica) + 1, index) }
  const at = term(Math.max(hardState.term, snapshot.term) + TERM_STEP)
  const command = { kind: RangeCommand.recover, body: encodeFloor(floor), stamp: null }
  return {
    replica: self.replica,
    hardState: { term: at, vote: null, commit: hardState.commit },
    entries: [
      {
        index: logIndex(index),
        term: at,
        type: EntryType.config,
        data: encodeConfig({ ...emptyConfig, voters: [self] }),
      },
      { index: logIndex(index + 1), term: at, type: EntryType.command, data: encodeCommands([command], COMMAND_BYTES) },
    ],
  }
}

const COMMAND_BYTES = 64

/** The body of the recover command: the new revision floor as u64, or nothing. A range at level 1 ignores it. */
function encodeFloor(floor: number): Uint8Array {
  const out = Buffer.alloc(floor > 0 ? 8 : 0)
  if (floor > 0) out.writeBigUInt64LE(BigInt(floor))
  return out
}

const decodeFloor = (body: Uint8Array): number => (body.length < 8 ? 0 : Number(Buffer.from(body).readBigUInt64LE()))

/**
 * A node that was killed soon after its cluster had been confirmed has not applied that again: alone it learns of no commit. Its
 * writes count all the same.
 */
function confirms(log: LogReader, applied: LogIndex, last: LogIndex): boolean {
  for (const { type, data } of entriesBehind(log, applied, last)) {
    if (type === EntryType.command && firstKind(data) === RangeCommand.confirmEpoch) return true
  }
  return false
}

/**
 * Whether a recovery would take keys back from `other`, a range that serves: it was split off since, and the replica has
 * neither applied that nor has it in its log. The version that a recovery gives would be taken for newer than the half's.
 */
export function takesBack(
  { ver, boundary }: ReplicatedState,
  log: LogReader,
  { applied, last }: { readonly applied: LogIndex; readonly last: LogIndex },
  other: Pick<ReplicaDescriptor, 'ver' | 'boundary'>,
): boolean {
  const { start } = other.boundary
  if (start === null || !isInside(boundary, start)) return false
  if (other.ver.high <= ver.high || other.ver.high >= ver.high + HIGH_STEP) return false
  for (const { type, data } of entriesBehind(log, applied, last)) {
    if (type !== EntryType.command || firstKind(data) !== RangeCommand.split) continue
    if (compareKeys(decodeSplit(onlyBody(data)).key, start) <= 0) return false
  }
  return true
}

/**
 * The effect of the command. What the quorum's loss cut off has ended: a change of members; a merge in which it is the left
 * range, with the configuration before; and one for which it is frozen. That the merge was cancelled may have been known to
 * the lost ones alone, and then nobody else would ever thaw it.
 */
export const recovered = (state: ReplicatedState, body: Uint8Array): ReplicatedState => ({
  ...state,
  // The lost replicas may have issued revisions that the survivor never saw.
  floor: state.level > FIRST_LEVEL ? Math.max(state.floor + 1, decodeFloor(body)) : state.floor,
  ver: { high: state.ver.high + HIGH_STEP, low: 0 },
  repair: null,
  ...(state.merge?.role === 'mergee' ? { state: 'Normal' as const, merge: null } : {}),
})
