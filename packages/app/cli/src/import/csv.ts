/** A table with a column of keys and a column of values. */
import { findLayout, type Layout, namesOf } from './csv-layout.ts'
import { csvRows, isFilled, type Row } from './csv-rows.ts'
import { refuseJoinMarks } from './joined-files.ts'
import { invalid, type Reader, textBytes, ttlField } from './record.ts'

export const readCsv: Reader = async function* (input, flags, warn) {
  const layout = await findLayout(input, flags, warn)
  if (!layout) return
  const names = layout.header && namesOf(layout.header)
  for await (const row of csvRows(input, layout, names?.length ?? layout.width)) {
    if (row.line < layout.firstLine) continue
    const place = `line ${row.line}`
    const { [layout.key]: key, [layout.value]: value } = row.cells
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
    if (layout.delimiter === '|' && [key, value].every((cell) => /^\s*:?--+:?\s*$/.test(cell)))
      throw invalid(place, 'this is a Markdown table', 'save the table as CSV')
    if (key !== key.trim() || value !== value.trim()) warn(place, 'the white space around a key or value is kept')
    const ttl = layout.ttlMs === undefined ? undefined : row.cells[layout.ttlMs]?.trim() || undefined
    const ttlMs = ttlField(place, ttl && /^\d+$/.test(ttl) ? Number(ttl) : ttl)
    yield { place, key: textBytes(place, key), value: textBytes(place, value), ttlMs }
  }
}

/** Empty cells at the end are harmless, unless half of an unquoted value could have moved into a later column. */
function isTooWide({ cells }: Row, { width, key, value, header }: Layout): boolean {
  if (cells.slice(width).some(isFilled)) return true
  return Math.max(key, value) < width - 1 && cells.length > (header?.cells.length ?? width)
}
