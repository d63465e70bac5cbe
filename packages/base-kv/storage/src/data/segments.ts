/**
 * Locates a range's user keys: an ordered list of (boundary, slot). A split divides the list and a merge joins two, so
 * no pair moves.
 */
import { assert, compareEnds, compareKeys, compareStarts, intersect, type Boundary } from '@base-kv/base'
import type { Key } from './data-port.ts'
import { keyBytes } from './key-text.ts'

export interface Segment {
  readonly boundary: Boundary
  readonly slot: number
}

/** Invariant: adjacent, in key order, together exactly the range's boundary. */
export type Segments = readonly Segment[]

/** The slot of a key in the boundary. */
export function slotOf(segments: Segments, key: Key): number {
  const [first] = segments
  assert(first !== undefined, 'a range has at least one segment')
  if (segments.length === 1) return first.slot
  const bytes = keyBytes(key)
  let low = 0
  for (let high = segments.length - 1; low < high;) {
    const middle = (low + high) >> 1
    const { end } = (segments[middle] as Segment).boundary
    if (end === null || compareKeys(bytes, end) < 0) high = middle
    else low = middle + 1
  }
  return (segments[low] as Segment).slot
}

/** The part of the list inside `boundary`. */
export function clipSegments(segments: Segments, boundary: Boundary): Segment[] {
  return segments.flatMap(({ boundary: own, slot }) => {
    const common = intersect(own, boundary)
    return common === undefined ? [] : [{ boundary: common, slot }]
  })
}

/** Assigns the keys of `slice`, which must be inside the list, to its slot. */
export function replaceSlice(segments: Segments, slice: Segment): Segment[] {
  const { start, end } = slice.boundary
  const before = start === null ? [] : clipSegments(segments, { start: null, end: start })
  const after = end === null ? [] : clipSegments(segments, { start: end, end: null })
  return joinSegments(before, [slice], after)
}

/** Concatenates the lists, coalescing neighbours with the same slot. */
export function joinSegments(...lists: readonly Segments[]): Segment[] {
  const joined: Segment[] = []
  for (const segment of lists.flat()) {
    const before = joined.at(-1)
    if (before?.slot !== segment.slot) joined.push(segment)
    else
      joined[joined.length - 1] = {
        slot: before.slot,
        boundary: { start: before.boundary.start, end: segment.boundary.end },
      }
  }
  return joined
}

export function checkSegments(segments: Segments, boundary: Boundary): void {
  let at = boundary.start
  for (const segment of segments) {
    assert(compareStarts(segment.boundary.start, at) === 0, 'segments are adjacent')
    at = segment.boundary.end
  }
  assert(segments.length > 0 && compareEnds(at, boundary.end) === 0, 'segments fill the boundary')
}
