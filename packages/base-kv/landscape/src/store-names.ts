/** People refer to a store by the name of its node. This file translates in both directions. */
import { KvError } from '@base-kv/base'

type Text = string | null | undefined

/** The nodes' answers to `Describe`. */
interface Answers {
  readonly nodes: readonly {
    readonly store?: { readonly id?: Text; readonly node?: Text }
    readonly peers?: readonly { readonly storeId?: Text; readonly node?: Text }[]
  }[]
}

/** Node names by store ID. A node's own answer takes precedence over its peers' reports. */
export function storeNames({ nodes }: Answers): Map<string, string> {
  const names = new Map<string, string>()
  for (const { storeId, node } of nodes.flatMap(({ peers }) => peers ?? [])) if (storeId) names.set(storeId, node ?? '')
  for (const { store } of nodes) if (store?.id) names.set(store.id, store.node ?? '')
  return names
}

/** The first characters of a store ID, as tables show it. */
export const shortStore = (store: string): string => store.slice(0, 8)

/** How a message refers to a store: "node n1", or "store 710dc192" if the name of its node is unknown. */
export const storeLabel = (store: string, node: Text): string => (node ? `node ${node}` : `store ${shortStore(store)}`)

/** Lists stores for a hint, as "n1 (710dc192), n2 (0b9e41c7)". */
export const listStores = (stores: Iterable<readonly [id: string, node: string]>): string =>
  Array.from(stores, ([id, node]) => (node ? `${node} (${shortStore(id)})` : shortStore(id)))
    .sort()
    .join(', ')

/**
 * Resolves a node name or store ID prefix.
 * @throws KvError NotFound, or BadRequest if it is ambiguous
 */
export function findStore({ nodes }: Answers, target: string): string {
  const known = storeNames({ nodes })
  const found = matchStore(known, target)
  if (found !== undefined) return found
  throw new KvError('NotFound', `no store "${target}"`, {
    hint: `choose a node of this service: ${listStores(known)}`,
  })
}

/**
 * Finds a store by its ID, by the name of its node, or else by a prefix of its ID.
 * @param known node names by store ID
 * @throws KvError BadRequest if several stores match
 */
export function matchStore(
  known: ReadonlyMap<string, string>,
  target: string,
  prefixLengthMin = 1,
): string | undefined {
  if (target === '') return undefined
  const exact = [...known].filter(([id, node]) => id === target || node === target)
  const isPrefix = exact.length === 0 && target.length >= prefixLengthMin
  const found = isPrefix ? [...known].filter(([id]) => id.startsWith(target)) : exact
  if (found.length <= 1) return found[0]?.[0]
  throw new KvError('BadRequest', `"${target}" matches ${found.length} stores`, {
    hint: `use one of the store IDs: ${found.map(([id, node]) => (node ? `${id} (${node})` : id)).join(', ')}`,
  })
}
