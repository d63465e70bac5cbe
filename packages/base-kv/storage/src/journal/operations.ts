/** A frame's body: a list of log entries and a list of records (all other keys). */
import { KvError } from '@base-kv/base'
import { readU64 } from '../byte-codec.ts'

// Entries: log id (8), index (8), length (4), the entry. Dropped ones: log id, first index, DROP, last index (8).
const ENTRY_HEADER = 20
const DROP = 0xffffffff
// Records: key length (1), value length (4), key, value. A delete has length DELETED; an empty key starts a checkpoint.
const RECORD_HEADER = 5
const DELETED = 0xffffffff

export interface EntryVisitor {
  /** `at` is the entry's offset in the list. */
  entry(logId: number, index: number, at: number, length: number): void
  /** Entries [from, to] are gone. */
  drop(logId: number, from: number, to: number): void
}

export interface RecordVisitor {
  /** A null value deletes. Both arguments are views of the list. */
  record(key: Buffer, value: Buffer | null): void
  /** Starts a checkpoint: all records follow, and earlier ones are obsolete. */
  restart(): void
}

/** @throws KvError Corrupt */
export function readEntryList(list: Buffer, visitor: EntryVisitor): void {
  let at = 0
  while (at + ENTRY_HEADER <= list.length) {
    const logId = readU64(list, at)
    const index = readU64(list, at + 8)
    const length = list.readUInt32BE(at + 16)
    at += ENTRY_HEADER
    const body = at
    at += length === DROP ? 8 : length
    if (at > list.length) break
    if (length === DROP) visitor.drop(logId, index, readU64(list, body))
    else visitor.entry(logId, index, body, length)
  }
  if (at !== list.length) throw new KvError('Corrupt', 'a list of entries ends too early')
}

/** @throws KvError Corrupt */
export function readRecordList(list: Buffer, visitor: RecordVisitor): void {
  let at = 0
  while (at + RECORD_HEADER <= list.length) {
    const valueAt = at + RECORD_HEADER + list.readUInt8(at)
    const length = list.readUInt32BE(at + 1)
    const key = list.subarray(at + RECORD_HEADER, valueAt)
    at = length === DELETED ? valueAt : valueAt + length
    if (at > list.length) break
    if (key.length === 0) visitor.restart()
    else visitor.record(key, length === DELETED ? null : list.subarray(valueAt, at))
  }
  if (at !== list.length) throw new KvError('Corrupt', 'a list of records ends too early')
}
