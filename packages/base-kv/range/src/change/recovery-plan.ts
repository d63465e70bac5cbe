/**
 * Unsafe recovery: after permanent quorum loss, an operator continues a range from one replica. Writes that only the
 * lost replicas had are lost. Everything in the survivor's log is kept, committed or not.
 *
 * With no quorum to agree, the survivor appends two entries to its own log in one synced batch: a configuration with
 * itself as the only voter, under a replica ID of a new generation (raft/generation.ts), and a command that raises
 * `ver.high` by 2^16. It then elects itself and applies them like any other entries, even after a crash.
 *
 * The lost replicas may return as a majority of the old configuration. A far higher term keeps the range IDs from later
 * splits on the two sides distinct, and store/src/change/recovery-fence.ts stops the old side from serving.
 */
import { compareKeys, KvError, type LogIndex, logIndex, type StoreId, term } from '@base-kv/base/internal'
import type { ReplicaDescriptor } from '@base-kv/landscape/internal'
import {
  canRenew,
  emptyConfig,
  encodeConfig,
  EntryType,
  generationOf,
  type LogReader,
  type Member,
  replicaIdOf,
} from '@base-kv/raft/internal'
import type { FoundRange, Renewal } from '@base-kv/storage/internal'
import { encodeCommands, firstKind, onlyBody, RangeCommand } from '../log/command-batch.ts'
import { entriesAfter } from '../merge/frozen-for.ts'
import { decodeState, type ReplicatedState } from '../range-state.ts'
import { finalState, missedHalves, type Neighbour, splitEntries } from './missed-splits.ts'
import { encodeFloor, HIGH_STEP } from './recover-command.ts'
import { decodeSplit, isInside } from './split.ts'

const HIGH_MAX = 2 ** 32 - 1
/** Added to the term: more than the lost replicas could reach through elections. */
const TERM_STEP = 2 ** 24

/**
 * The writes that make the replica `found` its range's only member, or the reason why that is not allowed.
 * @param neighbours the store's other replicas
 */
export function planRecovery(
  store: StoreId,
  found: FoundRange,
  log: LogReader,
  floor = 0,
  neighbours: readonly Neighbour[] = [],
): Renewal | KvError {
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
  const state = decodeState(data.state)
  const { ver, confirmed } = state
  if (!confirmed && !confirms(log, data.applied.index, lastIndex)) {
    return new KvError('BadRequest', `range ${range} never completed bootstrap`, {
      hint: 'wipe the nodes and bootstrap again',
    })
  }
  if (!canRenew(found.replica) || ver.high + HIGH_STEP > HIGH_MAX) {
    return new KvError('BadRequest', `range ${range} has reached the limit on recoveries`)
  }
  const at = term(Math.max(hardState.term, snapshot.term) + TERM_STEP)
  const final = finalState({ id: range, state, log, applied: data.applied.index, last: lastIndex })
  const halves = missedHalves(final, neighbours)
  // Only its recovery makes a half's version higher than that of the stale piece.
  const stuck = halves.find((half) => half.ver.high < final.ver.high + HIGH_STEP)
  if (stuck) {
    return new KvError('TryLater', `range ${stuck.id} has a newer copy of some keys of range ${range}`, {
      hint: 'recover that one first',
    })
  }
  const splits = splitEntries(range, final, halves, { index: lastIndex, term: at })
  if (splits instanceof KvError) return splits
  const index = lastIndex + splits.length + 1
  const self: Member = { store, replica: replicaIdOf(generationOf(found.replica) + 1, index) }
  const command = { kind: RangeCommand.recover, body: encodeFloor(floor), requestId: null }
  return {
    replica: self.replica,
    hardState: { term: at, vote: null, commit: hardState.commit },
    entries: [
      ...splits,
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

/**
 * Whether the unapplied log has the entry that confirms the epoch. After a crash soon after bootstrap, a lone replica
 * cannot learn that it committed, but the writes after it were acknowledged.
 */
function confirms(log: LogReader, applied: LogIndex, last: LogIndex): boolean {
  for (const { type, data } of entriesAfter(log, applied, last)) {
    if (type === EntryType.command && firstKind(data) === RangeCommand.confirmEpoch) return true
  }
  return false
}

/**
 * Whether a recovery would reclaim keys from the live range `other`, which was split off by an entry that this replica
 * lacks. The recovered version would then supersede that of `other`.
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
  for (const { type, data } of entriesAfter(log, applied, last)) {
    if (type !== EntryType.command || firstKind(data) !== RangeCommand.split) continue
    if (compareKeys(decodeSplit(onlyBody(data)).key, start) <= 0) return false
  }
  return true
}
