import { KvError } from '@base-kv/base'
import { asTyped } from '../program-name.ts'
import { escapeControls, escapeOutput } from './escape.ts'

export const formats = ['table', 'wide', 'json', 'yaml', 'raw'] as const
export type Format = (typeof formats)[number]

/** The terminal that a table is shortened for. */
export interface Screen {
  /** Infinity if the terminal does not report its size. */
  readonly columns: number
}

export const isTable = (format: Format): boolean => format === 'table' || format === 'wide'

/** Null for `-o wide` and for a pipe, which get complete tables. */
export const screenFor = (format: Format): Screen | null =>
  format === 'table' && process.stdout.isTTY ? { columns: process.stdout.columns || Infinity } : null

/** The format of the table that `print` is rendering, if any. */
let rendering: Format | null = null

/** The screen of a table that names none, so that no command can forget to fit its tables. */
export const currentScreen = (): Screen | null => screenFor(rendering ?? 'table')

async function renderTable(format: Format, answer: Answer): Promise<string> {
  rendering = format
  try {
    return await answer.table(currentScreen())
  } finally {
    rendering = null
  }
}

/** The same answer in each format; `raw` is bytes for programs. */
export interface Answer {
  readonly json: unknown
  table(screen: Screen | null): string | Promise<string>
  raw(): string | Uint8Array
}

/**
 * `-o`, else BASE_KV_OUTPUT, else the command's default.
 * @throws KvError BadRequest
 */
export function parseFormat(flag: string | undefined, fallback?: Format): Format {
  const text = flag ?? (process.env.BASE_KV_OUTPUT || undefined)
  if (text === undefined) return fallback ?? (process.stdout.isTTY ? 'table' : 'json')
  const format = formats.find((one) => one === text)
  if (format) return format
  throw new KvError('BadRequest', `unknown output format "${text}"${flag === undefined ? ' in BASE_KV_OUTPUT' : ''}`, {
    hint: `choose one of ${formats.join(', ')}`,
  })
}

/** Other lines may hold user data, which must not be rewritten. */
const HINT_LINE = /^ +hint: .*/gm

/** Writes to standard output. */
export async function print(format: Format, answer: Answer): Promise<void> {
  switch (format) {
    case 'table':
    case 'wide':
      process.stdout.write(escapeOutput((await renderTable(format, answer)).replaceAll(HINT_LINE, asTyped)))
      return
    case 'json':
      process.stdout.write(jsonText(answer.json) + '\n')
      return
    case 'yaml':
      process.stdout.write(await yamlText(answer.json))
      return
    case 'raw':
      process.stdout.write(rawOutput(answer.raw()))
  }
}

export const jsonText = (json: unknown): string => escapeOutput(JSON.stringify(json, null, 2))

export async function yamlText(json: unknown): Promise<string> {
  const { Document, visit } = await import('yaml')
  const document = new Document(json)
  visit(document, {
    Scalar(_key, scalar) {
      // Only double-quoted strings can hold escapes.
      if (typeof scalar.value === 'string' && escapeControls(scalar.value) !== scalar.value)
        scalar.type = 'QUOTE_DOUBLE'
    },
  })
  return escapeOutput(document.toString({ doubleQuotedMinMultiLineLength: Infinity }))
}

/** Raw output is exact in a pipe or file, and escaped on a terminal. */
export const rawOutput = (raw: string | Uint8Array): string | Uint8Array =>
  process.stdout.isTTY ? escapeOutput(Buffer.from(raw).toString()) : raw
