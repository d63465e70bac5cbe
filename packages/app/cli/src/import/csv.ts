/** A table with a column of keys. The value is another column, or the whole row as a JSON object. */
import { findLayout, type Layout, namesOf } from './csv-layout.ts'
import { csvRows, isFilled, type Row } from './csv-rows.ts'
import { refuseJoinMarks } from './joined-files.ts'
import { invalid, type Reader, textBytes, ttlField, type Warn } from './record.ts'

export const readCsv: Reader = async function* (input, flags, warn) {
  const layout = await findLayout(input, flags, warn)
  if (!layout) return
  const names = layout.header && namesOf(layout.header)
  const fields = layout.header?.cells.slice(0, layout.width).map((cell) => cell.trim()) ?? []
  for await (const row of csvRows(input, layout, names?.length ?? layout.width)) {
    if (row.line < layout.firstLine) continue
    const place = `line ${row.line}`
    const key = row.cells[layout.key]
    const value = layout.value === undefined ? rowJson(place, fields, row, warn) : row.cells[layout.value]
    if (key === undefined || value === undefined)
      throw invalid(place, 'the row has too few cells', 'add the missing cell, even if it is empty, or remove the row')
    if (isTooWide(row, layout)) {
      throw invalid(
        place,
        `the row has ${row.cells.length} cells, but the table has ${layout.width} columns`,
        'put a value that contains the separator in double quotes',
      )
    }
    if (names && namesOf(row).every((name, at) => name === names[at])) {
      warn(place, 'a repeated header is skipped')
      continue
    }
    refuseJoinMarks(place, row.cells.join(layout.delimiter))
    if (
      layout.delimiter === '|' &&
      (layout.value === undefined ? row.cells.filter(isFilled) : [key, value]).every(isMarkdownRule)
    )
      throw invalid(place, 'this is a Markdown table', 'save the table as CSV')
    if (key !== key.trim() || value !== value.trim()) warn(place, 'the white space around a key or value is kept')
    const ttl = layout.ttlMs === undefined ? undefined : row.cells[layout.ttlMs]?.trim() || undefined
    const ttlMs = ttlField(place, ttl && /^\d+$/.test(ttl) ? Number(ttl) : ttl)
    yield { place, key: textBytes(place, key), value: textBytes(place, value), ttlMs }
  }
}

/**
 * Every cell becomes a string, because a table does not say whether `007` or `1e5` is a number.
 * @returns undefined if the row lacks a cell
 */
function rowJson(place: string, fields: readonly string[], { cells }: Row, warn: Warn): string | undefined {
  if (cells.length < fields.length) return undefined
  const members: string[] = []
  for (const [at, field] of fields.entries()) {
    const cell = cells[at] as string
    if (field !== '') members.push(`${JSON.stringify(field)}:${JSON.stringify(cell)}`)
    else if (isFilled(cell)) warn(place, `column ${at + 1} has no name, and is not imported`)
  }
  return `{${members.join(',')}}`
}

const isMarkdownRule = (cell: string): boolean => /^\s*:?--+:?\s*$/.test(cell)

/** Empty cells at the end are harmless, unless half of an unquoted value could have moved into a later column. */
function isTooWide({ cells }: Row, { width, key, value, header }: Layout): boolean {
  if (cells.slice(width).some(isFilled)) return true
  return (value === undefined || Math.max(key, value) < width - 1) && cells.length > (header?.cells.length ?? width)
}
