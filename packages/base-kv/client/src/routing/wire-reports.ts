import { ownBytes } from '@base-kv/base'
import type { RangeReport } from '@base-kv/landscape'
import type { v1 } from '@base-kv/protocol'

/** The routing reports in a store's descriptor, without removed replicas. */
export function reportsOf(store: v1.StoreDescriptor.$Properties): RangeReport[] {
  return (store.ranges ?? [])
    .filter(({ state }) => state !== 'Removed' && state !== 'ToBePurged')
    .map((range) => ({
      rangeId: range.id ?? '',
      boundary: { start: ownKey(range.startKey), end: ownKey(range.endKey) },
      epochConfirmed: store.epochConfirmed ?? false,
      verHigh: range.verHigh ?? 0,
      verLow: range.verLow ?? 0,
      term: Number(range.term ?? 0),
      leader: range.leader ?? '',
      position: range.requestPosition ?? 0,
    }))
}

const ownKey = (key: Uint8Array | null | undefined): Uint8Array | null =>
  key === undefined || key === null ? null : ownBytes(key)
