import { type Boundary, compareKeys, contains, KvError } from '@base-kv/base'

export const outsideRange = (): KvError =>
  new KvError('BadVersion', 'the key is no longer in this range', { hint: 'retry: the route has changed' })

/** Validates a query's cursor: `from` must begin with `prefix` and lie in this range. */
export function checkCursor(from: Uint8Array, prefix: Uint8Array, boundary: Boundary): KvError | null {
  if (compareKeys(from.subarray(0, prefix.length), prefix) !== 0) {
    return new KvError('BadRequest', '`from` is not a valid cursor for this query', {
      hint: 'omit it, or pass `next` from the previous page',
    })
  }
  return contains(boundary, from) ? null : outsideRange()
}
