/** Values with metadata: their form in memory, and the trailer that follows the value on disk, in snapshots and in digests. */
import { KvError } from '@base-kv/base'
import { asBuffer } from '../byte-codec.ts'
import type { Pair, PairMeta } from '../engine.ts'

export interface VersionedValue extends PairMeta {
  readonly value: Uint8Array
}

/** Plain bytes if the pair was written without metadata. */
export type StoredValue = Uint8Array | VersionedValue

export const isPlain = (stored: StoredValue): stored is Uint8Array => ArrayBuffer.isView(stored)

export const valueOf = (stored: StoredValue): Uint8Array => (isPlain(stored) ? stored : stored.value)

/** The size of the value, even if a read has left it out. */
export const valueBytes = (stored: StoredValue): number =>
  isPlain(stored) ? stored.length : (stored.omittedBytes ?? stored.value.length)

export const withMeta = (value: Uint8Array, meta: PairMeta | undefined): StoredValue =>
  meta === undefined ? value : { value, revision: meta.revision, attributes: meta.attributes }

export const toPair = (key: Uint8Array, stored: StoredValue): Pair =>
  isPlain(stored) ? [key, stored] : [key, stored.value, stored]

/** The trailer is the attributes, their length (u16) and the revision (f64), little-endian. */
const FIXED_BYTES = 10

/** Set in a packed value length when the value ends in a trailer. */
export const HAS_META = 2 ** 31

export const metaBytes = (meta: PairMeta | undefined): number =>
  meta === undefined ? 0 : FIXED_BYTES + (meta.attributes?.length ?? 0)

/** @returns the offset after the trailer */
export function writeMeta(out: Buffer, at: number, { revision, attributes }: PairMeta): number {
  const length = attributes?.length ?? 0
  if (attributes) out.set(attributes, at)
  return out.writeDoubleLE(revision, out.writeUInt16LE(length, at + length))
}

/**
 * Splits the first `length` bytes into value and trailer.
 * @throws KvError Corrupt
 */
export function readVersioned(bytes: Uint8Array, length = bytes.length): VersionedValue {
  const data = asBuffer(bytes)
  const fixedAt = length - FIXED_BYTES
  const valueEnd = fixedAt < 0 ? -1 : fixedAt - data.readUInt16LE(fixedAt)
  if (valueEnd < 0) throw new KvError('Corrupt', 'the metadata of a pair is truncated')
  return {
    value: data.subarray(0, valueEnd),
    revision: data.readDoubleLE(fixedAt + 2),
    attributes: valueEnd === fixedAt ? null : data.subarray(valueEnd, fixedAt),
  }
}
