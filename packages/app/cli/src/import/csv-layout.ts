/** Finds the delimiter, the header and the columns of a CSV file from its first rows. */
import { KvError } from '@base-kv/base'
import { csvRows, type Dialect, DialectError, isFilled, type Row } from './csv-rows.ts'
import { type Input, invalid, KEY_FIELD_HINT, quoted, quotedList, type ReadFlags, type Warn } from './record.ts'

const DELIMITERS = [',', ';', '\t', '|']
const SAMPLE_ROWS = 50
/** Large rows end a sample early, because the samples of all delimiters are in memory together. */
const SAMPLE_BYTES = 4_000_000
const CELL_OVERHEAD_BYTES = 32

export interface Layout extends Dialect {
  readonly header: Row | undefined
  /** Rows that start before this line are not data. */
  readonly firstLine: number
  /** The number of columns. Their indexes, below, start at 0. */
  readonly width: number
  readonly key: number
  /** Undefined if the whole row is the value. */
  readonly value: number | undefined
  readonly ttlMs: number | undefined
}

interface Sample extends Dialect {
  readonly rows: readonly Row[]
  /** The first row that has the names of the key and value columns, or that of the key field. */
  readonly named: Row | undefined
  /** What ended the sample early. */
  readonly fault: DialectError | undefined
}

/**
 * @returns undefined if the input has no rows
 * @throws KvError BadRequest
 */
export async function findLayout(input: Input, flags: ReadFlags, warn: Warn): Promise<Layout | undefined> {
  if (!/^(?:none|[1-9]\d*)$/.test(flags.header ?? 'none')) {
    throw new KvError('BadRequest', `--header ${flags.header} is invalid`, {
      hint: 'give the line number of the header, or none',
    })
  }
  const sample = await chooseDialect(input, flags)
  const [first] = sample.rows
  if (!first && sample.fault) throw sample.fault
  if (Number(flags.header) > 0 && first?.line !== Number(flags.header))
    throw invalid(`line ${flags.header}`, 'no row starts on this line', 'give --header the line of the column names')
  if (!first) return undefined
  let header = flags.header === 'none' ? undefined : first
  if (flags.header === undefined) header = findHeader(sample, first, flags, warn)
  const columns =
    flags.keyField === undefined
      ? findColumns(header ?? first, header ? namesOf(header) : [], flags, warn)
      : findFields(header, flags.keyField)
  return {
    delimiter: sample.delimiter,
    // A header such as "key, value" shows that the author pads the cells.
    trim: sample.trim || (header?.cells.slice(1).every((cell) => cell.startsWith(' ')) ?? false),
    header,
    firstLine: header ? header.line + 1 : first.line,
    ...columns,
  }
}

async function chooseDialect(input: Input, flags: ReadFlags): Promise<Sample> {
  const declared = await declaredDelimiter(input)
  const given = flags.delimiter === undefined ? declared : parseDelimiter(flags.delimiter)
  const fromLine = Number(flags.header) || (declared ? 2 : 1)
  let samples: Sample[] = []
  for (const delimiter of given ? [given] : DELIMITERS) {
    const exact = await takeSample(input, { delimiter, trim: false }, fromLine, flags)
    // Spaces around quoted cells, as in `"a", "b"`, can only be padding.
    const mayBePadded = exact.fault && exact.rows.length === 0
    samples.push(mayBePadded ? await takeSample(input, { delimiter, trim: true }, fromLine, flags) : exact)
  }
  const isSplit = ({ cells }: Row): boolean => cells.length > 1
  const preferences: ((sample: Sample) => boolean)[] = [
    ({ rows }) => rows.some(isSplit),
    ({ named }) => named !== undefined,
    ({ rows }) => rows.every(isSplit),
    ({ rows }) => rows.slice(0, 1).every(isSplit),
  ]
  for (const isPreferred of preferences) if (samples.some(isPreferred)) samples = samples.filter(isPreferred)
  const [best, rival] = samples as [Sample, ...Sample[]]
  const [first] = best.rows
  if (!first) return best
  const place = `line ${first.line}`
  if (!best.rows.some(isSplit))
    throw (
      best.fault ??
      invalid(place, 'the file has only one column', 'add the values, or name the separator with --delimiter')
    )
  if (!rival) return best
  const [one, other] = samples.map(({ delimiter }) => (delimiter === '\t' ? 'tab' : `"${delimiter}"`))
  throw invalid(place, `the separator could be ${one} or ${other}`, `add --delimiter ${one} or --delimiter ${other}`)
}

