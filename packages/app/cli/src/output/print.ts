import { KvError } from '@base-kv/base'
import { escapeControls, escapeOutput } from './escape.ts'

const formats = ['table', 'json', 'yaml', 'raw'] as const
export type Format = (typeof formats)[number]

/** The same answer in the four forms; `raw` is bytes for programs. */
export interface Answer {
  readonly json: unknown
  table(): string
  raw(): string | Uint8Array
}

/** @throws KvError BadRequest */
export function parseFormat(text: string | undefined): Format {
  if (text === undefined) return process.stdout.isTTY ? 'table' : 'json'
  const format = formats.find((one) => one === text)
  if (format) return format
  throw new KvError('BadRequest', `unknown output format "${text}"`, { hint: `choose one of ${formats.join(', ')}` })
}

/** Writes to standard output. */
export async function print(format: Format, answer: Answer): Promise<void> {
  switch (format) {
    case 'table':
      process.stdout.write(escapeOutput(answer.table()))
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
