/**
 * The checksum and decompression of LevelDB's files. The native libraries get their binaries as optional dependencies,
 * which `npm install --omit=optional` leaves out and some platforms lack. Slower JavaScript libraries then take over.
 */
import { createRequire } from 'node:module'

const require = createRequire(import.meta.url)

function nativeOrPortable<T>(native: () => T, portable: () => T): T {
  try {
    return native()
  } catch {
    return portable()
  }
}

/** CRC-32C, as an unsigned number. */
export const checksum = nativeOrPortable<(bytes: Uint8Array) => number>(
  () => (require('@node-rs/crc32') as typeof import('@node-rs/crc32')).crc32c,
  () => {
    const { buf } = require('crc-32/crc32c') as typeof import('crc-32')
    return (bytes) => buf(bytes) >>> 0
  },
)

/** @throws if the block is not valid Snappy */
export const uncompressSnappy = nativeOrPortable<(block: Buffer) => Buffer>(
  () => {
    const { uncompressSync } = require('snappy') as typeof import('snappy')
    return (block) => uncompressSync(block, { asBuffer: true }) as Buffer
  },
  () => (require('snappyjs') as { uncompress: (block: Buffer) => Buffer }).uncompress,
)
