/**
 * Safety checks to run before `SnapshotClient.recover`. The operator must confirm the lost stores, because one that returns
 * without learning of the recovery can serve stale data.
 */
import { KvError, shortRangeId } from '@base-kv/base'
import { findStore } from '@base-kv/landscape'
import { clusterView, type RangeView, type ReplicaView, shortStore, type StoreRef } from '../cluster-view.ts'
import type { RecoveryClient } from '../description.ts'

export interface Recovery {
  readonly range: RangeView
  /** Store ID of the surviving replica. */
  readonly survivor: string
  /** Unreachable members. */
  readonly lost: readonly StoreRef[]
}

/**
 * Plans a recovery.
 * @param store the survivor's node name, store ID or unique ID prefix
 * @throws KvError if recovery is unsafe or unnecessary
 */
export async function prepareRecovery(
  client: Pick<RecoveryClient, 'describe'>,
  rangeId: string,
  store: string,
): Promise<Recovery> {
  const description = await client.describe({ rangeIds: [rangeId] })
  const range = clusterView(description).ranges.find(({ id }) => id === rangeId)
  if (!range) throw new KvError('NotFound', `no range ${rangeId}`, { hint: 'see `base-kv range list`' })
  const survivor = findStore(description, store)
  const why = recoveryRefusal(range, survivor)
  if (why) throw why
  return { range, survivor, lost: lostMembers(range) }
}

/** @throws KvError unless the names or IDs in `given` are exactly the lost stores */
export function confirmLost(lost: readonly StoreRef[], given: readonly string[]): void {
  const matches = (ref: StoreRef, name: string) =>
    name === ref.node || name === ref.store || (name.length >= 8 && ref.store.startsWith(name))
  const isEach = lost.every((ref) => given.some((name) => matches(ref, name)))
  const isOnly = given.every((name) => lost.some((ref) => matches(ref, name)))
  if (isEach && isOnly) return
  throw new KvError('BadRequest', 'the listed stores do not match the unreachable members', {
    hint:
      lost.length > 0
        ? `list exactly ${lost.map(nodeOrStore).join(',')}`
        : 'all other members are reachable: list none',
  })
}

/** The range's unreachable members, sorted by name. */
export const lostMembers = ({ voters, learners, replicas }: RangeView): StoreRef[] =>
  [...voters, ...learners]
    .filter(({ store }) => !replicas.some((one) => one.store === store))
    .sort((a, b) => (nodeOrStore(a) < nodeOrStore(b) ? -1 : 1))

/** The node name if known, otherwise the abbreviated store ID. */
export const nodeOrStore = ({ node, store }: StoreRef): string =>
  node === '?' || node === '' ? shortStore(store) : node

/** Intact replicas, most up to date first: by last term, then by log length, as in an election. */
export const soundReplicas = ({ replicas }: RangeView): ReplicaView[] =>
  replicas
    .filter(({ damage, member, lastIndex }) => damage === '' && member !== 'none' && lastIndex > 0)
    .sort(byAdvance)

const byAdvance = (a: ReplicaView, b: ReplicaView): number => b.lastTerm - a.lastTerm || b.lastIndex - a.lastIndex

/** Returns why the range cannot be recovered from `survivor`, or null if it can. */
export function recoveryRefusal(range: RangeView, survivor: string): KvError | null {
  if (range.leader) {
    return new KvError('BadRequest', `range ${shortRangeId(range.id)} has a leader: there is nothing to recover`, {
      hint: 'change its members with `base-kv range replicas --range ID --voters LIST`',
    })
  }
  const replicas = soundReplicas(range)
  const voters = replicas.filter(({ member }) => member === 'voter').length
  if (2 * voters > range.voters.length) {
    return new KvError(
      'BadRequest',
      `${voters} of ${range.voters.length} voters of range ${shortRangeId(range.id)} are reachable`,
      {
        hint: 'they form a quorum and will elect a leader',
      },
    )
  }
  const chosen = replicas.find(({ store }) => store === survivor)
  if (!chosen) {
    const holders = replicas.map(({ node }) => node).join(', ') || 'none reachable'
    return new KvError('BadRequest', `that node has no intact replica of range ${shortRangeId(range.id)}`, {
      hint: `replicas: ${holders}`,
    })
  }
  const [best] = replicas
  if (best && byAdvance(chosen, best) > 0) {
    return new KvError('BadRequest', `${best.node} has a more recent replica of range ${shortRangeId(range.id)}`, {
      hint: `choose --node ${best.node} (entry ${best.lastIndex} of term ${best.lastTerm}), or stop it first`,
    })
  }
  return null
}
