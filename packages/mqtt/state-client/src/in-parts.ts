/**
 * Divides a multi-item request by range. Each range processes its own items and reports the rest, which are rerouted.
 * Stale boundaries therefore add round trips, but each item is processed once.
 */
import { type Boundary, contains } from '@base-kv/base'
import { stateLimits } from '@base-kv/topics'

export interface PartsOptions<Item, Result> {
  keyOf(item: Item): Uint8Array
  /** The cached boundary of the key's range, or null if unknown. */
  boundaryOf(key: Uint8Array): Boundary | null
  /** @returns a result for each item, in their order */
  send(key: Uint8Array, items: Item[]): Promise<readonly Result[]>
  isElsewhere(result: Result): boolean
  /** Bytes that the range writes for an item, if more than the item's own size. */
  bytesOf?(item: Item): number
}

const { itemsMax, insertBytesMax } = stateLimits

/** An item with its index in the request. */
interface Placed<Item> {
  readonly item: Item
  readonly at: number
}

/** Returns results in item order. Items with the same key are applied in that order. */
export async function inParts<Item, Result>(
  items: readonly Item[],
  options: PartsOptions<Item, Result>,
): Promise<Result[]> {
  const results = new Array<Result>(items.length)
  const sendAll = async (all: readonly Placed<Item>[]): Promise<void> => {
    for (let left = all; left[0] !== undefined;) {
      const part = left.slice(0, countOfPart(left, options))
      const answers = await options.send(
        options.keyOf(left[0].item),
        part.map(({ item }) => item),
      )
      const elsewhere = part.filter(({ at }, i) => {
        const answer = answers[i] as Result
        if (options.isElsewhere(answer)) return true
        results[at] = answer
        return false
      })
      left = [...elsewhere, ...left.slice(part.length)]
    }
  }
  const placed = items.map((item, at) => ({ item, at }))
  await Promise.all(byRange(placed, options).map(sendAll))
  return results
}

/** The number of items that fit in one command. At least one, so that the service rejects an oversized item. */
function countOfPart<Item, Result>(items: readonly Placed<Item>[], options: PartsOptions<Item, Result>): number {
  let count = 0
  let bytes = 0
  for (const { item } of items.slice(0, itemsMax)) {
    bytes += options.bytesOf?.(item) ?? 0
    if (count > 0 && bytes > insertBytesMax) break
    count++
  }
  return count
}

function byRange<Item, Result>(
  items: readonly Placed<Item>[],
  { keyOf, boundaryOf }: PartsOptions<Item, Result>,
): readonly (readonly Placed<Item>[])[] {
  const [first] = items
  const boundary = first ? boundaryOf(keyOf(first.item)) : null
  if (boundary === null || (boundary.start === null && boundary.end === null)) return [items]
  const groups = new Map<Boundary | null, Placed<Item>[]>([[boundary, []]])
  for (const one of items) {
    const key = keyOf(one.item)
    const known = [...groups.keys()].find((each) => each !== null && contains(each, key)) ?? boundaryOf(key)
    const group = groups.get(known)
    if (group) group.push(one)
    else groups.set(known, [one])
  }
  return [...groups.values()].filter((group) => group.length > 0)
}
