/** Large, incompressible values that identify the put that wrote them. */
import { createHash } from 'node:crypto'
import type { KeyState } from './model.ts'

/** Most values are just small enough to stay in LevelDB. */
const SMALL_BYTES = 4_000
const LARGE_BYTES = 64 * 1024
/** One version in this many goes to a value file, which is a third of the bytes. */
const LARGE_EVERY = 32
export const MEAN_VALUE_BYTES = SMALL_BYTES + (LARGE_BYTES - SMALL_BYTES) / LARGE_EVERY
const VERSION_BYTES = 4
const OFFSETS = 1024 * 1024
/** Odd, so that consecutive versions use all offsets before one repeats. */
const OFFSET_STEP = 40_503

const noise: Buffer = createHash('shake128', { outputLength: OFFSETS + LARGE_BYTES }).digest()

export const valueBytes = (version: number): number => (version % LARGE_EVERY === 0 ? LARGE_BYTES : SMALL_BYTES)

function bodyOf(version: number): Buffer {
  const offset = (version * OFFSET_STEP) % OFFSETS
  return noise.subarray(offset, offset + valueBytes(version) - VERSION_BYTES)
}

export function encodeValue(version: number): Buffer {
  const header = Buffer.alloc(VERSION_BYTES)
  header.writeUInt32BE(version)
  return Buffer.concat([header, bodyOf(version)])
}

/** Verifies every byte. */
export function decodeValue(value: Uint8Array | null | undefined): KeyState {
  if (value === null || value === undefined) return null
  if (value.length < VERSION_BYTES) return 'corrupt'
  const version = new DataView(value.buffer, value.byteOffset).getUint32(0)
  return bodyOf(version).equals(value.subarray(VERSION_BYTES)) ? version : 'corrupt'
}
