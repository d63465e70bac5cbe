import { escapeText } from './escape.ts'

export type Cell = string | number | undefined | null

/** A wider cell overflows its column instead of widening every row. */
const COLUMN_WIDTH_MAX = 200

/** Aligns columns, two spaces apart. An empty cell shows as `-`; control characters are escaped. */
export const table = (header: readonly string[], rows: readonly (readonly Cell[])[]): string => pagedTable(header)(rows)

/** Returns a function that formats one page of rows at a time. The first page has the header; later ones may widen columns. */
export function pagedTable(header: readonly string[]): (rows: readonly (readonly Cell[])[]) => string {
  const widths = header.map(width)
  let pending = [header]
  return (rows) => {
    const lines = [...pending, ...rows.map((row) => row.map(cellText))]
    pending = []
    for (const line of lines) {
      line.forEach((cell, column) => {
        const needed = width(cell)
        if (needed <= COLUMN_WIDTH_MAX) widths[column] = Math.max(widths[column] ?? 0, needed)
      })
    }
    const pad = (cell: string, column: number) => cell + ' '.repeat(Math.max((widths[column] ?? 0) - width(cell), 0))
    return lines.map((line) => `${line.map(pad).join('  ').trimEnd()}\n`).join('')
  }
}

const cellText = (cell: Cell): string => (cell == null || cell === '' ? '-' : escapeText(String(cell)))

/** In code points, not UTF-16 units. */
const width = (text: string): number => text.length - (text.match(/[\udc00-\udfff]/g)?.length ?? 0)
