/** The nodes that an action on some named nodes affects too. Pure. */
import type { ClusterMember, ClusterObservation } from '@base-kv/health'
import { derivationOf, derivedAddress } from '../config/node-names.ts'

/**
 * The further nodes of each `node start --processes`, by the name of its first node. A shared machine does not show this,
 * because the pods of one machine stop separately. Names and ports do.
 */
export function supervisedNodes(members: readonly ClusterMember[]): Map<string, string[]> {
  const further = new Map<string, string[]>()
  for (const { node, address, machine } of members) {
    const derived = derivationOf(node)
    if (!derived || !machine) continue
    const isFirst = (one: ClusterMember): boolean =>
      one.node === derived.first && one.machine === machine && derivedAddress(one.address, derived.number) === address
    const known = further.get(derived.first) ?? []
    if (!known.includes(node) && members.some(isFirst)) further.set(derived.first, [...known, node].sort())
  }
  return further
}

/** The other nodes that stop when the services of these nodes do. */
export const stoppedWith = (nodes: readonly string[], members: readonly ClusterMember[]): string[] =>
  [...supervisedNodes(members)]
    .map(([first, further]) => [first, ...further])
    .filter((group) => group.some((node) => nodes.includes(node)))
    .flatMap((group) => group.filter((node) => !nodes.includes(node)))

/** Describes each of the names that several reachable nodes have. */
export const ambiguousNames = ({ stores }: ClusterObservation, names: readonly string[]): string[] =>
  names.flatMap((name) => {
    const addresses = new Set(stores.flatMap(({ node, address }) => (node === name ? (address ?? []) : [])))
    return addresses.size > 1 ? `several nodes are named ${name}: ${[...addresses].sort().join(', ')}` : []
  })

export const RENAME_HINT = 'rename one of them; see docs/deploy.md#node-names'
