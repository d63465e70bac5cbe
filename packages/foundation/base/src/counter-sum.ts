/** The arithmetic of counters, for nodes and clients. Replicas apply it, so changing a result needs a new feature level. */
import { KvError } from './errors.ts'

const INTEGER = /^-?\d{1,16}$/
const INTEGER_BYTES_MAX = 17
const RANGE_HINT = 'a counter holds a decimal integer within ±(2^53 - 1), without spaces or a newline'

/** The number in a stored value, or NaN if the value is not a decimal integer. */
export function parseCounter(value: Uint8Array): number {
  const text = value.length <= INTEGER_BYTES_MAX ? String.fromCharCode(...value) : ''
  return INTEGER.test(text) ? Number(text) : Number.NaN
}

/** Adds `delta` to a result of `parseCounter`, or says why that is impossible. */
export function counterSum(count: number, delta: number): number | KvError {
  if (!Number.isSafeInteger(count))
    return new KvError('BadRequest', 'the value of the key is not an integer', { hint: RANGE_HINT })
  if (Number.isSafeInteger(count + delta)) return count + delta
  return new KvError('BadRequest', 'the counter would overflow', { hint: RANGE_HINT })
}
