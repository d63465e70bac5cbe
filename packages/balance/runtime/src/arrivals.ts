/** Remembers the replicas that stores have just received, because their reports of free space do not show them yet. */
import type { RangeId, StoreId } from '@base-kv/base'
import type { Landscape } from '@base-kv/landscape'
import { copiedBytes, copiesInFlight, type Members, newMembers } from './copies.ts'
import { rangeUsage } from './range-usage.ts'

/** A store has flushed a new replica, measured its disk and gossiped the result within this time. */
export const SPACE_REPORTED_MS = 30_000

interface Arrival {
  readonly range: RangeId
  readonly store: StoreId
  readonly bytes: number
  /** Null while the copy is in flight. */
  readonly atMs: number | null
}

export interface Arrivals {
  readonly members: ReadonlyMap<RangeId, Members>
  readonly recent: readonly Arrival[]
}

export function observeArrivals(before: Arrivals | undefined, landscape: Landscape, nowMs: number): Arrivals {
  const members = new Map<RangeId, Members>()
  const recent = (before?.recent ?? []).filter(({ atMs }) => atMs === null || nowMs - atMs < SPACE_REPORTED_MS)
  for (const [id, { range }] of rangeUsage(landscape)) {
    const known = before?.members.get(id) ?? range.config
    members.set(id, range.config)
    if (known === range.config) continue
    for (const store of newMembers(known, range.config))
      recent.push({ range: id, store, bytes: copiedBytes(range, landscape), atMs: null })
  }
  const hasEnded = ({ range, store }: Arrival): boolean =>
    !copiesInFlight(landscape).some((copy) => copy.range.id === range && copy.receivers.includes(store))
  return { members, recent: recent.map((one) => (one.atMs === null && hasEnded(one) ? { ...one, atMs: nowMs } : one)) }
}
