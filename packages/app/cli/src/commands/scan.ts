import { KvError, parseNumber } from '@base-kv/base'
import { type KeyValue, type ScanRange, showText } from '@base-kv/client/internal'
import { jsonText, parseFormat, print, rawOutput, screenFor, yamlText } from '../output/print.ts'
import { endWhenReaderLeaves } from '../output/standard-output.ts'
import { pagedTable } from '../output/table.ts'
import { parseConsistency, type ReadFlags, reading, withKeys } from './data.ts'
import { METADATA_COLUMNS, metadataCells, showMetadata, type SpanFlags, spanOf, writeOut } from './key-flags.ts'

export interface ScanFlags extends ReadFlags, SpanFlags {
  readonly count?: boolean
  readonly limit?: string
  readonly keysOnly?: boolean
  readonly reverse?: boolean
  readonly snapshot?: boolean
}

export async function scan(flags: ScanFlags): Promise<void> {
  const format = parseFormat(flags.output)
  const options = { consistency: parseConsistency(flags.consistency), snapshot: flags.snapshot ?? false }
  const { keysOnly = false, metadata = false } = flags
  const range: ScanRange = {
    keysOnly,
    reverse: flags.reverse ?? false,
    metadata,
    ...spanOf(flags),
    ...(flags.limit === undefined ? {} : { limit: parseLimit(flags.limit) }),
  }
  if (flags.count) {
    const count = await withKeys(flags, (client) => reading(() => client.count(range, options)))
    // Like `get`, prints the bare number unless a format is requested.
    return print(parseFormat(flags.output, 'raw'), {
      json: { count },
      table: () => `${count}\n`,
      raw: () => `${count}\n`,
    })
  }
  endWhenReaderLeaves()
  const show = (item: KeyValue) => ({ ...showPair(item), ...(metadata && showMetadata(item)) })
  const showPair = ({ key, value }: KeyValue) => ({
    key: showText(key),
    ...(keysOnly ? {} : { value: showText(value) }),
  })
  await withKeys(flags, (client) =>
    reading(async () => {
      const pages = client.scanPages(range, options)
      // Every format is written page by page, so memory use does not depend on the number of keys.
      if (format === 'raw') return write(pages, (page) => rawOutput(rawLines(page, keysOnly)))
      if (format === 'json') return writeJsonList(pages, show)
      if (format === 'yaml')
        return write(
          pages,
          (page) => yamlText(page.map(show)),
          () => '[]\n',
        )
      const lines = pagedTable(['KEY', ...(keysOnly ? [] : ['VALUE']), ...(metadata ? METADATA_COLUMNS : [])], {
        screen: screenFor(format),
        truncated: keysOnly ? [] : ['VALUE'],
      })
      return write(
        pages,
        (page) =>
          lines(page.map((item) => [...Object.values(showPair(item)), ...(metadata ? metadataCells(item) : [])])),
        () => lines([]),
      )
    }),
  )
}

/** A list as `JSON.stringify(…, null, 2)` would write it. */
async function writeJsonList(pages: AsyncIterable<KeyValue[]>, show: (item: KeyValue) => unknown): Promise<void> {
  let before = '[\n'
  await write(pages, (page) => {
    const text = page.map((item) => jsonText(show(item)).replaceAll(/^/gm, '  ')).join(',\n')
    const output = before + text
    before = ',\n'
    return output
  })
  process.stdout.write(before === '[\n' ? '[]\n' : '\n]\n')
}

function rawLines(page: readonly KeyValue[], keysOnly: boolean): Buffer {
  const newline = Buffer.from('\n')
  const tab = Buffer.from('\t')
  return Buffer.concat(page.flatMap(({ key, value }) => (keysOnly ? [key, newline] : [key, tab, value, newline])))
}

/** Waits for a slow reader of our output before it asks for more. */
async function write(
  pages: AsyncIterable<KeyValue[]>,
  encode: (page: readonly KeyValue[]) => string | Uint8Array | Promise<string>,
  ifEmpty = () => '',
): Promise<void> {
  let isEmpty = true
  for await (const page of pages) {
    isEmpty = false
    await writeOut(await encode(page))
  }
  if (isEmpty) process.stdout.write(ifEmpty())
}

function parseLimit(text: string): number {
  const limit = parseNumber(text) ?? Number.NaN
  if (Number.isInteger(limit) && limit >= 1 && limit <= 0xffff_ffff) return limit
  throw new KvError('BadRequest', `--limit ${text} is invalid`, { hint: 'use a positive integer' })
}
