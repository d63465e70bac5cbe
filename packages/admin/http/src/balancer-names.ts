/**
 * Translates between the IDs that balancers use and the names that people use. Balancers cannot do it: they do not know the
 * names of nodes that are down, and some reasons come from plugins or failed commands.
 */
import { findRangeId, KvError, type RangeId, rangeNamer } from '@base-kv/base'
import { emptyLandscape, type Landscape, storeLabel } from '@base-kv/landscape'
import type { AdminNode } from './admin-node.ts'
import { mapOf, number } from './schema.ts'

const ID = /(store )?([\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12})|(?<![\w/-])\d+_\d+(?![\w/-])/g

export const figuresField = {
  figures: mapOf(
    number('A load is weighed by cost: a get of a small value counts as 1'),
    'Further inputs of the decision',
  ),
}

export interface Reasoned {
  readonly reason: string
  readonly figures?: Readonly<Record<string, number>> | undefined
}

const rangeIdsOf = ({ stores }: Landscape): RangeId[] => stores.flatMap(({ ranges }) => ranges.map(({ id }) => id))

const epochOf = (range: string): string => range.slice(0, range.indexOf('_'))

export const unknownRange = (name: string): KvError =>
  new KvError('NotFound', `Range not found: ${name}`, { hint: '`base-kv range list` shows the IDs' })

/**
 * Resolves a full or short ID.
 * @throws KvError NotFound, or BadRequest if it is ambiguous
 */
export function rangeNamed(landscape: Landscape, name: string): RangeId {
  const id = findRangeId(name, rangeIdsOf(landscape))
  if (id === undefined) throw unknownRange(name)
  return id
}

/** The names of one service, for one response. */
export class BalancerNames {
  readonly #node: AdminNode
  readonly #rangeName: (id: string) => string
  readonly #epochs: ReadonlySet<string>
  readonly #live: ReadonlyMap<string, string>
  #known: ReadonlyMap<string, string> | undefined

  /** @param simulated the nodes of a what-if result */
  constructor(node: AdminNode, service: string, simulated: readonly { store: string; node: string }[] = []) {
    const landscape = node.landscapes().get(service) ?? emptyLandscape
    const ranges = rangeIdsOf(landscape)
    this.#node = node
    this.#rangeName = rangeNamer(ranges)
    this.#epochs = new Set(ranges.map(epochOf))
    this.#live = new Map([
      ...landscape.stores.map((one) => [one.id, one.node] as const),
      ...simulated.map((one) => [one.store, one.node] as const),
    ])
  }

  /** Also knows the nodes that were removed since this one started. */
  nodeOf(store: string): string | undefined {
    return this.#live.get(store) ?? this.#node.balancerControl().nodeOf?.(store) ?? this.#memberName(store)
  }

  /** Replaces store and range IDs. A name that only looks like one, such as that of a machine or zone, stays as it is. */
  text(text: string): string {
    return text.replaceAll(ID, (match, prefix?: string, store?: string) => {
      if (store === undefined) return this.#epochs.has(epochOf(match)) ? this.#rangeName(match) : match
      const name = this.nodeOf(store)
      // A node that came back with an empty disk is running, although this store is down.
      if (name && !this.#live.has(store) && [...this.#live.values()].includes(name))
        return `the former store of ${name}`
      return prefix ? storeLabel(store, name) : name || match
    })
  }

  /** A plugin may return anything as its figures, so only numbers are kept. */
  explained<One extends Reasoned>({ figures, ...one }: One) {
    const numbers = Object.entries(figures ?? {}).filter(([, value]) => Number.isFinite(value))
    return {
      ...one,
      reason: this.text(one.reason),
      ...(numbers.length > 0 && { figures: Object.fromEntries(numbers) }),
    }
  }

  /** Covers nodes that went down before this one started. */
  #memberName(store: string): string | undefined {
    this.#known ??= new Map(this.#node.health().nodes.flatMap(({ name, stores }) => stores.map(({ id }) => [id, name])))
    return this.#known.get(store)
  }
}
