/**
 * Bootstrap quorums. Any two must intersect, or two clusters could form, but the total number of nodes is unknown. A
 * quorum therefore meets two conditions:
 *
 * - It has more than half of the expected nodes. This suffices if no more than the expected number were started.
 * - For each of its members, it contains a majority of that member's seeds, counting the member itself. If all nodes
 *   have the same seeds, any two quorums then share one, however many nodes were started.
 */
import type { HostId } from '@base-kv/base'

export interface Participant {
  readonly host: HostId
  /** The host at each configured seed, or null if it does not respond. */
  readonly seeds: readonly (HostId | null)[]
}

export function isQuorum(participants: readonly Participant[], expect: number): boolean {
  const group = new Map(participants.map((participant) => [participant.host, participant]))
  // Dropping a node that lacks its seed majority can cost others theirs, so repeat until nothing changes.
  for (let before = Number.POSITIVE_INFINITY; group.size < before;) {
    before = group.size
    for (const participant of group.values()) if (!hasSeedMajority(participant, group)) group.delete(participant.host)
  }
  return 2 * group.size > expect
}

function hasSeedMajority({ host, seeds }: Participant, group: ReadonlyMap<HostId, Participant>): boolean {
  const answering = new Set([host, ...seeds.filter((seed) => seed !== null)])
  const silent = seeds.filter((seed) => seed === null).length
  const found = [...answering].filter((one) => group.has(one)).length
  return 2 * found > answering.size + silent
}
