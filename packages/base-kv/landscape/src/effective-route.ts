/**
 * Derives the leader of each part of the key space from all store descriptors. Every balancer starts here, so nodes
 * with the same landscape get the same result.
 *
 * Descriptors are taken at different times. If two stores claim to lead a range, the higher Raft term wins. If two
 * ranges claim a key, the higher high half of `ver` wins, because each split and merge raises it above that of all
 * parents.
 */
import { type Boundary, compareStarts, parseRangeId, type RangeId, sameBoundary } from '@base-kv/base'
import { layClaims } from './claims.ts'
import type { RangeDescriptor, RangeState, StoreDescriptor } from './descriptors.ts'
import type { Landscape } from './landscape.ts'

export interface RouteEntry {
  /** The part of the range's boundary that no newer range claims. */
  readonly boundary: Boundary
  /** The leader's store. */
  readonly store: StoreDescriptor
  readonly range: RangeDescriptor
}

/** Invariant: sorted by start and disjoint. Keys without a known leader leave gaps. */
export type EffectiveRoute = readonly RouteEntry[]

const SERVING: ReadonlySet<RangeState> = new Set(['Normal', 'ConfigChanging', 'PreparedMerging', 'WaitingForMerge'])

/** Cached, because the balancers, routing and the admin API all need the route of the latest landscape. */
const known = new WeakMap<Landscape, EffectiveRoute>()

export function effectiveRoute(landscape: Landscape): EffectiveRoute {
  const route = known.get(landscape) ?? findRoute(landscape)
  known.set(landscape, route)
  return route
}

function findRoute(landscape: Landscape): EffectiveRoute {
  const epoch = effectiveEpoch(landscape)
  const newest = new Map<RangeId, RouteEntry>()
  for (const store of landscape.stores) {
    for (const range of store.ranges) {
      if (range.role !== 'Leader' || range.damage !== '' || !SERVING.has(range.state)) continue
      if (epochOf(range.id) !== epoch) continue
      const entry = { boundary: range.boundary, store, range }
      const known = newest.get(range.id)
      if (known === undefined || compareEntries(entry, known) < 0) newest.set(range.id, entry)
    }
  }
  return layClaims([...newest.values()].sort(compareEntries)).map(({ boundary, claim }) => ({ ...claim, boundary }))
}

/** The oldest epoch of any replica. A cluster has one epoch, and a second is never confirmed. */
export function effectiveEpoch(landscape: Landscape): bigint | null {
  let oldest: bigint | null = null
  for (const { ranges } of landscape.stores) {
    for (const { id } of ranges) {
      const epoch = epochOf(id)
      if (oldest === null || epoch < oldest) oldest = epoch
    }
  }
  return oldest
}

/** Whether every key has a leader, and no leader's range is overlapped by a newer one. */
export function isWhole(route: EffectiveRoute): boolean {
  let end: Uint8Array | null | undefined
  for (const { boundary, range } of route) {
    const follows = end === undefined ? boundary.start === null : compareStarts(end, boundary.start) === 0
    if (!follows || !sameBoundary(boundary, range.boundary)) return false
    end = boundary.end
  }
  return end === null
}

/** <0 when `a` is newer. */
const compareEntries = (a: RouteEntry, b: RouteEntry): number =>
  b.range.ver.high - a.range.ver.high ||
  b.range.term - a.range.term ||
  b.range.ver.low - a.range.ver.low ||
  (a.range.id < b.range.id ? -1 : a.range.id > b.range.id ? 1 : 0) ||
  (a.store.id < b.store.id ? -1 : 1)

/** Nearly all ranges share one epoch, so the last parsed ID prefix is cached. */
let last = { prefix: '', epoch: 0n }

function epochOf(range: RangeId): bigint {
  if (last.prefix === '' || !range.startsWith(last.prefix)) {
    const epoch = parseRangeId(range)?.epoch ?? 0n
    last = { prefix: `${epoch}_`, epoch }
  }
  return last.epoch
}
