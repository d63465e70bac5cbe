/** Answers a transaction that only gets keys, at their range. See read-only.ts. */
import { contains, limits } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { type RangeReader, whenLoaded } from '@base-kv/range'
import { EMPTY } from '../kv-commands.ts'
import { get } from '../kv-reads.ts'
import type { KvReplica } from '../kv-replica.ts'
import { toBoundary } from '../spans.ts'
import type { Answer } from '../waiters.ts'
import { extentOf, type RoutedTxn } from './txn.ts'

/**
 * @returns an encoded TxnReply, or nothing to decline
 * @throws KvError
 */
export function txnGets({ txn, request }: RoutedTxn, state: RangeReader, replica: KvReplica | null): Answer {
  const keys = request?.gets ?? []
  const extent = extentOf(txn)
  if (!replica || !extent || !keys.every((key) => contains(state.boundary, key))) return EMPTY
  state.needs?.(toBoundary(extent))
  return whenLoaded(state, keys, () => getAtOnce(keys, withoutWaits(state), replica))
}

/** No entry is applied between the gets, as long as none of them waits, for example for a lock. */
function getAtOnce(keys: readonly Uint8Array[], state: RangeReader, replica: KvReplica): Uint8Array {
  const gets: Uint8Array[] = []
  let bytes = 0
  for (const key of keys) {
    const answer = get(new v1.GetRequest({ key, metadata: true }), state, replica)
    if (answer instanceof Promise) {
      answer.catch(() => {})
      return EMPTY
    }
    if ((bytes += answer.length) > limits.txnBytesMax) return EMPTY
    gets.push(answer)
  }
  return v1.RawTxnReply.encode({ succeeded: true, gets }).finish()
}

/** For keys that are already loaded. */
const withoutWaits = (state: RangeReader): RangeReader => ({
  boundary: state.boundary,
  level: state.level,
  floor: state.floor,
  get: (key) => state.get(key),
  getStored: (key) => state.getStored?.(key),
  readView: (span) => state.readView(span),
})
