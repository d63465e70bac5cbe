/** The keys and values of the default workload. */
import { randomBytes } from 'node:crypto'
import { KEY_BYTES, VALUE_BYTES } from '../call-body.ts'
import type { BatchShape } from '../suites.ts'

export const DEFAULT_KEYS = 200_000
const ZIPF_EXPONENT = 0.99
/** A prime above any key count, so that multiplying by it permutes the keys. */
const SCATTER = 2_654_435_761
const noise = randomBytes(4 * 1024 * 1024)
let valueCount = 0

export const keyOf = (index: number): Buffer => Buffer.from(String(index).padStart(KEY_BYTES, '0'), 'latin1')

export const uniform = (count: number): number => Math.floor(Math.random() * count)

/** A permutation of the indexes below `count`, which takes neighbours far apart. */
export const scattered = (index: number, count: number): number => (index * SCATTER) % count

/** The index of the first key of a range, when `ranges` ranges have equal shares of `keys` keys. */
const rangeStart = (range: number, keys: number, ranges: number): number => Math.floor((range * keys) / ranges)

/** The boundaries between those ranges. */
export const splitKeys = (keys: number, ranges: number): Buffer[] =>
  Array.from({ length: ranges - 1 }, (_, at) => keyOf(rangeStart(at + 1, keys, ranges)))

/** Returns the indexes of a batch's distinct random keys. etcd rejects a transaction that writes one key twice. */
export function batchIndexes(keys: number, { puts, ranges }: BatchShape): number[] {
  const chosen = new Set<number>()
  while (chosen.size < puts) chosen.add(uniform(ranges ?? keys))
  if (ranges === undefined) return [...chosen]
  return [...chosen].map((range) => {
    const start = rangeStart(range, keys, ranges)
    return start + uniform(rangeStart(range + 1, keys, ranges) - start)
  })
}

/** A value that differs from all earlier ones: its key, a serial number, then incompressible bytes. */
export function valueFor(key: Buffer): Buffer {
  const from = uniform(noise.length - VALUE_BYTES)
  const value = Buffer.allocUnsafe(VALUE_BYTES)
  noise.copy(value, 0, from, from + VALUE_BYTES)
  value.set(key)
  value.writeUInt32BE(++valueCount, KEY_BYTES)
  return value
}

export const isValueFor = (key: Buffer, value: Uint8Array | null | undefined): boolean =>
  value?.length === VALUE_BYTES && key.equals(value.subarray(0, KEY_BYTES))

/** Returns a sampler of key indexes with Zipfian popularity. The popular keys are scattered over the key space. */
export function zipfian(count: number): () => number {
  let total = 0
  const cumulative = Float64Array.from({ length: count }, (_, rank) => (total += (rank + 1) ** -ZIPF_EXPONENT))
  return () => {
    const target = Math.random() * total
    let low = 0
    let high = count - 1
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((cumulative[middle] as number) < target) low = middle + 1
      else high = middle
    }
    return scattered(low, count)
  }
}
