/**
 * Selects the replicas for a store descriptor: by key or ID, so that a route lookup does not return thousands, or else
 * all of them, paged in key order.
 */
import { compareStarts, type RangeId } from '@base-kv/base'
import type { Range } from '@base-kv/range'
import type { FoundRange } from '@base-kv/storage'

export interface RangeChoice {
  readonly keys?: readonly Uint8Array[]
  readonly ids?: readonly RangeId[]
  /** The last replica of the previous page. */
  readonly after?: RangePlace | null
  readonly limit?: number
}

/** A replica's sort key: its start key, then its ID. */
export interface RangePlace {
  readonly start: Uint8Array | null
  readonly id: RangeId
}

export type Chosen = { readonly place: RangePlace } & (
  { readonly range: Range; readonly found: null } | { readonly range: null; readonly found: FoundRange }
)

export interface Replicas {
  readonly ranges: ReadonlyMap<RangeId, Range>
  /**
   * The replicas that are closed for a recovery. If they were left out, a recovery on another store would consider
   * their keys lost.
   */
  readonly reopening: ReadonlySet<Range>
  readonly corrupt: ReadonlyMap<RangeId, FoundRange>
  readonly index: { find(key: Uint8Array): Range | undefined }
}

/** @returns one page, and whether another follows */
export function chooseRanges(
  { ranges, reopening, corrupt, index }: Replicas,
  { keys = [], ids = [], after = null, limit = Infinity }: RangeChoice,
): { readonly chosen: readonly Chosen[]; readonly more: boolean } {
  if (keys.length > 0 || ids.length > 0) {
    const selected = new Map<RangeId, Chosen>()
    for (const key of keys) {
      const range = index.find(key)
      if (range) selected.set(range.id, ofRange(range))
    }
    for (const id of ids) {
      const range = ranges.get(id) ?? [...reopening].find((one) => one.id === id)
      const found = corrupt.get(id)
      if (range) selected.set(id, ofRange(range))
      else if (found) selected.set(id, ofFound(found))
    }
    return { chosen: [...selected.values()].slice(0, limit), more: selected.size > limit }
  }
  const all = [...[...ranges.values(), ...reopening].map(ofRange), ...[...corrupt.values()].map(ofFound)]
  const remaining = after ? all.filter(({ place }) => comparePlaces(place, after) > 0) : all
  remaining.sort((a, b) => comparePlaces(a.place, b.place))
  return { chosen: remaining.slice(0, limit), more: remaining.length > limit }
}

const ofRange = (range: Range): Chosen => ({
  place: { start: range.boundary?.start ?? null, id: range.id },
  range,
  found: null,
})

const ofFound = (found: FoundRange): Chosen => ({
  place: { start: found.data?.boundary.start ?? null, id: found.range },
  range: null,
  found,
})

const comparePlaces = (a: RangePlace, b: RangePlace): number =>
  compareStarts(a.start, b.start) || (a.id < b.id ? -1 : a.id > b.id ? 1 : 0)
