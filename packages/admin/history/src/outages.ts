/** Finds the keys that are not served. */
import type { PlacedRange, Placement } from './placement.ts'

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

  /**
   * Transfers and splits pass through a moment without a leader, so with all voters up it takes two calls in a row.
   *
   * @returns the start keys of the unavailable stretches, in key order
   */
  observe({ nodes }: Placement, stretches: readonly Stretch[]): string[] {
    const down = new Set(nodes.flatMap(({ name, up }) => (up ? [] : name)))
    const unavailable = stretches.filter(({ available }) => !available)
    const previous = this.#previous
    this.#previous = new Set(unavailable.map(({ startKey }) => startKey ?? ''))
    return unavailable
      .filter(({ startKey, voters }) => previous.has(startKey ?? '') || voters?.some((voter) => down.has(voter)))
      .map(({ startKey }) => startKey ?? '')
  }
}
