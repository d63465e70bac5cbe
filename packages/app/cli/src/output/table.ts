import stringWidth from 'string-width'
import { escapeText } from './escape.ts'
import { fitWidths, truncate, wrap } from './fit-columns.ts'
import type { Screen } from './print.ts'

export type Cell = string | number | undefined | null
type Rows = readonly (readonly Cell[])[]

/** How a table adapts to a screen that is too narrow. Columns are named by their headers. */
export interface Fit {
  /** Null leaves the table as it is. */
  readonly screen: Screen | null
  /** Shorter forms of the same rows; tried first. */
  readonly shortRows?: Rows
  /** Columns to hide, in this order. */
  readonly optional?: readonly string[]
  /** Columns that may end in an ellipsis. The others wrap at spaces, so that IDs stay intact. */
  readonly truncated?: readonly string[]
}

/** A wider cell overflows its column instead of widening every row. */
const COLUMN_WIDTH_MAX = 200
const GAP = '  '
const TRUNCATED_WIDTH_MIN = 12
const WRAPPED_WIDTH_MIN = 16

/** Aligns columns, two spaces apart. An empty cell shows as `-`; control characters are escaped. */
export function table(header: readonly string[], rows: Rows, fit?: Fit): string {
  if (!fit?.screen) return pagedTable(header)(rows)
  const { screen, shortRows = rows, optional = [] } = fit
  const fits = (widths: readonly number[]): boolean => sum(widths) + GAP.length * (widths.length - 1) <= screen.columns
  if (fits(widthsOf(header, rows))) return pagedTable(header, fit)(rows)
  const widths = widthsOf(header, shortRows)
  const hidden: string[] = []
  const visible = <T>(cells: readonly T[]): T[] => cells.filter((_, column) => !hidden.includes(header[column] ?? ''))
  for (const name of optional) if (!fits(visible(widths))) hidden.push(name)
  const text = pagedTable(visible(header), fit)(shortRows.map(visible))
  return hidden.length === 0 ? text : `${text}(-o wide adds ${hidden.join(', ')})\n`
}

/** Returns a function that formats one page of rows at a time. The first page has the header; later ones may widen columns. */
export function pagedTable(header: readonly string[], fit?: Pick<Fit, 'screen' | 'truncated'>): (rows: Rows) => string {
  const natural = header.map(() => 0)
  const narrowest = header.map((name) => name.length)
  const isTruncated = header.map((name) => fit?.truncated?.includes(name) ?? false)
  const room = (fit?.screen?.columns ?? Infinity) - GAP.length * (header.length - 1)
  let pending = [header]
  return (rows) => {
    const lines = [...pending, ...rows.map((row) => row.map(cellText))]
    pending = []
    for (const line of lines) {
      line.forEach((cell, column) => {
        const needed = width(cell)
        if (needed <= COLUMN_WIDTH_MAX || room < Infinity) natural[column] = Math.max(natural[column] ?? 0, needed)
        if (room === Infinity) return
        const least = isTruncated[column] ? TRUNCATED_WIDTH_MIN : Math.max(WRAPPED_WIDTH_MIN, longestWord(cell))
        narrowest[column] = Math.max(narrowest[column] ?? 0, Math.min(needed, least))
      })
    }
    if (sum(natural) <= room) return lines.map((line) => align(line, natural)).join('')
    const widths = fitWidths(natural, narrowest, room)
    const fitted = (cell: string, column: number): string[] =>
      isTruncated[column] ? [truncate(cell, widths[column] ?? 0)] : wrap(cell, widths[column] ?? 0)
    return lines.map((line) => alignWrapped(line.map(fitted), widths)).join('')
  }
}

function align(cells: readonly string[], widths: readonly number[]): string {
  const padded = cells.map((cell, column) => cell + ' '.repeat(Math.max((widths[column] ?? 0) - width(cell), 0)))
  return `${padded.join(GAP).trimEnd()}\n`
}

/** @param cells the lines of each cell */
function alignWrapped(cells: readonly (readonly string[])[], widths: readonly number[]): string {
  const length = Math.max(...cells.map((lines) => lines.length))
  const lineAt = (index: number): string[] => cells.map((lines) => lines[index] ?? '')
  return Array.from({ length }, (_, index) => align(lineAt(index), widths)).join('')
}

const widthsOf = (header: readonly string[], rows: Rows): number[] =>
  header.map((name, column) => rows.reduce((most, row) => Math.max(most, width(cellText(row[column]))), name.length))

const cellText = (cell: Cell): string => (cell == null || cell === '' ? '-' : escapeText(String(cell)))

/** Segmenting a value of a megabyte would take seconds, and its exact width does not matter. */
const width = (text: string): number => (text.length > 10 * COLUMN_WIDTH_MAX ? text.length : stringWidth(text))

const longestWord = (text: string): number => text.split(' ').reduce((most, word) => Math.max(most, width(word)), 0)

const sum = (numbers: readonly number[]): number => numbers.reduce((total, one) => total + one, 0)
