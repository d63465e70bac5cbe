/** Reads database `data` at start: the range records, their size samples, and which slots have pairs. */
import { KvError, rangeIdFromBytes, type RangeId, type ReplicaId } from '@base-kv/base'
import { dataKeys } from './data-keys.ts'
import type { FoundData } from './data-store.ts'
import { pairs } from '../view-reads.ts'
import type { Engine, Pair } from '../engine.ts'
import { allSlots, decodeAbsorbed, decodeRange, type StoredRange } from './range-record.ts'
import { decodeSamples } from './saved-samples.ts'
import { readNextSlot, slotsOnDisk } from './slots.ts'

export interface RecoveredData extends FoundData {
  readonly ranges: Map<RangeId, StoredRange>
  /** Absorbed replicas, whose logs may still exist. */
  readonly absorbed: Map<RangeId, ReplicaId>
}

/** @throws KvError BadConfig for a format newer than this build's */
export async function recoverData(engine: Engine): Promise<RecoveredData> {
  await using view = engine.readView()
  const ranges = new Map<RangeId, StoredRange>()
  const absorbed = new Map<RangeId, ReplicaId>()
  const corrupt = new Map<RangeId, string>()
  const decodeInto = <T>(
    into: Map<RangeId, T>,
    [key, value]: Pair,
    decode: (range: RangeId, value: Uint8Array) => T,
  ): void => {
    const range = rangeIdFromBytes(key, 1)
    try {
      into.set(range, decode(range, value))
    } catch (thrown) {
      if (!(thrown instanceof KvError) || thrown.code !== 'Corrupt') throw thrown
      corrupt.set(range, thrown.message)
    }
  }
  for await (const pair of pairs(view, dataKeys.ranges)) decodeInto(ranges, pair, decodeRange)
  const samples: Pair[] = []
  for await (const pair of pairs(view, { start: dataKeys.allAbsorbed.start, end: dataKeys.samples.end })) {
    if (Buffer.compare(pair[0], dataKeys.samples.start) < 0) decodeInto(absorbed, pair, decodeAbsorbed)
    else samples.push(pair)
  }
  // The pairs of a range with an unreadable record would look unreferenced. Keep them for inspection.
  const slots = corrupt.size > 0 ? [] : await slotsOnDisk(view)
  const referenced = [...ranges.values()].flatMap(allSlots)
  const nextSlot = Math.max(readNextSlot(engine), ...referenced.map((slot) => slot + 1))
  return { ranges, absorbed, corrupt, nextSlot, slots, samples: decodeSamples(samples, ranges) }
}
