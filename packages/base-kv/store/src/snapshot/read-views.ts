/** Limits a store's open snapshot views. Each one blocks log compaction and retains old values. */
import { KvError, limits } from '@base-kv/base'
import type { Range } from '@base-kv/range'

/**
 * Makes room for one more view, evicting the longest idle one if needed. An urgent snapshot competes only with other urgent ones.
 * @throws KvError TryLater
 */
export function makeRoomForView(ranges: Iterable<Range>, isUrgent = false): void {
  const outs = [...ranges].flatMap(({ driver: { snapshots } }) =>
    snapshots.outgoing.count > 0 && (!isUrgent || snapshots.isUrgent) ? snapshots.outgoing : [],
  )
  const open = outs.reduce((sum, { count }) => sum + count, 0)
  if (open < limits.readViewsMax) return
  const idle = outs.filter(({ idleSinceMs }) => idleSinceMs !== null)
  const oldest = idle.toSorted((a, b) => (a.idleSinceMs ?? 0) - (b.idleSinceMs ?? 0))[0]
  if (!oldest) {
    throw new KvError('TryLater', `this store is already sending ${open} snapshots`, { hint: 'retry shortly' })
  }
  oldest.dropIdle()
}
