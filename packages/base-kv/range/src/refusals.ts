/** Why a replica does not do what it is asked: each certainly applied nothing. */
import { KvError, type RangeId, type StoreId } from '@base-kv/base/internal'
import { formatVersion, type RangeState, type RangeVersion } from '@base-kv/landscape/internal'
import type { TransferResult } from '@base-kv/raft/internal'

export const notConfirmed = () =>
  new KvError('TryLater', 'the first range is not confirmed by a majority yet', {
    hint: 'start the other nodes of the cluster',
  })

export const readsFull = () => new KvError('TryLater', 'too many pending reads', { hint: 'retry with backoff' })

const holder = (store: StoreId, node: string | null | undefined): string => (node ? `node ${node}` : `store ${store}`)

const SPACE_LIMIT = 'writes need storage.diskFreeBytesMin and 5% of the disk to be free'

export const noSpace = (store: StoreId, node?: string | null) =>
  new KvError('NoSpace', `the disk of ${holder(store, node)} is nearly full: writes are rejected, reads continue`, {
    hint: `delete keys or free disk space on the node (${SPACE_LIMIT}); deleting the ballast file in its data directory frees some immediately`,
  })

export const noSpaceAt = (store: StoreId, node?: string | null) =>
  new KvError(
    'NoSpace',
    `the disk of ${holder(store, node)} is nearly full, and a quorum needs it: writes are rejected, reads continue`,
    { hint: `delete keys, or free disk space on the nodes that \`base-kv status\` names (${SPACE_LIMIT})` },
  )

export const noData = (range: RangeId) =>
  new KvError('TryLater', `range ${range} has no data here yet`, { hint: 'try another node' })

export const isClosed = (why: string) => new KvError('TryLater', why, { hint: 'try another node' })

export const readAborted = () =>
  new KvError('TryLater', 'leadership was lost during the read', { hint: 'retry the request' })

export const changedMeanwhile = () =>
  new KvError('BadVersion', 'the range was split or merged while it was read', { hint: 'retry the request' })

export const changeInProgress = () =>
  new KvError('TryLater', 'another change to this range is in progress', { hint: 'wait for it to finish' })

export const otherVersion = (range: RangeId, ver: RangeVersion) =>
  new KvError('BadVersion', `range ${range} is now at version ${formatVersion(ver)}`, {
    hint: 'check `base-kv range list` before retrying',
  })

export const notNormal = (range: RangeId, state: RangeState) =>
  new KvError('TryLater', `range ${range} is ${state}`, { hint: 'wait for the current change to finish' })

export const replicasDiffer = (range: RangeId) =>
  new KvError('TryLater', `replicas of range ${range} have diverged, so it cannot split or merge`, {
    hint: "see `base-kv range list` and the leader's log; retry after a consistency check passes",
  })

export const frozen = (range: RangeId) =>
  new KvError('TryLater', `range ${range} is being merged into its left neighbour`, { hint: 'retry shortly' })

export const replaying = (range: RangeId) =>
  new KvError('TryLater', `the new leader of range ${range} is still applying its log`, { hint: 'retry shortly' })

export const mergeCancelled = (range: RangeId) =>
  new KvError(
    'TryLater',
    `the merge of range ${range} was cancelled: not all replicas of the right range could be frozen`,
    {
      hint: 'all replicas of both ranges must be up; see `base-kv range list`',
    },
  )

export const mergeDecided = (range: RangeId) =>
  new KvError('TryLater', `that merge of range ${range} is already committed or cancelled`, {
    hint: 'see `base-kv range list`',
  })

export const notAligned = (range: RangeId) =>
  new KvError('BadRequest', `the service on range ${range} cannot be split at that key`, { hint: 'choose another key' })

export const notLeader = (range: RangeId, leader: StoreId | null) =>
  new KvError('TryLater', leader ? `the leader of range ${range} is store ${leader}` : `range ${range} has no leader`, {
    hint: 'retry shortly; `base-kv range list` shows the leaders',
  })

/** @returns null when the transfer began */
export function transferRefusal(
  result: TransferResult,
  { range, leader, target }: { readonly range: RangeId; readonly leader: StoreId | null; readonly target: StoreId },
): KvError | null {
  if (result.ok) return null
  switch (result.reason) {
    case 'notLeader':
      return notLeader(range, leader)
    case 'notVoter':
      return new KvError('BadRequest', `store ${target} is not a voter of range ${range}`, {
        hint: 'see `base-kv range list` for the voters',
      })
    case 'self':
      return new KvError('BadRequest', `store ${target} is already the leader`, { hint: 'nothing needs to be done' })
    case 'notAlive':
      return new KvError('TryLater', `store ${target} is unreachable`, {
        hint: 'start its node first; see `base-kv status`',
      })
    case 'notCaughtUp':
      return new KvError('TryLater', `store ${target} has not caught up yet, or has a slow disk`, {
        hint: 'retry shortly, or see `base-kv status`',
      })
    case 'joint':
      return new KvError('TryLater', 'a replica change is in progress', { hint: 'wait for it to finish' })
    case 'transferring':
      return new KvError('TryLater', 'another transfer is in progress', { hint: 'wait for it to finish' })
  }
}
