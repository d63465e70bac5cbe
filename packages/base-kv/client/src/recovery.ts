/**
 * Whether a range that lost its majority may go on with one replica, and who must never return then: a lost node that
 * comes back without having been told of the recovery may serve old keys to whoever reaches it alone. For whatever asks an
 * operator; `KvClient.recover` then does it.
 */
import { KvError } from '@base-kv/base'
import { clusterView, type RangeView, type ReplicaView, shortStore, type StoreRef } from './cluster-view.ts'
import { findStore } from './management.ts'
import type { KvClient } from './open-client.ts'

export interface Recovery {
  readonly range: RangeView
  /** Store id of the replica to go on with. */
  readonly survivor: string
  /** Members of whose replica nothing is heard. */
  readonly lost: readonly StoreRef[]
}

/** @param store the survivor's id, a unique prefix of it, or its node's name @throws KvError why it must not be done */
export async function prepareRecovery(client: KvClient, rangeId: string, store: string): Promise<Recovery> {
  const picture = await client.describe({ rangeIds: [rangeId] })
  const range = clusterView(picture).ranges.find(({ id }) => id === rangeId)
  if (!range) throw new KvError('NotFound', `no range ${rangeId}`, { hint: 'see `base-kv range list`' })
  const survivor = findStore(picture, store)
  const why = recoveryRefusal(range, survivor)
  if (why) throw why
  return { range, survivor, lost: lostMembers(range) }
}

/** @param given names or ids, as an operator gave them @throws KvError unless they are exactly the lost ones */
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

/** Sorted by name. */
export const lostMembers = ({ voters, learners, replicas }: RangeView): StoreRef[] =>
  [...voters, ...learners]
    .filter(({ store }) => !replicas.some((one) => one.store === store))
    .sort((a, b) => (nodeOrStore(a) < nodeOrStore(b) ? -1 : 1))

/** A node's name is known as long as somebody met it. */
export const nodeOrStore = ({ node, store }: StoreRef): string => (node === '?' ? shortStore(store) : node)

/** Those that could go on alone, the most advanced first: the newer last term wins, then the longer log, as in an election. */
export const soundReplicas = ({ replicas }: RangeView): ReplicaView[] =>
  replicas
    .filter(({ damage, member, lastIndex }) => damage === '' && member !== 'none' && lastIndex > 0)
    .sort(byAdvance)

const byAdvance = (a: ReplicaView, b: ReplicaView): number => b.lastTerm - a.lastTerm || b.lastIndex - a.lastIndex

/** Why the range must not be recovered there; null when it may be. */
export function recoveryRefusal(range: RangeView, survivor: string): KvError | null {
  if (range.leader) {
    return new KvError('BadRequest', `range ${range.id} has a leader: there is nothing to recover`, {
      hint: 'change its members with `base-kv range replicas`',
    })
  }
  const replicas = soundReplicas(range)
  const voters = replicas.filter(({ member }) => member === 'voter').length
  if (2 * voters > range.voters.length) {
    return new KvError('BadRequest', `${voters} of ${range.voters.length} voters of range ${range.id} are reachable`, {
      hint: 'they form a quorum and will elect a leader',
    })
  }
  const chosen = replicas.find(({ store }) => store === survivor)
  if (!chosen) {
    const holders = replicas.map(({ node }) => node).join(', ') || 'none reachable'
    return new KvError('BadRequest', `that store has no intact replica of range ${range.id}`, {
      hint: `replicas: ${holders}`,
    })
  }
  const [best] = replicas
  if (best && byAdvance(chosen, best) > 0) {
    return new KvError('BadRequest', `${best.node} has a more recent replica of range ${range.id}`, {
      hint: `choose --store ${best.node} (entry ${best.lastIndex} of term ${best.lastTerm}), or stop it first`,
    })
  }
  return null
}
