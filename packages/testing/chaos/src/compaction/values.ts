/** Large, incompressible values that identify the put that wrote them. */
import { createHash } from 'node:crypto'
import type { KeyState } from './model.ts'

/** 128 values fill one LevelDB table. */
export const VALUE_BYTES = 64 * 1024
const VERSION_BYTES = 4
const OFFSETS = 1024 * 1024
/** Odd, so that consecutive versions use all offsets before one repeats. */
const OFFSET_STEP = 40_503

const noise: Buffer = createHash('shake128', { outputLength: OFFSETS + VALUE_BYTES }).digest()

function bodyOf(version: number): Buffer {
  const offset = (version * OFFSET_STEP) % OFFSETS
  return noise.subarray(offset, offset + VALUE_BYTES - VERSION_BYTES)
}

export function encodeValue(version: number): Buffer {
  const header = Buffer.alloc(VERSION_BYTES)
  header.writeUInt32BE(version)
  return Buffer.concat([header, bodyOf(version)])
}

/** Verifies every byte. */
export function decodeValue(value: Uint8Array | null | undefined): KeyState {
  if (value === null || value === undefined) return null
  if (value.length !== VALUE_BYTES) return 'corrupt'
  const version = new DataView(value.buffer, value.byteOffset).getUint32(0)
  return bodyOf(version).equals(value.subarray(VERSION_BYTES)) ? version : 'corrupt'
}
