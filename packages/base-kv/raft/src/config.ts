/**
 * Membership configurations. A configuration takes effect when its entry is appended, not when it commits. A change of
 * voters goes through joint consensus, which needs a majority of both halves (the old and the new voters).
 */
import type { ReplicaId, StoreId } from '@base-kv/base'
import { newReplicaId } from './generation.ts'
import type { Config, Member } from './types.ts'

/** Maximum length of each list in a configuration. */
export const configMembersMax = 64

export const emptyConfig: Config = { voters: [], learners: [], nextVoters: [], nextLearners: [] }

/** A group's first configuration, by convention that of a snapshot at index 1, term 1. */
export function initialConfig(stores: readonly StoreId[]): Config {
  return { ...emptyConfig, voters: sorted(stores.map((store) => ({ store, replica: 1 as ReplicaId }))) }
}

export const isJoint = (config: Config): boolean => config.nextVoters.length > 0

export const sameMember = (a: Member, b: Member): boolean => a.store === b.store && a.replica === b.replica

/** Voters and learners of both halves, deduplicated and sorted by store. */
export function configMembers(config: Config): Member[] {
  const byStore = new Map<StoreId, Member>()
  for (const list of [config.voters, config.learners, config.nextVoters, config.nextLearners]) {
    for (const member of list) byStore.set(member.store, member)
  }
  return sorted([...byStore.values()])
}

/** Voters of both halves, deduplicated and sorted by store. */
export function configVoters(config: Config): Member[] {
  return configMembers({ ...emptyConfig, voters: config.voters, nextVoters: config.nextVoters })
}

export const hasMember = (list: readonly Member[], member: Member): boolean =>
  list.some((other) => sameMember(other, member))

export const isVoter = (config: Config, member: Member): boolean =>
  hasMember(config.voters, member) || hasMember(config.nextVoters, member)

/** The store's member in any half or role. */
export function memberOf(config: Config, store: StoreId): Member | undefined {
  for (const list of [config.voters, config.nextVoters, config.learners, config.nextLearners]) {
    for (const member of list) if (member.store === store) return member
  }
  return undefined
}

/** The configuration to append to reach `target`: joint if the voters change. Undefined if `target` is invalid. */
export function changeTo(
  current: Config,
  target: { readonly voters: readonly StoreId[]; readonly learners: readonly StoreId[] },
  entryIndex: number,
): Config | undefined {
  const replica = newReplicaId(current, entryIndex)
  const keep = (store: StoreId): Member => memberOf(current, store) ?? { store, replica }
  const voters = sorted(target.voters.map(keep))
  const learners = sorted(target.learners.map(keep))
  const sameVoters =
    voters.length === current.voters.length && voters.every((member) => hasMember(current.voters, member))
  const next = sameVoters
    ? { ...emptyConfig, voters, learners }
    : { voters: current.voters, learners: current.learners, nextVoters: voters, nextLearners: learners }
  return wellFormed(next) && voters.length > 0 ? next : undefined
}

export function leaveJoint(config: Config): Config {
  return { ...emptyConfig, voters: config.nextVoters, learners: config.nextLearners }
}

/** Checks the invariants of `Config`. The empty configuration of an uninitialised replica also passes. */
export function wellFormed(config: Config): boolean {
  const { voters, learners, nextVoters, nextLearners } = config
  const lists = [voters, learners, nextVoters, nextLearners]
  if (voters.length === 0) return lists.every((list) => list.length === 0)
  if (nextVoters.length === 0 && nextLearners.length > 0) return false
  if (!lists.every((list) => list.length <= configMembersMax && isStrictlySorted(list))) return false
  if (overlap(voters, learners) || overlap(nextVoters, nextLearners)) return false
  const replicas = new Map<StoreId, ReplicaId>()
  for (const { store, replica } of lists.flat()) {
    if ((replicas.get(store) ?? replica) !== replica) return false
    replicas.set(store, replica)
  }
  return true
}

const overlap = (a: readonly Member[], b: readonly Member[]): boolean =>
  a.some((member) => b.some((other) => other.store === member.store))

const isStrictlySorted = (list: readonly Member[]): boolean =>
  list.every((member, i) => i === 0 || (list[i - 1] as Member).store < member.store)

const sorted = (members: readonly Member[]): Member[] =>
  members.toSorted((a, b) => (a.store < b.store ? -1 : a.store > b.store ? 1 : 0))
