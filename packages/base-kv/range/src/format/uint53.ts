/**
 * Integers below 2^53 as eight little-endian bytes. Reading two 32-bit halves keeps small values as V8 small integers,
 * which need no allocation and are fast as map keys.
 */
import { assert, KvError } from '@base-kv/base'

const HALF = 2 ** 32

export function writeWide(view: DataView, at: number, value: number): void {
  assert(value >= 0 && value < 2 ** 53, 'what is written can be read')
  view.setUint32(at, value % HALF, true)
  view.setUint32(at + 4, value < HALF ? 0 : Math.floor(value / HALF), true)
}

/** @throws KvError Corrupt if the number is 2^53 or more */
export const readWide = (view: DataView, at: number): number =>
  joinHalves(view.getUint32(at, true), view.getUint32(at + 4, true))

/** `writeWide` for paths on which creating a DataView would cost more than the write. */
export function writeWideTo(bytes: Buffer, at: number, value: number): void {
  assert(value >= 0 && value < 2 ** 53, 'what is written can be read')
  bytes.writeUInt32LE(value >>> 0, at)
  bytes.writeUInt32LE(value < HALF ? 0 : Math.floor(value / HALF), at + 4)
}

export const readWideFrom = (bytes: Buffer, at: number): number =>
  joinHalves(bytes.readUInt32LE(at), bytes.readUInt32LE(at + 4))

function joinHalves(low: number, high: number): number {
  if (high === 0) return low
  if (high >= 2 ** 21) throw new KvError('Corrupt', 'a number is over 2^53')
  return low + high * HALF
}
