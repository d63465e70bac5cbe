/** Pairs in transit: key length (u32, little-endian), key, value length, value, and the metadata trailer if there is one. */
import { KvError } from '@base-kv/base'
import { asBuffer } from '../byte-codec.ts'
import type { Pair } from '../engine.ts'
import { HAS_META, metaBytes, readVersioned, toPair, writeMeta } from './pair-meta.ts'

export function packPairs(pairs: readonly Pair[]): Buffer {
  let length = 0
  for (const [key, value, meta] of pairs) length += 8 + key.length + value.length + metaBytes(meta)
  const packed = Buffer.allocUnsafe(length)
  let at = 0
  for (const [key, value, meta] of pairs) {
    at = packed.writeUInt32LE(key.length, at)
    packed.set(key, at)
    at = packed.writeUInt32LE(value.length + (meta ? HAS_META + metaBytes(meta) : 0), at + key.length)
    packed.set(value, at)
    at += value.length
    if (meta) at = writeMeta(packed, at, meta)
  }
  return packed
}

/**
 * The pairs are views on `bytes`.
 * @throws KvError Corrupt
 */
export function unpackPairs(bytes: Uint8Array): Pair[] {
  const packed = asBuffer(bytes)
  const pairs: Pair[] = []
  let at = 0
  const skip = (length: number): number => {
    if (at + length > packed.length) throw new KvError('Corrupt', 'a chunk of pairs is truncated')
    at += length
    return at - length
  }
  const take = (length: number): Buffer => packed.subarray(skip(length), at)
  while (at < packed.length) {
    const key = take(packed.readUInt32LE(skip(4)))
    const length = packed.readUInt32LE(skip(4))
    pairs.push(toPair(key, length < HAS_META ? take(length) : readVersioned(take(length - HAS_META))))
  }
  return pairs
}
