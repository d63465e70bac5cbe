/** Resolves a range given by ID or by key. */
import { compareEnds, compareStarts, findRangeId, isShortRangeId, KvError, shortRangeId } from '@base-kv/base'
import { parseBytes } from '../bytes-text.ts'
import type { SnapshotClient } from '../client-calls.ts'
import { routeAt, unserved } from '../routing/route-at.ts'

type DescribingClient = Pick<SnapshotClient, 'describe'>

export interface RangeSelector {
  /** A full or short range ID. */
  readonly range?: string | undefined
  /** A key in the range, in the format of `parseBytes`. */
  readonly key?: string | undefined
}

/**
 * Selects a range by ID or key. Both are optional if there is only one range.
 * @throws KvError
 */
export async function chosenRange(client: DescribingClient, { range, key }: RangeSelector): Promise<string> {
  if (range !== undefined && key !== undefined) {
    throw new KvError('BadRequest', 'both a range ID and a key were given', { hint: 'specify only one' })
  }
  if (range !== undefined) return fullRangeId(client, range)
  const bytes = key === undefined ? null : parseBytes(key)
  const { ranges } = await client.describe(bytes ? { keys: [bytes] } : {})
  if (bytes) return routeAt(ranges, bytes).rangeId
  const [only, ...others] = ranges
  if (only && others.length === 0) return only.rangeId
  throw new KvError('BadRequest', `there are ${ranges.length} ranges`, {
    hint: 'name one range; see `base-kv range list`',
  })
}

async function fullRangeId(client: DescribingClient, name: string): Promise<string> {
  if (!isShortRangeId(name)) return name
  const ids = (await client.describe()).ranges.map(({ rangeId }) => rangeId)
  const id = findRangeId(name, ids)
  if (id !== undefined) return id
  throw new KvError('NotFound', `no range ${name}`, { hint: '`base-kv range list` shows the ranges' })
}

/**
 * Selects the two ranges of a merge by their IDs, or by the key between them.
 * @returns undefined if there is no key and an ID is missing
 * @throws KvError, also if an ID contradicts the key
 */
export async function chosenPair(
  client: DescribingClient,
  { key, left, right }: { readonly key?: string; readonly left?: string; readonly right?: string },
): Promise<{ readonly leftId: string; readonly rightId: string } | undefined> {
  const [leftId, rightId] = await Promise.all([left, right].map(async (name) => name && fullRangeId(client, name)))
  if (key === undefined) return leftId === undefined || rightId === undefined ? undefined : { leftId, rightId }
  const pair = await rangesMeetingAt(client, key)
  if ((leftId ?? pair.leftId) === pair.leftId && (rightId ?? pair.rightId) === pair.rightId) return pair
  const found = `${shortRangeId(pair.leftId)} and ${shortRangeId(pair.rightId)}`
  throw new KvError('BadRequest', `the ranges that meet at that key are ${found}`, {
    hint: 'give either the key or both range IDs',
  })
}

/**
 * Returns the two ranges adjacent at a key.
 * @throws KvError BadRequest if no range starts there
 */
export async function rangesMeetingAt(
  client: DescribingClient,
  key: string,
): Promise<{ readonly leftId: string; readonly rightId: string }> {
  const { ranges } = await client.describe()
  const bytes = parseBytes(key)
  const right = routeAt(ranges, bytes)
  if (right.boundary.start && compareStarts(right.boundary.start, bytes) === 0) {
    const left = ranges.find(({ boundary }) => compareEnds(boundary.end, bytes) === 0)
    if (left) return { leftId: left.rangeId, rightId: right.rangeId }
    throw unserved(`the range that ends at "${key}"`)
  }
  throw new KvError('BadRequest', `no range begins at "${key}"`, {
    hint: 'see `base-kv range list` for the boundaries',
  })
}
