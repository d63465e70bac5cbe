import type { RangeView } from '@base-kv/storage'
import type { PairPages } from '@base-kv/topics'

/** Adapts a read view for `skipScan`. */
export const viewPages =
  (view: RangeView) =>
  (start: Uint8Array, end: Uint8Array | null): PairPages =>
    view.scan('user', { start, end, jumps: true })
