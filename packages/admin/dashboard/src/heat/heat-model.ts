/** The geometry of the heat map: a column for each interval, and a row for each key that started a span. */
import type { HeatMap } from '@base-kv/history'

const COLUMNS_MIN = 12
/** For how many columns a new range may have no load report. */
const UNMEASURED_COLUMNS = 2

export interface Cell {
  readonly atMs: number
  readonly column: number
  readonly row: number
  /** Exclusive. */
  readonly endRow: number
  load: number
  readonly ranges: number
  /** Its start key was inside a single range in the previous column. */
  readonly isSplit: boolean
  readonly isUnavailable: boolean
}

export interface HeatModel {
  readonly keys: readonly string[]
  /** The time of each column, including those without a sample. */
  readonly times: readonly number[]
  readonly cells: readonly Cell[]
  readonly loadMax: number
}

export function heatModel({ intervalMs, keys, columns }: HeatMap): HeatModel {
  const lastMs = columns.at(-1)?.atMs ?? 0
  const firstMs = Math.min(columns[0]?.atMs ?? 0, lastMs - (COLUMNS_MIN - 1) * intervalMs)
  const cells = columns.flatMap(({ atMs, spans, unavailable }, index) =>
    spans.map(([row, load, ranges], at): Cell => {
      const [parentRow, , parentRanges] = columns[index - 1]?.spans.findLast(([start]) => start <= row) ?? []
      const endRow = spans[at + 1]?.[0] ?? keys.length
      const column = (atMs - firstMs) / intervalMs
      return {
        atMs,
        column,
        row,
        endRow,
        load,
        ranges,
        isSplit: parentRanges === 1 && parentRow !== row,
        isUnavailable: unavailable?.includes(at) ?? false,
      }
    }),
  )
  backfillNewRanges(cells)
  const times = Array.from(
    { length: (lastMs - firstMs) / intervalMs + 1 },
    (_, column) => firstMs + column * intervalMs,
  )
  return { keys, times, cells, loadMax: cells.reduce((max, { load }) => Math.max(max, load), 0) }
}

/** A split or merge restarts the measurement. Its first result describes the columns in which it was still missing. */
function backfillNewRanges(cells: readonly Cell[]): void {
  const unmeasured = new Map<string, Cell[]>()
  for (const cell of cells) {
    const span = `${cell.row} ${cell.endRow}`
    const earlier = unmeasured.get(span)
    const isWaiting = earlier
      ? earlier.length > 0 && earlier.length < UNMEASURED_COLUMNS
      : cell.column !== cells[0]?.column
    for (const blank of earlier ?? []) if (cell.column - blank.column <= UNMEASURED_COLUMNS) blank.load = cell.load
    unmeasured.set(span, isWaiting && cell.load === 0 ? [...(earlier ?? []), cell] : [])
  }
}

export const cellAt = ({ cells }: HeatModel, column: number, row: number): Cell | undefined =>
  cells.find((cell) => cell.column === column && cell.row <= row && row < cell.endRow)
