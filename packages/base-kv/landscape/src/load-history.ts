/**
 * The load of a range over several time scales, as its leader publishes it in the range's statistics. Load is in units per
 * second, where a unit is the work of one get of a small value.
 */
import type { RangeStatistics } from './descriptors.ts'

/** Time constants of the exponentially weighted means. Time before the first access counts as idle. */
export const LOAD_SCALES_MS: readonly number[] = [15_000, 120_000, 900_000, 7_200_000, 57_600_000]

/** One mean for each of `LOAD_SCALES_MS`. */
export interface LoadHistory {
  readonly reads: readonly number[]
  readonly writes: readonly number[]
}

const namesOf = (kind: 'reads' | 'writes') => LOAD_SCALES_MS.map((ms) => `${kind}.${ms / 1_000}s` as const)
const NAMES = { reads: namesOf('reads'), writes: namesOf('writes') }
/** Always published, so that a history of zeros differs from none. */
const MARKER = 'reads.15s'

/** Means are rounded to whole units, and zeros are omitted. */
export function loadStatistics(history: LoadHistory): RangeStatistics {
  const statistics: Record<string, number> = { [MARKER]: 0 }
  for (const kind of ['reads', 'writes'] as const) {
    for (const [scale, name] of NAMES[kind].entries()) {
      const mean = Math.round(history[kind][scale] ?? 0)
      if (mean > 0) statistics[name] = mean
    }
  }
  return statistics
}

/** @returns null if the range is idle. Invalid means count as 0. */
export function loadHistoryOf(statistics: RangeStatistics): LoadHistory | null {
  if (statistics[MARKER] === undefined) return null
  const meanOf = (name: keyof RangeStatistics): number => {
    const mean = statistics[name] ?? 0
    return Number.isFinite(mean) && mean > 0 ? mean : 0
  }
  return { reads: NAMES.reads.map(meanOf), writes: NAMES.writes.map(meanOf) }
}

export const scaledHistory = ({ reads, writes }: LoadHistory, factor: number): LoadHistory => ({
  reads: reads.map((mean) => mean * factor),
  writes: writes.map((mean) => mean * factor),
})

export const summedHistory = (histories: readonly LoadHistory[]): LoadHistory => ({
  reads: LOAD_SCALES_MS.map((_, scale) => histories.reduce((sum, { reads }) => sum + (reads[scale] ?? 0), 0)),
  writes: LOAD_SCALES_MS.map((_, scale) => histories.reduce((sum, { writes }) => sum + (writes[scale] ?? 0), 0)),
})

/** The history of load that has never changed. */
export const constantHistory = (reads: number, writes: number): LoadHistory => ({
  reads: LOAD_SCALES_MS.map(() => reads),
  writes: LOAD_SCALES_MS.map(() => writes),
})
