/**
 * Keeps the size samples of large ranges in the `data` database, so that a start need not scan them.
 *
 * A flush writes the buckets of a sample that have changed, and a header that names the range record of the same batch. The
 * sample may be newer than that record, which is harmless because the entries in between are applied again. A release
 * without samples may have advanced the record alone. The header then no longer matches, and the sample is dropped.
 */
import { type Boundary, KvError, type RangeId, rangeIdFromBytes, sameBoundary } from '@base-kv/base'
import { ByteWriter, decodeRecord, encodeRecord } from '../byte-codec.ts'
import type { EngineBatch, Pair } from '../engine.ts'
import { dataKeys } from './data-keys.ts'
import { keyBytes, keyText } from './key-text.ts'
import type { StoredRange } from './range-record.ts'
import { SAMPLE_BUCKETS, SizeSample } from './size-sample.ts'

const VERSION = 1
/** The part number of the header, after those of the buckets. */
const HEADER = SAMPLE_BUCKETS

/** By range: its sample, or null if the records on disk are outdated or unreadable. */
export type FoundSamples = ReadonlyMap<RangeId, SizeSample | null>

/** The state of a range in memory, which may be ahead of the flush. */
interface Sampled {
  readonly sample: SizeSample
  readonly stored: StoredRange
}

export class SavedSamples {
  /** The ranges that have records on disk. */
  readonly #saved: Set<RangeId>
  readonly #ranges: ReadonlyMap<RangeId, Sampled>

  constructor(found: FoundSamples, ranges: ReadonlyMap<RangeId, Sampled>) {
    this.#saved = new Set(found.keys())
    this.#ranges = ranges
  }

  /** Call it for each range record in a batch. */
  put(batch: EngineBatch, range: RangeId, stored: StoredRange): void {
    const current = this.#ranges.get(range)
    // After a split or merge that this batch does not include, the sample is of other keys.
    if (!current?.sample.isPrecise || !sameBoundary(boundaryOf(current.stored), boundaryOf(stored))) return
    const put = (part: number, body: ByteWriter): void => {
      const key = dataKeys.sample(range, part)
      batch.put(key, encodeRecord(VERSION, key, body.take()))
    }
    for (const [bucket, sizes] of current.sample.takeChangedBuckets()) {
      const body = new ByteWriter()
      for (const [key, size] of sizes) body.bytes(keyBytes(key)).u32(size)
      put(bucket, body)
    }
    const { localSlot, record } = stored
    put(HEADER, new ByteWriter().u64(localSlot).u64(record.applied.index).u64(current.sample.thresholdBytes))
    this.#saved.add(range)
  }

  /** Deletes the records of the ranges that are gone. */
  dropUnused(batch: EngineBatch): void {
    for (const range of this.#saved) {
      if (this.#ranges.has(range)) continue
      for (let part = 0; part <= HEADER; part++) batch.del(dataKeys.sample(range, part))
      this.#saved.delete(range)
    }
  }
}

const boundaryOf = ({ record }: StoredRange): Boundary => record.boundary

/** @param pairs all of `dataKeys.samples` */
export function decodeSamples(pairs: readonly Pair[], ranges: ReadonlyMap<RangeId, StoredRange>): FoundSamples {
  const records = new Map<RangeId, Uint8Array[]>()
  for (const [key, value] of pairs) {
    const range = rangeIdFromBytes(key, 1)
    records.getOrInsertComputed(range, () => [])[key.at(-1) as number] = value
  }
  return new Map([...records].map(([range, parts]) => [range, decodeSample(range, parts, ranges.get(range))]))
}

function decodeSample(range: RangeId, parts: readonly Uint8Array[], stored?: StoredRange): SizeSample | null {
  const read = (part: number): ReturnType<typeof decodeRecord> =>
    decodeRecord('a size sample', VERSION, dataKeys.sample(range, part), parts[part] ?? new Uint8Array(0))
  try {
    const header = read(HEADER)
    if (header.u64() !== stored?.localSlot || header.u64() !== stored.record.applied.index) return null
    const sizes: [string, number][] = []
    for (let bucket = 0; bucket < SAMPLE_BUCKETS; bucket++)
      for (const body = read(bucket); !body.isAtEnd;) sizes.push([keyText(body.bytes()), body.u32()])
    return SizeSample.restore(header.u64(), sizes)
  } catch (thrown) {
    // A scan rebuilds the sample.
    if (thrown instanceof KvError) return null
    throw thrown
  }
}
