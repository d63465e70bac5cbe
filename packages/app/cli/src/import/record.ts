/** What the readers of all import formats share. */
import { coerceQuantity, KvError, limits, toKvError } from '@base-kv/base'
import type { LiteralFlag } from '../commands/key-flags.ts'

/** A JSON escape takes six characters per byte. */
export const RECORD_CHARS_MAX = 6 * (limits.keyBytesMax + limits.valueBytesCeiling) + 1024

const LISTED_NAMES_MAX = 20

export const KEY_FIELD_HINT = 'add --key-field NAME to store each whole record as JSON under the key in that field'

export type Format = 'jsonl' | 'etcd' | 'consul' | 'csv' | 'env' | 'json'

export interface ReadFlags extends LiteralFlag {
  readonly from?: Format
  readonly encoding?: string
  readonly prefix?: string
  readonly lastWins?: boolean
  readonly keyField?: string
  readonly delimiter?: string
  readonly header?: string
  readonly keyColumn?: string
  readonly valueColumn?: string
  readonly nested?: 'json' | 'flatten'
  readonly leased?: string
  readonly emptyValues?: boolean
}

/** Text that can be read several times: to recognise its format, to check it, and to write it. */
export interface Input {
  /** The last part of the path; undefined for a pipe. */
  readonly fileName: string | undefined
  /** Starts at the beginning. */
  text(): AsyncIterable<string>
  /** Announces that the next reading is the last, so that a pipe's data need not be kept. */
  stopKeeping(): void
}

export interface ImportRecord {
  /** Such as `line 3` or `line 1, item 3`. */
  readonly place: string
  readonly key: Uint8Array
  readonly value: Uint8Array
  readonly ttlMs?: number | undefined
  /** The wall time at which the key expires. */
  readonly expiresAtMs?: number | undefined
}

/** Reports that something is left out or may surprise. Equal messages are counted and printed once. */
export type Warn = (place: string, message: string) => void

/** @throws KvError BadRequest, possibly after the last record */
export type Reader = (input: Input, flags: ReadFlags, warn: Warn) => AsyncIterable<ImportRecord>

export const invalid = (place: string, message: string, hint: string): KvError =>
  new KvError('BadRequest', `${place}: ${message}`, { hint })

export function atPlace(place: string, cause: unknown): KvError {
  const { code, message, hint } = toKvError(cause)
  return new KvError(code, `${place}: ${message}`, { hint, cause })
}

export const quoted = (text: string): string => JSON.stringify(text.length > 60 ? `${text.slice(0, 60)}…` : text)

export const quotedList = (names: readonly string[]): string =>
  `${names.slice(0, LISTED_NAMES_MAX).map(quoted).join(', ')}${names.length > LISTED_NAMES_MAX ? ', …' : ''}`

export const countLineBreaks = (text: string): number => text.match(/\r\n?|\n/g)?.length ?? 0

/** Other programs give `hex:` and `base64:` no meaning, so their text is stored as it is. */
export function textBytes(place: string, text: string): Uint8Array {
  if (text.isWellFormed()) return Buffer.from(text)
  throw invalid(place, 'the text is not valid Unicode', 'remove the unpaired surrogate escape')
}

/** @returns undefined unless the field is exactly what a base64 encoder writes */
export function decodeBase64(field: unknown): Uint8Array | undefined {
  // Buffer.from skips invalid characters, so the result is encoded again and compared.
  const bytes = typeof field === 'string' ? Buffer.from(field, 'base64') : undefined
  return bytes?.toString('base64') === field ? bytes : undefined
}

export function ttlField(place: string, field: unknown): number | undefined {
  if (field == null) return undefined
  const { ttlMinMs, ttlMaxMs } = limits
  const ttlMs = coerceQuantity('ttlMs', field)
  if (typeof ttlMs === 'number' && Number.isInteger(ttlMs) && ttlMs >= ttlMinMs && ttlMs <= ttlMaxMs) return ttlMs
  throw invalid(place, `"ttlMs" must be an integer from ${ttlMinMs} to ${ttlMaxMs}`, 'omit it for a permanent key')
}
