import { parse } from 'csv-parse'
import { KvError } from '@base-kv/base'
import { countLineBreaks, type Input, RECORD_CHARS_MAX } from './record.ts'

const CELLS_MAX = 100_000

export interface Row {
  /** The line on which the row starts. */
  readonly line: number
  readonly cells: readonly string[]
}

export interface Dialect {
  readonly delimiter: string
  /** Whether spaces outside quotes are padding. */
  readonly trim: boolean
}

export const isFilled = (cell: string): boolean => cell.trim() !== ''

/** A fault that another delimiter might not have. */
export class DialectError extends KvError {}

const quoteError = (line: number): DialectError =>
  new DialectError(
    'BadRequest',
    `line ${line}: a quoted cell is not closed, or has text or spaces outside its quotes`,
    {
      hint: 'put the whole cell in double quotes, and write each quote inside it twice',
    },
  )

/**
 * Yields the rows that are not blank, up to the first fault.
 * @throws KvError BadRequest
 */
export async function* csvRows(input: Input, { delimiter, trim }: Dialect, usualCells = 1): AsyncGenerator<Row> {
  const parsed: { record: string[]; raw: string }[] = []
  const parser = parse({
    delimiter,
    trim,
    record_delimiter: ['\r\n', '\n', '\r'],
    relax_column_count: true,
    // Allows quotes inside an unquoted cell, such as JSON in a tab-separated file.
    relax_quotes: true,
    raw: true,
    max_record_size: RECORD_CHARS_MAX,
    // The stream would discard the rows that it has buffered when a later one fails.
    on_record: (row: unknown) => void parsed.push(row as (typeof parsed)[number]),
  }).on('error', () => {})
  // The parser builds an Error for each row that is not as wide as the first, which is slow below a title. So it first
  // gets a blank line 0 of the usual width.
  parser.write(`${delimiter.repeat(usualCells - 1)}\n`)
  // The parser's own count takes a CRLF inside quotes for two lines.
  let line = 0
  function* drain(error: unknown): Generator<Row> {
    for (const { record: cells, raw } of parsed.splice(0)) {
      if (cells.some((cell) => isMisquoted(cell, raw))) throw quoteError(line)
      if (cells.some(isFilled)) yield { line, cells }
      line += 1 + countLineBreaks(cells.join())
    }
    if (error) throw quoteError(line)
    // The parser limits the text of a row, but not the number of its cells. Its types omit the row in progress.
    if ((parser as unknown as { state: { record: string[] } }).state.record.length > CELLS_MAX) {
      throw new DialectError('BadRequest', `line ${line}: the row has more than ${CELLS_MAX} cells`, {
        hint: 'put each key on a line of its own',
      })
    }
  }
  for await (const text of input.text()) yield* drain(await new Promise((resolve) => parser.write(text, resolve)))
  yield* drain(await new Promise((resolve) => parser.end((error?: Error) => resolve(error))))
}

/** `relax_quotes` also accepts text after a closing quote, and so would let a stray quote swallow the following rows. */
const isMisquoted = (cell: string, raw: string): boolean =>
  /^\s*"/.test(cell) && !raw.includes(`"${cell.replaceAll('"', '""')}"`)
