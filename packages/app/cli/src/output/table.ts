import stringWidth from 'string-width'
import { escapeText } from './escape.ts'
import { fitWidths, truncate, wrap } from './fit-columns.ts'
import { currentScreen, type Screen } from './print.ts'

export type Cell = string | number | undefined | null
type Rows = readonly (readonly Cell[])[]

/** How a table adapts to a screen that is too narrow. Columns are named by their headers. */
export interface Fit {
  /** By default the terminal, unless `-o wide` is given. Null leaves the table as it is. */
  readonly screen?: Screen | null
  /** Shorter forms of the same rows; tried first. */
  readonly shortRows?: Rows
  /** Columns to hide, in this order. */
  readonly optional?: readonly string[]
  /** False for a command without `-o wide`, which then does not mention the hidden columns. */
  readonly hasWide?: boolean
  /** Columns that may end in an ellipsis. The others wrap at spaces, so that IDs stay intact. */
  readonly truncated?: readonly string[]
}

/** A wider cell overflows its column instead of widening every row. */
const COLUMN_WIDTH_MAX = 200
const GAP = '  '
const TRUNCATED_WIDTH_MIN = 12
const WRAPPED_WIDTH_MIN = 16

/**
 * Aligns columns, two spaces apart. An empty cell shows as `-`; control characters are escaped. If the columns cannot be
 * narrowed enough for the screen, each row becomes a block with one line per column.
 */
export function table(header: readonly string[], rows: Rows, fit: Fit = {}): string {
  const { screen = currentScreen(), shortRows = rows, optional = [], hasWide = true } = fit
  if (!screen) return pagedTable(header)(rows)
  const narrowing = { ...fit, screen }
  const fits = (widths: readonly number[]): boolean => sum(widths) + GAP.length * (widths.length - 1) <= screen.columns
  if (fits(widthsOf(header, rows))) return pagedTable(header, narrowing)(rows)
  const widths = widthsOf(header, shortRows)
  const hidden: string[] = []
  const visible = <T>(cells: readonly T[]): T[] => cells.filter((_, column) => !hidden.includes(header[column] ?? ''))
  for (const name of optional) if (header.includes(name) && !fits(visible(widths))) hidden.push(name)
  const text = pagedTable(visible(header), narrowing)(shortRows.map(visible))
  if (rows.length > 0 && text.split('\n').some((line) => width(line) > screen.columns))
    return shortRows.map((row) => block(header, row, narrowing)).join('\n')
  if (hidden.length === 0 || !hasWide) return text
  return `${text}${wrap(`(-o wide adds ${hidden.join(', ')})`, screen.columns).join('\n')}\n`
}

/** One row, with each non-empty cell beside its header. A word that is still too long stays intact for copying. */
function block(
  header: readonly string[],
  row: readonly Cell[],
  { screen, truncated }: Fit & { screen: Screen },
): string {
  const nameWidth = Math.max(...header.map(width))
  const room = Math.max(screen.columns - nameWidth - GAP.length, WRAPPED_WIDTH_MIN)
  const lines = header.map((name, column) => {
    if ((row[column] ?? '') === '') return ''
    const cell = cellText(row[column])
    return alignWrapped([[name], truncated?.includes(name) ? [truncate(cell, room)] : wrap(cell, room)], [nameWidth])
  })
  return lines.join('')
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
