/**
 * Converts range and store IDs to and from their 16 bytes. The same few occur in every message, so conversions are cached,
 * and a lookup allocates nothing.
 */
import {
  type RangeId,
  rangeIdFromBytes,
  rangeIdToBytes,
  type StoreId,
  storeIdFromBytes,
  storeIdToBytes,
} from '@base-kv/base'

export const ID_BYTES = 16
const CACHE_MAX = 100_000

function idEncoder<Id>(encode: (id: Id) => Uint8Array): (id: Id) => Uint8Array {
  const byId = new Map<Id, Uint8Array>()
  return (id) => {
    let bytes = byId.get(id)
    if (bytes === undefined) {
      if (byId.size >= CACHE_MAX) byId.clear()
      bytes = encode(id)
      byId.set(id, bytes)
    }
    return bytes
  }
}

/** Reads the ID at `at`. The caller has checked that 16 bytes are there. */
type IdDecoder<Id> = (bytes: Uint8Array, at?: number) => Id

function idDecoder<Id>(decode: (bytes: Uint8Array) => Id): IdDecoder<Id> {
  const byHash = new Map<number, { a: number; b: number; c: number; d: number; id: Id }>()
  return (bytes, at = 0) => {
    const a = wordAt(bytes, at)
    const b = wordAt(bytes, at + 4)
    const c = wordAt(bytes, at + 8)
    const d = wordAt(bytes, at + 12)
    const hash = mix(mix(mix(a, b), c), d)
    const known = byHash.get(hash)
    if (known !== undefined && known.a === a && known.b === b && known.c === c && known.d === d) return known.id
    if (byHash.size >= CACHE_MAX) byHash.clear()
    const id = decode(bytes.subarray(at, at + ID_BYTES))
    byHash.set(hash, { a, b, c, d, id })
    return id
  }
}

const mix = (hash: number, word: number): number => Math.imul(hash, 0x0100_0193) ^ word

const wordAt = (bytes: Uint8Array, at: number): number =>
  ((bytes[at] as number) << 24) |
  ((bytes[at + 1] as number) << 16) |
  ((bytes[at + 2] as number) << 8) |
  (bytes[at + 3] as number)

export const storeOf: IdDecoder<StoreId> = idDecoder(storeIdFromBytes)
export const rangeOf: IdDecoder<RangeId> = idDecoder(rangeIdFromBytes)

export const wireStore: (store: StoreId) => Uint8Array = idEncoder(storeIdToBytes)
export const wireRange: (range: RangeId) => Uint8Array = idEncoder(rangeIdToBytes)
