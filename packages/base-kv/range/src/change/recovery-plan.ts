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
import {
  compareKeys,
  compareStarts,
  covers,
  KvError,
  logIndex,
  type LogIndex,
  type RangeId,
  shortRangeId,
  storeId,
  type StoreId,
  term,
} from '@base-kv/base'
import type { ReplicaDescriptor } from '@base-kv/landscape'
import {
  canRenew,
  emptyConfig,
  encodeConfig,
  type Entry,
  EntryType,
  generationOf,
  type LogReader,
  type Member,
  replicaIdOf,
} from '@base-kv/raft'
import type { FoundRange, Renewal } from '@base-kv/storage'
import { encodeCommands, firstKind, onlyBody, RangeCommand } from '../log/command-batch.ts'
import { entriesAfter } from '../merge/frozen-for.ts'
import { decodeState, type ReplicatedState } from '../range-state.ts'
import { finalState, type Neighbour, ownSpans, splitInto } from './missed-splits.ts'
import { encodeFloor, HIGH_STEP } from './recover-command.ts'
import { decodeSplit, HALF_REPLICA, isInside } from './split.ts'

const HIGH_MAX = 2 ** 32 - 1
/** Added to the term: more than the lost replicas could reach through elections. */
const TERM_STEP = 2 ** 24

/**
 * The writes that make the replica `found` its range's only member, or the reason why that is not allowed.
 * @param neighbours the most recent replica of every other range, on any store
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
    return new KvError('BadRequest', `the chosen replica of range ${shortRangeId(range)} is corrupt: ${found.reason}`, {
      hint: 'recover from another replica',
    })
  }
  if (!data) {
    return new KvError('BadRequest', `the chosen replica of range ${shortRangeId(range)} has no data yet`, {
      hint: 'recover from another replica',
    })
  }
  const state = decodeState(data.state)
  const { ver, confirmed } = state
  // Only a confirmed range splits, so a later range proves that this replica merely missed the confirmation.
  const hasSplit = neighbours.some((other) => other.ver.high > ver.high)
  if (!confirmed && !hasSplit && !confirms(log, data.applied.index, lastIndex)) {
    return new KvError('BadRequest', `range ${shortRangeId(range)} never completed bootstrap`, {
      hint: 'wipe the nodes and bootstrap again',
    })
  }
  if (!canRenew(found.replica) || ver.high + HIGH_STEP > HIGH_MAX) {
    return new KvError('BadRequest', `range ${shortRangeId(range)} has reached the limit on recoveries`)
  }
  const at = term(Math.max(hardState.term, snapshot.term) + TERM_STEP)
  const final = finalState({ id: range, state, log, applied: data.applied.index, last: lastIndex })
  const spans = ownSpans(final, neighbours)
  if (spans.length === 0 && covers(final.boundary, state.boundary)) return mergedAway(range)
  const pieces = splitInto(spans, range, final, { index: lastIndex, term: at })
  if (pieces instanceof KvError) return pieces
  const index = logIndex(lastIndex + pieces.entries.length + 1)
  const self: Member = { store, replica: replicaIdOf(generationOf(found.replica) + 1, index) }
  const configOf = (voter: Member): Entry => ({
    index,
    term: at,
    type: EntryType.config,
    data: encodeConfig({ ...emptyConfig, voters: [voter] }),
  })
  const renewal = {
    replica: self.replica,
    barred: pieces.superseded.map((id) => ({ range: id, replica: HALF_REPLICA })),
  }
  // A range keeps its start key for life. If a newer one has that key, this range was merged away and must never lead
  // again. It only applies its log, which splits off the pieces and then removes it.
  if (!spans.some(({ start }) => compareStarts(start, state.boundary.start) === 0)) {
    const entries = [...pieces.entries, configOf({ store: NO_STORE, replica: self.replica })]
    return { ...renewal, hardState: { term: at, vote: null, commit: index }, entries }
  }
  const command = { kind: RangeCommand.recover, body: encodeFloor(floor), requestId: null }
  return {
    ...renewal,
    hardState: { term: at, vote: null, commit: hardState.commit },
    entries: [
      ...pieces.entries,
      configOf(self),
      { index: logIndex(index + 1), term: at, type: EntryType.command, data: encodeCommands([command], COMMAND_BYTES) },
    ],
  }
}

export const mergedAway = (range: RangeId): KvError =>
  new KvError(
    'NotFound',
    `range ${shortRangeId(range)} was merged away, and newer ranges serve its keys or need recovery`,
    {
      hint: 'recover all ranges together; `base-kv status` shows the `cluster recover` command',
    },
  )

/** A placeholder that matches no store, because a configuration must have at least one voter. */
const NO_STORE = storeId('00000000-0000-4000-8000-ffffffffffff')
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
