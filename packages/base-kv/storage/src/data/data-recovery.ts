/** Reads database `data` at start: the range records, and which slots have pairs. */
import { KvError, rangeIdFromBytes, type RangeId, type ReplicaId } from '@base-kv/base/internal'
import { dataKeys } from './data-keys.ts'
import type { FoundData } from './data-store.ts'
import { pairs } from '../log/log-recovery.ts'
import type { Engine, IterateOptions } from '../engine.ts'
import { decodeAbsorbed, decodeRange, type StoredRange } from './range-record.ts'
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
  const readAll = async <T>(
    bounds: IterateOptions,
    into: Map<RangeId, T>,
    read: (range: RangeId, value: Uint8Array) => T,
  ) => {
    for await (const [key, value] of pairs(view, bounds)) {
      const range = rangeIdFromBytes(key, 1)
      try {
        into.set(range, read(range, value))
      } catch (thrown) {
        if (!(thrown instanceof KvError) || thrown.code !== 'Corrupt') throw thrown
        corrupt.set(range, thrown.message)
      }
    }
  }
  await readAll(dataKeys.ranges, ranges, decodeRange)
  await readAll(dataKeys.allAbsorbed, absorbed, decodeAbsorbed)
  // The pairs of a range with an unreadable record would look unreferenced. Keep them for inspection.
  const slots = corrupt.size > 0 ? [] : await slotsOnDisk(view)
  const referenced = [...ranges.values()].flatMap(({ segments, localSlot }) => [
    localSlot,
    ...segments.map((segment) => segment.slot),
  ])
  const nextSlot = Math.max(readNextSlot(engine), ...referenced.map((slot) => slot + 1))
  return { ranges, absorbed, corrupt, nextSlot, slots }
}
