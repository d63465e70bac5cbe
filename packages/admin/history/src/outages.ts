/** Finds the keys that are not served. */
import type { PlacedRange } from './placement.ts'

/** A range, or the keys between two ranges if no replica of them is reachable. */
export type Stretch = Pick<PlacedRange, 'startKey' | 'available' | 'load' | 'reads' | 'writes'> &
  Partial<Pick<PlacedRange, 'voters'>>

export function withGaps(ranges: readonly PlacedRange[]): Stretch[] {
  const gap = (startKey: string | null): Stretch => ({ startKey, available: false, load: 0, reads: 0, writes: 0 })
  return ranges.flatMap((range, index) => [
    ...(index === 0 && range.startKey !== null ? [gap(null)] : []),
    range,
    ...(range.endKey !== null && range.endKey !== ranges[index + 1]?.startKey ? [gap(range.endKey)] : []),
  ])
}

export class Outages {
  #previous = new Set<string>()
  #wasServed = false

  /**
   * The reports of a split or merge can leave a gap for a moment, so a gap takes two calls in a row.
   *
   * @param areNodesStarting while they are, keys that have not been served yet are no outage
   * @returns the start keys of the unavailable stretches, in key order
   */
  observe(stretches: readonly Stretch[], areNodesStarting: () => boolean): string[] {
    const unavailable = stretches.filter(({ available }) => !available)
    this.#wasServed ||= stretches.length > 0 && unavailable.length === 0
    if (!this.#wasServed && areNodesStarting()) return []
    const previous = this.#previous
    this.#previous = new Set(unavailable.map(({ startKey }) => startKey ?? ''))
    return unavailable
      .filter(({ startKey, voters }) => voters !== undefined || previous.has(startKey ?? ''))
      .map(({ startKey }) => startKey ?? '')
  }
}
