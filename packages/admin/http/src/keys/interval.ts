import { type Boundary, intersect, prefixEnd } from '@base-kv/base'
import type { KeySpan } from '@base-kv/client/internal'

/** The keys that a span selects. */
export function intervalOf({ prefix, start, end }: KeySpan): Boundary {
  const bound = (key: KeySpan['start']): Uint8Array | null => (key === undefined ? null : Buffer.from(key))
  const given = { start: bound(start), end: bound(end) }
  const first = bound(prefix)
  if (!first) return given
  return intersect(given, { start: first, end: prefixEnd(first) }) ?? { start: first, end: first }
}
