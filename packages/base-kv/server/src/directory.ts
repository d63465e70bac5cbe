import type { RangeId, StoreId } from '@base-kv/base'
import type { RangeDescriptor } from '@base-kv/landscape'

/** Finds the leaders of ranges without a local replica. The result may be stale, and is null if no leader is known. */
export interface Directory {
  leaderOfKey(service: string, key: Uint8Array): StoreId | null
  leaderOfRange(service: string, range: RangeId): StoreId | null
  /** The leaders' descriptors of the ranges that hold `keys`, or of all ranges if `keys` is empty. */
  ranges(service: string, keys: readonly Uint8Array[]): readonly RangeDescriptor[]
}
