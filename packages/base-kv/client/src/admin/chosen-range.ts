/** Resolves a range given by ID or by key. */
import { compareEnds, compareStarts, KvError } from '@base-kv/base/internal'
import { parseBytes } from '../bytes-text.ts'
import type { KvClient } from '../client-calls.ts'
import { routeAt, unserved } from '../route-at.ts'

/** Only `describe` is required, so that a stand-in for the client of an earlier release fits. */
export type DescribingClient = Pick<KvClient, 'describe'> & Partial<KvClient>

export interface RangeSelector {
  readonly range?: string | undefined
  /** A key in the range, in the format of `parseBytes`. */
  readonly key?: string | undefined
}

/** Selects a range by ID or key. Both are optional if there is only one range. @throws KvError */
export async function chosenRange(client: DescribingClient, { range, key }: RangeSelector): Promise<string> {
  if (range !== undefined && key !== undefined) {
    throw new KvError('BadRequest', 'both a range ID and a key were given', { hint: 'specify only one' })
  }
  if (range !== undefined) return range
  const bytes = key === undefined ? null : parseBytes(key)
  const { ranges } = await client.describe(bytes ? { keys: [bytes] } : {})
  if (bytes) return routeAt(ranges, bytes).rangeId
  const [only, ...others] = ranges
  if (only && others.length === 0) return only.rangeId
  throw new KvError('BadRequest', `there are ${ranges.length} ranges`, {
    hint: 'name one range; see `base-kv range list`',
  })
}

/** Returns the two ranges adjacent at a key. @throws KvError BadRequest if no range starts there */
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
