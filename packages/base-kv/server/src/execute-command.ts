/** Executes management commands from operators and balancers on a range that this store leads. */
import { KvError, shortRangeId, type StoreId } from '@base-kv/base'
import { type Command, formatVersion, type RangeVersion, sameVersion, storeLabel } from '@base-kv/landscape'
import type { Range, ReplicaTarget } from '@base-kv/range'
import type { Store } from '@base-kv/store'
import { rangeToWire } from './descriptor-wire.ts'
import { type MergeCall, mergeRanges } from './merge-ranges.ts'
import type { NodePeers } from './node-peers.ts'

/** Ready cycles that a former leader waits to learn its successor. */
const NEW_LEADER_CYCLES_MAX = 200

/**
 * Executes a balancer command and resolves when it completes.
 * @throws KvError
 */
export async function executeCommand(
  command: Command,
  at: { readonly store: Store; readonly peers: NodePeers },
): Promise<void> {
  const range = at.store.range(command.range)
  // The command was decided on an outdated view, like one for an earlier version.
  if (!range?.isLeader || (command.kind === 'transferLeader' && range.admin.transferring))
    throw new KvError(
      'BadVersion',
      `node ${at.store.options.node} is giving up or has lost the leadership of range ${shortRangeId(command.range)}`,
    )
  refuseOtherVersion(range, command.ver)
  switch (command.kind) {
    case 'transferLeader':
      return transferLeader(range, command.target)
    case 'changeReplicas':
      return changeReplicas(range, command, at.peers)
    case 'split':
      await range.admin.split(command.key, command.ver)
      return
    case 'merge':
      return merge(range, { right: command.right.range, ver: command.ver, timeoutMs: Infinity }, at)
  }
}

/** @throws KvError BadVersion */
export function refuseOtherVersion(range: Range, expected: RangeVersion): void {
  const { ver } = range.describe()
  if (sameVersion(ver, expected)) return
  throw new KvError('BadVersion', `range ${shortRangeId(range.id)} is now at version ${formatVersion(ver)}`)
}

/**
 * Resolves when `target` leads.
 * @throws KvError
 */
export async function transferLeader(range: Range, target: StoreId): Promise<void> {
  range.admin.transferLeader(target)
  // Raft aborts a transfer after one election timeout, so this loop ends.
  while (range.admin.transferring) await range.admin.nextCycle()
  for (let cycle = 0; cycle < NEW_LEADER_CYCLES_MAX && !range.isLeader && range.leader === null; cycle++) {
    await range.admin.nextCycle()
  }
  if (range.leader === target) return
  throw new KvError('TryLater', 'the leadership transfer did not complete', {
    hint: 'see `base-kv range list`, then retry',
  })
}

/**
 * Resolves when the range has the target members.
 * @throws KvError
 */
export async function changeReplicas(
  range: Range,
  { voters, learners }: ReplicaTarget,
  peers: NodePeers,
): Promise<void> {
  const known = new Set([...range.members, range.self, ...peers.known()].map(({ store }) => store))
  const unknown = [...voters, ...learners].find((one) => !known.has(one))
  if (unknown) {
    throw new KvError('NotFound', `unknown store ${unknown}`, {
      hint: '`base-kv landscape` shows the stores',
    })
  }
  await range.admin.changeReplicas({ voters, learners })
}

/**
 * Refuses an operator's change that depends on an unreachable store. A new voter would hold up other changes until it
 * times out, and a joint configuration without a quorum stops the range.
 * @throws KvError TryLater
 */
export function refuseUnreachableVoters(
  range: Range,
  voters: readonly StoreId[],
  peers: NodePeers,
  service: string,
): void {
  const known = new Set([...range.members, ...peers.known()].map(({ store }) => store))
  const reachable = new Set([range.self.store, ...peers.reachable(service)])
  const unreachable = voters.filter((store) => known.has(store) && !reachable.has(store))
  const current = range.describe().config.voters
  const hint = 'start the node first, or choose other voters; see `base-kv status`'
  const label = (store: StoreId): string => storeLabel(store, peers.nodeOf(store))
  const added = unreachable.find((store) => !current.includes(store))
  if (added) throw new KvError('TryLater', `${label(added)} is unreachable`, { hint })
  const [first] = unreachable
  if (first && 2 * unreachable.length >= voters.length)
    throw new KvError('TryLater', `${label(first)} is unreachable, and these voters have no quorum without it`, {
      hint,
    })
}

/**
 * Performs the next step of a merge; see merge-ranges.ts.
 * @throws KvError
 */
export function merge(
  left: Range,
  call: MergeCall,
  { store, peers }: { store: Store; peers: NodePeers },
): Promise<void> {
  return mergeRanges(
    {
      store,
      reachable: () => peers.reachable(store.options.name),
      channelOf: (other) => peers.channelOf(other),
      nodeOf: (other) => peers.nodeOf(other),
      wire: (one) => rangeToWire(one.describe()),
    },
    left,
    call,
  )
}