function parseDelimiter(text: string): string {
  if (text === 'tab' || text === '\\t') return '\t'
  if (/^[^"\r\n]$/u.test(text)) return text
  throw new KvError('BadRequest', `--delimiter ${quoted(text)} is invalid`, { hint: 'give one character, or tab' })
}

/** Excel takes the delimiter from a first line such as `sep=;`. */
async function declaredDelimiter(input: Input): Promise<string | undefined> {
  let head = ''
  for await (const text of input.text()) {
    head += text
    if (head.length >= 100) break
  }
  return /^("?)sep=([^"\r\n])\1\2*[\r\n]/i.exec(head)?.[2]
}

async function takeSample(input: Input, dialect: Dialect, fromLine: number, flags: ReadFlags): Promise<Sample> {
  const rows: Row[] = []
  let fault: DialectError | undefined
  let bytes = 0
  try {
    for await (const row of csvRows(input, dialect)) {
      if (row.line < fromLine) continue
      for (const cell of row.cells) bytes += cell.length + CELL_OVERHEAD_BYTES
      if (rows.push(row) === SAMPLE_ROWS || bytes > SAMPLE_BYTES) break
    }
  } catch (thrown) {
    if (!(thrown instanceof DialectError)) throw thrown
    fault = thrown
  }
  const has = (row: Row, column: string | undefined, usual: string[]): boolean =>
    (isName(column) ? [normalise(column)] : usual).some((name) => namesOf(row).includes(name))
  const named = rows.find((row) =>
    flags.keyField === undefined
      ? has(row, flags.keyColumn, ['key', 'name']) && has(row, flags.valueColumn, ['value'])
      : namesOf(row).includes(normalise(flags.keyField)),
  )
  return { ...dialect, rows, named, fault }
}

function findHeader({ rows, named }: Sample, first: Row, flags: ReadFlags, warn: Warn): Row | undefined {
  const isTitle = ({ cells }: Row): boolean => cells.filter(isFilled).length < 2
  const shown = ({ cells }: Row): string => `the row that starts with ${quoted(cells.find(isFilled) ?? '')}`
  const header = named ?? rows.find((row) => !isTitle(row)) ?? first
  if (!named && flags.keyField === undefined && ![flags.keyColumn, flags.valueColumn].some(isName)) {
    if (!namesColumn(header, 'key', 'value')) {
      // Either guess could swap the keys and the values.
      if (namesColumn(header, 'value', 'key'))
        throw invalid(
          `line ${header.line}`,
          `${shown(header)} could be a header or data`,
          `add --header ${header.line} or --header none`,
        )
      warn(
        `line ${first.line}`,
        `no header was found, so ${shown(first)} is imported as data; if line ${header.line} is a header, add --header ${header.line}`,
      )
      return undefined
    }
    warn(`line ${header.line}`, `${shown(header)} is taken as the header; --header none would import it`)
  }
  for (const row of rows.slice(0, rows.indexOf(header))) {
    if (!isTitle(row)) {
      throw invalid(
        `line ${row.line}`,
        'this row is above the header, but could be data',
        `add --header ${header.line} if line ${header.line} names the columns${flags.keyField === undefined ? ', or --header none if there is no header' : ''}`,
      )
    }
    warn(`line ${row.line}`, 'a title above the header is skipped')
  }
  return header
}

/** Whether the first cell is `first` or another is `later`. A digit or slash, as in `key1,value`, marks the row as data. */
function namesColumn(row: Row, first: string, later: string): boolean {
  const names = namesOf(row)
  return (names[0] === first || names.includes(later, 1)) && !/[\d/]/.test(row.cells.join())
}

/**
 * @param row the header, or else the first row
 * @param names empty if there is no header
 */
function findColumns(row: Row, names: readonly string[], flags: ReadFlags, warn: Warn) {
  const place = `line ${row.line}`
  const listed =
    names.length > 0
      ? `, by number or from ${row.cells.filter(isFilled).map(quoted).join(', ')}`
      : ', by their names in the header, or by number if there is none'
  const hint = `choose the columns with --key-column and --value-column${listed}; or ${KEY_FIELD_HINT}`
  const indexOf = (name: string): number | undefined => {
    if (names.indexOf(name) !== names.lastIndexOf(name)) throw invalid(place, `two columns are named "${name}"`, hint)
    return names.includes(name) ? names.indexOf(name) : undefined
  }
  const chosen = (column: string | undefined): number | undefined => {
    if (column === undefined) return undefined
    const numbered = /^\d+$/.test(column) && row.cells[Number(column) - 1] !== undefined
    const index = numbered ? Number(column) - 1 : indexOf(normalise(column))
    if (index === undefined) throw invalid(place, `there is no column ${quoted(column)}`, hint)
    return index
  }
  let key = chosen(flags.keyColumn) ?? indexOf('key') ?? indexOf('name')
  let value = chosen(flags.valueColumn) ?? indexOf('value')
  let width = Math.max(1, key ?? 0, value ?? 0, row.cells.findLastIndex(isFilled)) + 1
  if (key === undefined || value === undefined) {
    if (width > 2) throw invalid(place, `the row has ${width} columns`, hint)
    key ??= value === 0 ? 1 : 0
    value ??= 1 - key
  } else if (names.length === 0) width = row.cells.length
  if (key === value) throw invalid(place, 'the keys and the values would come from the same column', hint)
  const ttlMs = names[key] === 'ttlms' || names[value] === 'ttlms' ? undefined : indexOf('ttlms')
  const unused = row.cells.filter((_, at) => names[at] && ![key, value, ttlMs].includes(at))
  if (unused.length > 0) warn(place, `these columns are not imported: ${unused.map(quoted).join(', ')}`)
  return { width, key, value, ttlMs }
}

/** The columns of a table whose rows are stored whole. */
function findFields(header: Row | undefined, keyField: string) {
  if (!header) {
    throw new KvError('BadRequest', '--key-field needs a header, which names the fields', {
      hint: 'add a header to the file, or choose columns by number with --key-column and --value-column',
    })
  }
  const place = `line ${header.line}`
  const fields = header.cells.map((cell) => cell.trim())
  const seen = new Set<string>()
  for (const field of fields.filter(isFilled)) {
    if (seen.has(field)) throw invalid(place, `two columns are named ${quoted(field)}`, 'rename one of them')
    seen.add(field)
  }
  const key = seen.has(keyField) ? fields.indexOf(keyField) : namesOf(header).indexOf(normalise(keyField))
  if (key < 0)
    throw invalid(place, `there is no column ${quoted(keyField)}`, `give --key-field one of ${quotedList([...seen])}`)
  return { width: fields.findLastIndex(isFilled) + 1, key, value: undefined, ttlMs: undefined }
}

const isName = (column: string | undefined): column is string => column !== undefined && !/^\d+$/.test(column)
const normalise = (name: string): string => name.trim().toLowerCase()
export const namesOf = ({ cells }: Row): string[] => cells.map(normalise)
