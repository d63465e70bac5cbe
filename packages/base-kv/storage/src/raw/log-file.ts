/**
 * LevelDB's log and MANIFEST format: 32 KiB blocks of records, each with a masked CRC-32C, a length and a type (full,
 * first, middle or last). LevelDB silently skips corrupt blocks; this parser reports them.
 *
 * A torn write is not corruption. Writes are synced one at a time, so only the last batch can be torn: the file ends
 * inside it or, if a power cut persisted the length but not the contents, it has zeroed sectors. Any other bad record
 * was changed after it was written.
 */
import { asBuffer } from '../byte-codec.ts'
import { crc32c, mask, unmask } from './crc32c.ts'
import { countEmptySectors } from './empty-sector.ts'

export const BLOCK = 32 * 1024
const HEADER = 7
const FULL = 1
const FIRST = 2
const MIDDLE = 3
const LAST = 4

export interface LogFile {
  /** The file ends inside a batch. */
  readonly torn: boolean
  /** What is wrong, with its offset; null for nothing. */
  readonly corruption: string | null
}

/**
 * Calls `visit` with each complete logical record and the offset after it, in order, up to the first fault.
 * @param bytes begins at a block boundary
 * @param from the offset of a logical record
 */
export function parseLogFile(bytes: Uint8Array, visit: (record: Buffer, end: number) => void, from = 0): LogFile {
  const file = asBuffer(bytes)
  let parts: Buffer[] = []
  let batchAt = 0
  let at = from
  while (at < file.length) {
    if (BLOCK - (at % BLOCK) < HEADER) {
      const next = at + BLOCK - (at % BLOCK)
      if (file.subarray(at, next).some((byte) => byte !== 0))
        return classifyFault(file, at, at, 'a block trailer is not empty')
      at = next
      continue
    }
    if (parts.length === 0) batchAt = at
    const record = readRecord(file, at)
    if (record === 'cut off') {
      // A corrupt length looks the same, but only the last record can be torn.
      if (!batchBegins(file, at + 1)) return { torn: true, corruption: null }
      return { torn: false, corruption: `record at ${at}: its length exceeds the file, but other records follow` }
    }
    if (typeof record === 'string') return classifyFault(file, batchAt, at, record)
    const { type, payload, end } = record
    const continues = type === MIDDLE || type === LAST
    if (continues !== parts.length > 0)
      return classifyFault(file, batchAt, at, 'it does not continue the record before')
    if (type === FULL) visit(payload, end)
    else parts.push(payload)
    if (type === LAST) {
      visit(Buffer.concat(parts), end)
      parts = []
    }
    at = end
  }
  return { torn: parts.length > 0, corruption: null }
}

/** A log file with these logical records. */
export function encodeLogFile(records: readonly Uint8Array[]): Buffer {
  const parts: Buffer[] = []
  let room = BLOCK
  for (const record of records) {
    for (let at = 0, isFirst = true; at < record.length; isFirst = false) {
      if (room < HEADER) {
        parts.push(Buffer.alloc(room))
        room = BLOCK
      }
      const payload = record.subarray(at, at + room - HEADER)
      at += payload.length
      const part = Buffer.concat([Buffer.alloc(HEADER), payload])
      part.writeUInt16LE(payload.length, 4)
      part[6] = at === record.length ? (isFirst ? FULL : LAST) : isFirst ? FIRST : MIDDLE
      part.writeUInt32LE(mask(crc32c(part, 6, part.length)))
      parts.push(part)
      room -= part.length
    }
  }
  return Buffer.concat(parts)
}

interface PhysicalRecord {
  readonly type: number
  readonly payload: Buffer
  readonly end: number
}

/** @returns a string for a corrupt record, which is 'cut off' if the file ends inside it */
function readRecord(file: Buffer, at: number): PhysicalRecord | string {
  if (at + HEADER > file.length) return 'cut off'
  const end = at + HEADER + file.readUInt16LE(at + 4)
  const type = file[at + 6] as number
  if (end > at - (at % BLOCK) + BLOCK) return 'it is longer than its block'
  if (end > file.length) return 'cut off'
  if (unmask(file.readUInt32LE(at)) !== crc32c(file, at + 6, end)) return 'it fails its checksum'
  if (type < FULL || type > LAST) return `it has the unknown type ${type}`
  return { type, payload: file.subarray(at + HEADER, end), end }
}

/** Shorter runs of zeros also end intact records, as the high bytes of a number. */
const EMPTY_BYTES_MIN = 16

/**
 * Classifies a fault in the batch at `batchAt` as a torn write or corruption. If in doubt it is corruption: that
 * mistake costs a replica, while the other loses acknowledged writes.
 */
function classifyFault(file: Buffer, batchAt: number, at: number, what: string): LogFile {
  const hasGap = countEmptySectors(file.subarray(batchAt), batchAt, EMPTY_BYTES_MIN) > 0
  const unfinished = !batchBegins(file, at + 1) && hasGap
  return { torn: unfinished, corruption: unfinished ? null : `record at ${at}: ${what}` }
}

/** Whether a valid first or full record exists at or after `from`. */
function batchBegins(file: Buffer, from: number): boolean {
  const block = from - (from % BLOCK)
  // In the faulty block, the next record may start anywhere. Every later block begins with a record.
  for (let at = from; at < Math.min(block + BLOCK, file.length); at++) if (begins(readRecord(file, at))) return true
  for (let next = block + BLOCK; next < file.length; next += BLOCK) {
    for (let at = next; at < next + BLOCK - HEADER;) {
      const record = readRecord(file, at)
      if (begins(record)) return true
      if (typeof record === 'string') break
      at = record.end
    }
  }
  return false
}

function begins(record: PhysicalRecord | string): boolean {
  return typeof record !== 'string' && (record.type === FULL || record.type === FIRST)
}
