/** Quorums when some stores cannot reach each other. Raft needs a link in both directions between the leader and each voter. */
import type { v1 } from '@base-kv/protocol'

/** By store, the reachable stores with which it cannot exchange messages. Symmetric; empty in a healthy cluster. */
export type BrokenLinks = ReadonlyMap<string, ReadonlySet<string>>

/** Beyond this many failure domains, trying every combination would be too slow. */
const DOMAINS_MAX = 10

export function brokenLinksOf(stores: readonly v1.StoreDescriptor.$Properties[]): BrokenLinks {
  const reachable = new Set(stores.map(({ id }) => id))
  const broken = new Map<string, Set<string>>()
  const add = (from: string, to: string): void => void broken.getOrInsertComputed(from, () => new Set()).add(to)
  for (const { id, disconnected } of stores) {
    for (const peer of disconnected ?? []) {
      if (!id || !reachable.has(peer)) continue
      add(id, peer)
      add(peer, id)
    }
  }
  return broken
}

export const areLinked = (links: BrokenLinks | undefined, a: string, b: string): boolean => !links?.get(a)?.has(b)

/** Whether one of the working voters could lead, by reaching a majority of each set. */
export const hasQuorum = (
  voterSets: readonly (readonly string[])[],
  working: readonly string[],
  links: BrokenLinks | undefined,
): boolean =>
  working.some((leader) =>
    voterSets.every(
      (voters) =>
        2 * voters.filter((store) => working.includes(store) && areLinked(links, leader, store)).length > voters.length,
    ),
  )

/**
 * How many failure domains can be lost, whichever they are; -1 without a quorum.
 * @param domains the working voters, grouped by node or machine
 */
export function spareDomains(
  voterSets: readonly (readonly string[])[],
  domains: readonly (readonly string[])[],
  links: BrokenLinks | undefined,
): number {
  if (!hasQuorum(voterSets, domains.flat(), links)) return -1
  if (domains.length > DOMAINS_MAX) return 0
  let fewest = domains.length
  for (let kept = 0; kept < 2 ** domains.length; kept++) {
    const remaining = domains.filter((_, at) => kept & (1 << at))
    const lost = domains.length - remaining.length
    if (lost < fewest && !hasQuorum(voterSets, remaining.flat(), links)) fewest = lost
  }
  return fewest - 1
}
