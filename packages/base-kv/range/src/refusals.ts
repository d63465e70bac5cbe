/** Why a replica does not do what it is asked: each certainly applied nothing. */
import { KvError, type RangeId, shortRangeId, type StoreId } from '@base-kv/base'
import { formatVersion, type RangeState, type RangeVersion, storeLabel } from '@base-kv/landscape'
import type { TransferResult } from '@base-kv/raft'

interface Replica {
  readonly id: RangeId
  readonly leader: StoreId | null
  readonly host: { nodeOf(store: StoreId): string | null }
}

export const notConfirmed = () =>
  new KvError('TryLater', 'the first range is not confirmed by a majority yet', {
    hint: 'start the other nodes of the cluster',
  })

export const belowServingLevel = (range: RangeId) =>
  new KvError('TryLater', `range ${shortRangeId(range)} is being upgraded from an earlier feature level`, {
    hint: 'retry shortly; `base-kv cluster upgrade --dry-run` shows the progress',
  })

export const readsFull = () => new KvError('TryLater', 'too many pending reads', { hint: 'retry with backoff' })

const SPACE_LIMIT = 'the settings storage.diskFreeBytesMin and storage.diskFreePercentMin say how much must be free'

export const noSpace = (store: StoreId, node?: string | null) =>
  new KvError('NoSpace', `the disk of ${storeLabel(store, node)} is nearly full: writes are rejected, reads continue`, {
    hint: `delete keys or free disk space on the node (${SPACE_LIMIT}); deleting the ballast file in its data directory frees some immediately`,
  })

export const noSpaceAt = (store: StoreId, node?: string | null) =>
  new KvError(
    'NoSpace',
    `the disk of ${storeLabel(store, node)} is nearly full, and a quorum needs it: writes are rejected, reads continue`,
    { hint: `delete keys, or free disk space on the nodes that \`base-kv status\` names (${SPACE_LIMIT})` },
  )

export const noData = (range: RangeId) =>
  new KvError('TryLater', `range ${shortRangeId(range)} has no data here yet`, { hint: 'try another node' })

export const isClosed = (why: string) => new KvError('TryLater', why, { hint: 'try another node' })

export const readAborted = () =>
  new KvError('TryLater', 'leadership was lost during the read', { hint: 'retry the request' })

export const changedMeanwhile = () =>
  new KvError('BadVersion', 'the range was split or merged while it was read', { hint: 'retry the request' })

export const changeInProgress = () =>
  new KvError('TryLater', 'another change to this range is in progress', { hint: 'wait for it to finish' })

export const otherVersion = (range: RangeId, ver: RangeVersion) =>
  new KvError('BadVersion', `range ${shortRangeId(range)} is now at version ${formatVersion(ver)}`, {
    hint: 'check `base-kv range list` before retrying',
  })

export const notNormal = (range: RangeId, state: RangeState) =>
  new KvError('TryLater', `range ${shortRangeId(range)} is ${state}`, { hint: 'wait for the current change to finish' })

export const replicasDiffer = (range: RangeId) =>
  new KvError('TryLater', `replicas of range ${shortRangeId(range)} have diverged, so it cannot split or merge`, {
    hint: "see `base-kv range list` and the leader's log; retry after a consistency check passes",
  })

export const frozen = (range: RangeId) =>
  new KvError('TryLater', `range ${shortRangeId(range)} is being merged into its left neighbour`, {
    hint: 'retry shortly',
  })

export const replaying = (range: RangeId) =>
  new KvError('TryLater', `the new leader of range ${shortRangeId(range)} is still applying its log`, {
    hint: 'retry shortly',
  })

export const mergeCancelled = (range: RangeId) =>
  new KvError(
    'TryLater',
    `the merge of range ${shortRangeId(range)} was cancelled: not all replicas of the right range could be frozen`,
    {
      hint: 'all replicas of both ranges must be up; see `base-kv range list`',
    },
  )

export const mergeDecided = (range: RangeId) =>
  new KvError('TryLater', `that merge of range ${shortRangeId(range)} is already committed or cancelled`, {
    hint: 'see `base-kv range list`',
  })

export const notAligned = (range: RangeId) =>
  new KvError('BadRequest', `the service on range ${shortRangeId(range)} cannot be split at that key`, {
    hint: 'choose another key',
  })

export const notLeader = ({ id: range, leader, host }: Replica) =>
  new KvError(
    'TryLater',
    leader
      ? `the leader of range ${shortRangeId(range)} is ${storeLabel(leader, host.nodeOf(leader))}`
      : `range ${shortRangeId(range)} has no leader`,
    {
      hint: 'retry shortly; `base-kv range list` shows the leaders',
    },
  )

/** @returns null when the transfer began */
export function transferRefusal(result: TransferResult, replica: Replica, store: StoreId): KvError | null {
  if (result.ok) return null
  const target = storeLabel(store, replica.host.nodeOf(store))
  switch (result.reason) {
    case 'notLeader':
      return notLeader(replica)
    case 'notVoter':
      return new KvError('BadRequest', `${target} is not a voter of range ${shortRangeId(replica.id)}`, {
        hint: 'see `base-kv range list` for the voters',
      })
    case 'self':
      return new KvError('BadRequest', `${target} is already the leader`, { hint: 'nothing needs to be done' })
    case 'notAlive':
      return new KvError('TryLater', `${target} is unreachable`, {
        hint: 'start the node first; see `base-kv status`',
      })
    case 'notCaughtUp':
      return new KvError(
        'TryLater',
        `${target} has not caught up yet, or has a slow disk, or too few other voters are ready`,
        {
          hint: 'retry shortly, or see `base-kv status`',
        },
      )
    case 'joint':
      return new KvError('TryLater', 'a replica change is in progress', { hint: 'wait for it to finish' })
    case 'transferring':
      return new KvError('TryLater', 'another transfer is in progress', { hint: 'wait for it to finish' })
  }
}
