/** Chooses the home of a batch that spans ranges. */
import { type Boundary, compareKeys, contains } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { batches, EMPTY } from '../kv-commands.ts'

/**
 * Moves an operation of the batch's lowest range to the front. The first operation names the home, and locks are taken in key
 * order, so any other home needs an extra log round. The order of operations within each range is unchanged.
 *
 * Only for batches without a request ID: a retry must reach the home of its first attempt.
 * @param body a non-empty BatchRequest
 * @returns the new request and its routing key, or null if nothing is gained
 */
export function homeInLowestRange(
  body: Uint8Array,
  boundaryOf: (key: Uint8Array) => Boundary | null,
): { readonly key: Uint8Array; readonly body: Uint8Array } | null {
  const { ops } = batches.decode(body)
  const keys = ops.map((op) => (op.put ?? op.delete)?.key ?? EMPTY)
  const lowest = boundaryOf(keys.reduce((a, b) => (compareKeys(b, a) < 0 ? b : a)))
  const at = lowest ? keys.findIndex((key) => contains(lowest, key)) : 0
  const [home, key] = [ops[at], keys[at]]
  if (at === 0 || !home || !key) return null
  return { key, body: v1.BatchRequest.encode({ ops: [home, ...ops.toSpliced(at, 1)] }).finish() }
}
