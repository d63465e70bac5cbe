/** The parts of a service's key space that a set of ranges does not cover. */
import { type Boundary, compareKeys, compareStarts } from '@base-kv/base'

/** @returns the gaps in key order, or null if two ranges overlap */
export function gapsBetween(ranges: readonly Boundary[]): Boundary[] | null {
  const gaps: Boundary[] = []
  /** The end of the previous range; undefined before the first. */
  let reached: Uint8Array | null | undefined
  for (const { start, end } of ranges.toSorted((a, b) => compareStarts(a.start, b.start))) {
    if (reached === null || (reached && (start === null || compareKeys(start, reached) < 0))) return null
    if (start !== null && (!reached || compareKeys(reached, start) < 0))
      gaps.push({ start: reached ?? null, end: start })
    reached = end
  }
  return reached === null ? gaps : [...gaps, { start: reached ?? null, end: null }]
}
