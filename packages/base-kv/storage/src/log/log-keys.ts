/**
 * Keys of database `log`. The first byte gives the type.
 *
 *   m            meta: format version, next log id, batch number
 *   r <range>    replica: id, term, vote, log id, snapshot point, reason for corruption
 *   t <range>    tombstone: highest replica id destroyed here, whether another range has its keys
 *   i <range>    installing: a snapshot or a new replica written to only one database so far
 *   h <range>    half: the right half of a split whose data may not be on disk yet
 *   e <log id> <index>   entry
 *   v            the reverse index of value files (values/reverse-index.ts)
 *
 * Entries are keyed by a log ID (8 bytes, never reused) instead of the range. A log that is reset by a snapshot or
 * re-created gets a new ID, so leftover entries of the old one cannot be mistaken for its own.
 */
import { rangeIdToBytes, type RangeId } from '@base-kv/base'
import { readU64, writeU64 } from '../byte-codec.ts'

const letter = (text: string): number => text.charCodeAt(0)
const ENTRY = letter('e')

const meta = (name: string): Uint8Array => Buffer.from(`m${name}`)
const ofRange = (kind: string, range: RangeId): Uint8Array => Buffer.concat([Buffer.from(kind), rangeIdToBytes(range)])

export const logKeys = {
  format: meta('format'),
  nextLogId: meta('next'),
  number: meta('number'),
  replica: (range: RangeId): Uint8Array => ofRange('r', range),
  tombstone: (range: RangeId): Uint8Array => ofRange('t', range),
  installing: (range: RangeId): Uint8Array => ofRange('i', range),
  half: (range: RangeId): Uint8Array => ofRange('h', range),
  replicas: { start: Buffer.from('r'), end: Buffer.from('s') },
  tombstones: { start: Buffer.from('t'), end: Buffer.from('u') },
  installations: { start: Buffer.from('i'), end: Buffer.from('j') },
  halves: { start: Buffer.from('h'), end: Buffer.from('i') },
  entries: { start: Buffer.from('e'), end: Buffer.from('f') },
  /** The per-range and meta records, which all sort after the entries. */
  records: { start: Buffer.from('h'), end: Buffer.from('u') },
} as const

/** @param key an earlier result, to overwrite */
export function entryKey(logId: number, index: number, key: Buffer = Buffer.allocUnsafe(17)): Buffer {
  key[0] = ENTRY
  writeU64(key, logId, 1)
  writeU64(key, index, 9)
  return key
}

export function readEntryKey(key: Buffer): { readonly logId: number; readonly index: number } {
  return { logId: readU64(key, 1), index: readU64(key, 9) }
}
