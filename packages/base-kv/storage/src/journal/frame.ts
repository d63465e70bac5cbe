/**
 * The journal's files: a sequence of frames, each an atomic batch.
 *
 * | bytes | big-endian                                                                                   |
 * |-------|----------------------------------------------------------------------------------------------|
 * | 4     | magic                                                                                        |
 * | 4, 4  | length of the entries, of the records                                                        |
 * | 8     | number: one more than that of the frame before, over all files                               |
 * | 4     | number of disk sectors in which the body is all zeros                                        |
 * | 4, 4  | CRC-32 of the entries, of the records                                                        |
 * | 4     | CRC-32 of these 32 bytes, seeded with the file's salt, so a frame inside a value is invalid   |
 *
 * Entries and records have separate checksums, because a lost vote is worse than a lost entry. A torn write is not
 * corruption. Frames were written one at a time, so only the last can be torn: the file ends inside it or, if a power cut
 * persisted the length but not the contents, it has more zeroed sectors than its header records.
 */
import { crc32 } from 'node:zlib'
import { readU64 } from '../byte-codec.ts'
import { countEmptySectors, SECTOR } from '../raw/empty-sector.ts'

const FRAME_HEADER = 36
const MAGIC = Buffer.from('bkvj')

export interface Frame {
  readonly number: number
  /** Null when it fails its checksum. */
  readonly entries: Buffer | null
  /** Where they begin in the file. */
  readonly entriesAt: number
  /** Null when it fails its checksum. */
  readonly records: Buffer | null
  readonly end: number
  /** Whether only part of the frame reached the disk. */
  readonly hasGap: boolean
}

export interface FileEnd {
  /** Where the last whole frame ends. */
  readonly end: number
  /** Number of the frame that is to follow. */
  readonly next: number
  /** A description of the first corruption, or null. */
  readonly corruption: string | null
  /** Whether the corruption may have lost records, not only entries. */
  readonly hidesRecords: boolean
}

export interface FileName {
  /** Number of its first frame. */
  readonly first: number
  readonly salt: number
}

/** Visits a file's frames in order, continuing past corruption. */
export function readFrames(bytes: Uint8Array, { first, salt }: FileName, visit: (frame: Frame) => void): FileEnd {
  const file = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  let at = 0
  let next = first
  let [corruption, hidesRecords]: [string | null, boolean] = [null, false]
  const found = (what: string, records: boolean): void => {
    corruption ??= `frame at ${at}: ${what}`
    hidesRecords ||= records
  }
  for (;;) {
    const frame = frameAt(file, at, salt)
    // A torn frame extends to the end of the file, so nothing after its start is another frame.
    if (frame === CUT_OFF) break
    if (frame !== NO_FRAME && frame.number >= next) {
      if (frame.hasGap && nextFrame(file, frame.end, { salt, next }) < 0) break
      if (frame.number > next) found(`number ${next} is expected, ${frame.number} stands there`, true)
      if (frame.entries === null) found('its entries fail their checksum', false)
      if (frame.records === null) found('its records fail their checksum', true)
      visit(frame)
      at = frame.end
      next = frame.number + 1
      continue
    }
    const following = nextFrame(file, at + 1, { salt, next })
    if (following < 0 && hasEmptyHeader(file, at)) break
    found('it is malformed', true)
    if (following < 0) break
    at = following
  }
  return { end: at, next, corruption, hidesRecords }
}

const CUT_OFF = 'cut off'
const NO_FRAME = 'no frame'

function frameAt(file: Buffer, at: number, salt: number): Frame | typeof CUT_OFF | typeof NO_FRAME {
  if (at + FRAME_HEADER > file.length) return CUT_OFF
  if (!beginsAt(file, at, salt)) return NO_FRAME
  const entriesAt = at + FRAME_HEADER
  const recordsAt = entriesAt + file.readUInt32BE(at + 4)
  const end = recordsAt + file.readUInt32BE(at + 8)
  if (end > file.length) return CUT_OFF
  const entries = file.subarray(entriesAt, recordsAt)
  const records = file.subarray(recordsAt, end)
  const areEntriesIntact = crc32(entries) === file.readUInt32BE(at + 24)
  const areRecordsIntact = crc32(records) === file.readUInt32BE(at + 28)
  return {
    number: readU64(file, at + 12),
    entries: areEntriesIntact ? entries : null,
    entriesAt,
    records: areRecordsIntact ? records : null,
    end,
    hasGap:
      !(areEntriesIntact && areRecordsIntact) &&
      countEmptySectors(file.subarray(entriesAt, end), entriesAt) > file.readUInt32BE(at + 20),
  }
}

/** Whether a sector that holds part of the header was never written. A valid header is non-zero in each. */
function hasEmptyHeader(file: Buffer, at: number): boolean {
  const lastByte = at + FRAME_HEADER - 1
  return countEmptySectors(file.subarray(at, lastByte - (lastByte % SECTOR) + SECTOR), at) > 0
}

/**
 * Finds the next frame at or after `from`. Copies of earlier frames inside values have lower numbers and are skipped.
 */
function nextFrame(
  file: Buffer,
  from: number,
  { salt, next }: { readonly salt: number; readonly next: number },
): number {
  for (let at = file.indexOf(MAGIC, from); at >= 0; at = file.indexOf(MAGIC, at + 1)) {
    if (at + FRAME_HEADER <= file.length && beginsAt(file, at, salt) && readU64(file, at + 12) >= next) return at
  }
  return -1
}

function beginsAt(file: Buffer, at: number, salt: number): boolean {
  return MAGIC.equals(file.subarray(at, at + 4)) && file.readUInt32BE(at + 32) === headerChecksum(file, at, salt)
}

function headerChecksum(file: Buffer, at: number, salt: number): number {
  return crc32(file.subarray(at, at + 32), salt)
}
