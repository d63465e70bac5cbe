/**
 * Compresses values when a file is rewritten, since LevelDB would have compressed them too. A new value is written as it is,
 * so that the log and the data can share it.
 */
import { constants, crc32, zstdCompressSync } from 'node:zlib'
import { keyBytes } from '../data/key-text.ts'
import type { LiveValue, MovedValue } from './separated-database.ts'
import type { ValueDisk } from './value-disk.ts'

const FASTEST = { params: { [constants.ZSTD_c_compressionLevel]: 1 } }
/** A compressed value is slower to read, so it must be smaller than this share of its size. */
const SHARE_MAX = 7 / 8
const PROBED_VALUES = 8
const PROBED_BYTES = 4 * 1024

/** Estimates the share of their bytes that these values of one file would take after `compress`; 1 if that is not worth it. */
export async function compressedShare(disk: ValueDisk, live: readonly LiveValue[]): Promise<number> {
  const stride = Math.ceil(live.length / PROBED_VALUES)
  const probed = live.filter((_, at) => at % stride === 0)
  let shares = 0
  for (const { reference } of probed) {
    const middle = Buffer.allocUnsafe(Math.min(reference.length, PROBED_BYTES))
    // The start of a media file or an archive can be padding.
    const offset = reference.offset + ((reference.length - middle.length) >> 1)
    const isNew = !reference.isFinal && (await disk.load(reference.file, offset, middle, 'scan'))
    shares += isNew ? Math.min(1, zstdCompressSync(middle, FASTEST).length / middle.length) : 1
  }
  return shares < SHARE_MAX * probed.length ? shares / probed.length : 1
}

/** A corrupt value stays as it is, so that the scrub still finds it. */
export function compress(moved: MovedValue): MovedValue {
  const { entry, reference, value } = moved
  if (reference.isFinal) return moved
  const keyChecksum = crc32(keyBytes(entry.key))
  const packed = crc32(value, keyChecksum) === entry.checksum ? zstdCompressSync(value, FASTEST) : value
  const final = { ...moved, reference: { ...reference, isFinal: true } }
  if (packed.length >= SHARE_MAX * value.length) return final
  return { ...final, entry: { ...entry, checksum: crc32(packed, keyChecksum) }, value: packed }
}
