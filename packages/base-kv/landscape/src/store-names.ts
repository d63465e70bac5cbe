/** Finds stores by the names of their nodes, in the nodes' answers to `Describe`. */
import { KvError } from '@base-kv/base/internal'

type Text = string | null | undefined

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

/** Resolves a node name or store ID prefix. @throws KvError NotFound, or BadRequest if it is ambiguous */
export function findStore({ nodes }: Answers, target: string): string {
  const known = storeNames({ nodes })
  const matches = [...known].filter(([id, node]) => id === target || node === target)
  const found = matches.length > 0 ? matches : [...known].filter(([id]) => target !== '' && id.startsWith(target))
  const [first] = found
  if (first !== undefined && found.length === 1) return first[0]
  const names = Array.from(known, ([id, node]) => `${node} ${id}`)
    .sort()
    .join(', ')
  if (first === undefined) throw new KvError('NotFound', `no store "${target}"`, { hint: `stores: ${names}` })
  throw new KvError('BadRequest', `"${target}" matches ${found.length} stores`, { hint: `stores: ${names}` })
}
