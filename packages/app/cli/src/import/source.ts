/** Chooses the reader for the input of `import`, and applies the checks that all formats share. */
import { KvError, limits } from '@base-kv/base'
import { bytesOf } from '../commands/key-flags.ts'
import { readCsv } from './csv.ts'
import { readEnv } from './env.ts'
import { readJsonDocuments } from './json-documents.ts'
import { readJsonLines } from './json-lines.ts'
import { readJsonObject } from './json-object.ts'
import { readConsul, readEtcd } from './other-stores.ts'
import { recognise } from './recognise.ts'
import {
  type Format,
  type ImportRecord,
  type Input,
  invalid,
  quoted,
  type Reader,
  type ReadFlags,
  type Warn,
} from './record.ts'
import { SeenKeys } from './seen-keys.ts'

const CHUNK_KEYS = 1024
const CHUNK_BYTES = 4 * 1024 * 1024

const READERS: Record<Format, Reader> = {
  jsonl: readJsonLines,
  etcd: readEtcd,
  consul: readConsul,
  csv: readCsv,
  env: readEnv,
  json: readJsonObject,
}
/** The readers for `--key-field`. */
const DOCUMENT_READERS: Partial<Record<Format, Reader>> = {
  jsonl: readJsonDocuments,
  json: readJsonDocuments,
  csv: readCsv,
}
/** People edit these files, so a second value for a key is probably a mistake. In an export, it is the newer value. */
const EDITED: readonly Format[] = ['csv', 'env', 'json']
const FORMAT_FLAGS = [
  ['delimiter', '--delimiter', 'csv'],
  ['header', '--header', 'csv'],
  ['keyColumn', '--key-column', 'csv'],
  ['valueColumn', '--value-column', 'csv'],
  ['nested', '--nested', 'json'],
  ['leased', '--leased', 'etcd'],
  ['emptyValues', '--empty-values', 'etcd'],
] as const

export interface Summary {
  readonly count: number
  /** The record with the largest value. Undefined if there is none. */
  readonly largest: ImportRecord | undefined
  readonly warnings: readonly string[]
}

export interface Source {
  /** Undefined for base-kv's own format in a pipe, which may have any length and is checked as it arrives. */
  readonly summary: Summary | undefined
  readonly chunks: AsyncIterable<ImportRecord[]>
}

/**
 * Reads the input once before it returns, so that an invalid one changes nothing.
 * @param onLateWarning receives the warnings about an input that has no summary
 * @throws KvError BadRequest
 */
export async function openSource(
  input: Input,
  given: ReadFlags,
  onLateWarning: (warning: string) => void,
): Promise<Source> {
  const { format, ...implied } = given.from ? { format: given.from } : await recognise(input, given)
  const flags: ReadFlags = { ...implied, ...given }
  for (const [name, flag, owner] of FORMAT_FLAGS) {
    if (flags[name] === undefined || owner === format) continue
    throw new KvError('BadRequest', `${flag} applies only to the ${owner} format`, {
      hint: `remove it, or use --from ${owner}`,
    })
  }
  const hasDocuments = flags.keyField !== undefined
  const reader = (hasDocuments ? DOCUMENT_READERS : READERS)[format]
  if (!reader) {
    throw new KvError('BadRequest', `--key-field does not apply to the ${format} format`, {
      hint: 'remove it, or use --from json or --from csv',
    })
  }
  const prefix = bytesOf(flags.prefix ?? '', flags)
  const read: Read = (warn) => withPrefix(prefix, reader(input, flags, warn))
  const isStreamed = input.fileName === undefined && format === 'jsonl' && !hasDocuments
  const refusesDuplicates = !flags.lastWins && (hasDocuments || EDITED.includes(format))
  const summary = isStreamed ? undefined : await checkAll(read, refusesDuplicates ? new SeenKeys() : undefined)
  input.stopKeeping()
  const warn: Warn = summary ? () => {} : (place, message) => onLateWarning(`${place}: ${message}`)
  return { summary, chunks: inChunks(read(warn)) }
}

/** Reads the input from its beginning. */
type Read = (warn: Warn) => AsyncIterable<ImportRecord>

async function checkAll(read: Read, seen: SeenKeys | undefined): Promise<Summary> {
  const warnings = new Map<string, { place: string; more: number }>()
  const warn: Warn = (place, message) => {
    const earlier = warnings.get(message)
    if (earlier) earlier.more++
    else warnings.set(message, { place, more: 0 })
  }
  let count = 0
  let largest: ImportRecord | undefined
  for await (const record of read(warn)) {
    if (seen && !seen.add(record))
      await refuseConflict(
        record,
        read(() => {}),
      )
    count++
    if (!largest || record.value.length > largest.value.length) largest = record
  }
  return {
    count,
    largest,
    warnings: [...warnings].map(
      ([message, { place, more }]) => `${place}${more ? ` and ${more} more` : ''}: ${message}`,
    ),
  }
}

/** Only digests are kept, so the earlier record with this key is found by reading the input again. */
async function refuseConflict({ place, key, ttlMs }: ImportRecord, all: AsyncIterable<ImportRecord>): Promise<void> {
  for await (const earlier of all) {
    if (Buffer.compare(earlier.key, key) !== 0) continue
    const difference = earlier.ttlMs === ttlMs ? 'value' : 'TTL'
    const name = quoted(Buffer.from(key).toString())
    throw invalid(
      place,
      `the key ${name} has another ${difference} on ${earlier.place}`,
      'remove one of the two, or add --last-wins',
    )
  }
}

/** Also checks the sizes, because a key must not be empty without the prefix, nor too long with it. */
async function* withPrefix(prefix: Uint8Array, records: AsyncIterable<ImportRecord>): AsyncGenerator<ImportRecord> {
  for await (const record of records) {
    const { place, key, value } = record
    if (key.length === 0) throw invalid(place, 'the key is empty', 'add a key, or remove the entry')
    if (prefix.length + key.length > limits.keyBytesMax)
      throw invalid(place, `the key has more than ${limits.keyBytesMax} bytes`, 'shorten it')
    if (value.length > limits.valueBytesCeiling)
      throw invalid(place, `the value has more than ${limits.valueBytesCeiling} bytes`, 'divide it among several keys')
    yield prefix.length === 0 ? record : { ...record, key: Buffer.concat([prefix, key]) }
  }
}

async function* inChunks(records: AsyncIterable<ImportRecord>): AsyncGenerator<ImportRecord[]> {
  let chunk: ImportRecord[] = []
  let bytes = 0
  for await (const record of records) {
    chunk.push(record)
    bytes += record.key.length + record.value.length
    if (chunk.length < CHUNK_KEYS && bytes < CHUNK_BYTES) continue
    yield chunk
    chunk = []
    bytes = 0
  }
  yield chunk
}
