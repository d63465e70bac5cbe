/** CRC-32C (Castagnoli) as LevelDB's files use it. */
import { crc32c as checksum } from 'node:zlib'

// @types/node does not declare it yet.
declare module 'node:zlib' {
  function crc32c(data: Uint8Array): number
}

/** The checksum of bytes[from, to). */
export function crc32c(bytes: Uint8Array, from: number, to: number): number {
  return checksum(bytes.subarray(from, to))
}

/** LevelDB stores checksums masked, so that a checksum of data with checksums in it stays strong. */
export function unmask(stored: number): number {
  const rotated = (stored - 0xa282ead8) >>> 0
  return ((rotated >>> 17) | (rotated << 15)) >>> 0
}

export function mask(crc: number): number {
  return (((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0
}
