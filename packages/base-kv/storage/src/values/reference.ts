/**
 * What a database stores in place of a record whose value is in a value file. Little-endian.
 *
 *   mark u8, file u32, offset u32, length u32, size u32, final u8, head length u8, head, tail, mark u8, CRC-32 over the key and all of that
 *
 * The record is its head, its value and its tail, and has a checksum of its own. No record can be mistaken for a reference,
 * because each has a version where a reference has one of its marks.
 */
import { constants, crc32, zstdDecompressSync } from 'node:zlib'
import { KvError } from '@base-kv/base'
import { asBuffer } from '../byte-codec.ts'

const MARK = 0xfe
const HEAD_AT = 19
const TRAILER = 5

/** Bytes of a value file. */
export interface Place {
  readonly file: number
  readonly offset: number
  readonly length: number
}

export interface Reference extends Place {
  /** Of the value. The bytes of its place are compressed if they are fewer. */
  readonly size: number
  /** Whether it is compressed, or has turned out not to be worth that. */
  readonly isFinal: boolean
  readonly head: Uint8Array
  readonly tail: Uint8Array
}

export const isReference = (stored: Uint8Array): boolean =>
  stored[0] === MARK && stored[stored.length - TRAILER] === MARK

export function encodeReference(key: Uint8Array, reference: Reference): Uint8Array {
  const { file, offset, length, size, isFinal, head, tail } = reference
  const end = HEAD_AT + head.length + tail.length
  const bytes = Buffer.allocUnsafe(end + TRAILER)
  bytes[0] = bytes[end] = MARK
  bytes.writeUInt32LE(file, 1)
  bytes.writeUInt32LE(offset, 5)
  bytes.writeUInt32LE(length, 9)
  bytes.writeUInt32LE(size, 13)
  bytes.writeUInt8(Number(isFinal), 17)
  bytes.writeUInt8(head.length, 18)
  bytes.set(head, HEAD_AT)
  bytes.set(tail, HEAD_AT + head.length)
  bytes.writeUInt32LE(crc32(bytes.subarray(0, end + 1), crc32(key)), end + 1)
  return bytes
}

/** @throws KvError Corrupt */
export function decodeReference(key: Uint8Array, stored: Uint8Array): Reference {
  const bytes = asBuffer(stored)
  const end = bytes.length - TRAILER
  if (end < HEAD_AT || bytes.readUInt32LE(end + 1) !== crc32(bytes.subarray(0, end + 1), crc32(key)))
    throw new KvError('Corrupt', 'a reference to a value file fails its checksum')
  const tailAt = HEAD_AT + bytes.readUInt8(18)
  return {
    file: bytes.readUInt32LE(1),
    offset: bytes.readUInt32LE(5),
    length: bytes.readUInt32LE(9),
    size: bytes.readUInt32LE(13),
    isFinal: bytes[17] === 1,
    head: bytes.subarray(HEAD_AT, tailAt),
    tail: bytes.subarray(tailAt, end),
  }
}

/** A buffer for head, value and tail, and the part of it into which the bytes of the place are to be read. */
export function allocateRecord({ head, length, tail }: Reference): { record: Uint8Array; value: Uint8Array } {
  const record = Buffer.allocUnsafe(head.length + length + tail.length)
  record.set(head)
  record.set(tail, head.length + length)
  return { record, value: record.subarray(head.length, head.length + length) }
}

/**
 * The whole record of a reference.
 * @param stored its head, the bytes of its place and its tail
 * @throws KvError Corrupt
 */
export function expandRecord({ head, length, size, tail }: Reference, stored: Uint8Array): Uint8Array {
  if (length === size) return stored
  try {
    const options = { chunkSize: size + constants.Z_MIN_CHUNK, maxOutputLength: size }
    return Buffer.concat([head, zstdDecompressSync(stored.subarray(head.length, head.length + length), options), tail])
  } catch (cause) {
    throw new KvError('Corrupt', 'a value in a value file cannot be decompressed', { cause })
  }
}
