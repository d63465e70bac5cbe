/** The two engines of a store as the rest of the storage sees them: with whole records, wherever their values are. */
import { KvError } from '@base-kv/base'
import type { Engine, EngineSlice, EngineView, LogEngine, Pace, RequestedEntries } from '../engine.ts'
import { entryKey } from '../log/log-keys.ts'
import { pairs } from '../view-reads.ts'
import { decodeReference, isReference } from './reference.ts'
import { SeparatedBatch, SeparatedLogBatch } from './separated-batch.ts'
import type { SeparatedDatabase } from './separated-database.ts'
import { SeparatedView } from './separated-view.ts'
import type { ValueFiles } from './value-files.ts'

/** The size of a span's values is extrapolated from this many of its pairs. */
const MEASURED_PAIRS = 1000

type Value = Uint8Array | undefined

export function separatedLog(engine: LogEngine, database: SeparatedDatabase, files: ValueFiles): LogEngine {
  return {
    ...engine,
    entries: (logId, wanted) => readEntries(engine, files, logId, wanted),
    batch: () => new SeparatedLogBatch(engine.batch(), database),
    readView: viewsOf(engine, database, files),
  }
}

/** @param verify checks the values that the keys of the slices refer to */
export function separatedData(
  engine: Engine,
  database: SeparatedDatabase,
  files: ValueFiles,
  verify: (slices: readonly EngineSlice[], pace: Pace) => Promise<void>,
): Engine {
  const get = (key: Uint8Array, keepsReference?: boolean): Value => {
    const stored = engine.get(key)
    return stored && !keepsReference && isReference(stored) ? files.read(decodeReference(key, stored)) : stored
  }
  const load = async (key: Uint8Array, keepsReference?: boolean): Promise<Value> => {
    const stored = await engine.load?.(key)
    if (!stored || keepsReference || !isReference(stored)) return stored
    try {
      return await files.load(decodeReference(key, stored), 'get')
    } catch (thrown) {
      // The value may have been moved meanwhile. A get on the event loop cannot be overtaken.
      if (thrown instanceof KvError && thrown.code === 'Corrupt') return get(key)
      throw thrown
    }
  }
  return {
    ...engine,
    get,
    ...(engine.load && { load }),
    batch: () => new SeparatedBatch(engine.batch(), database),
    readView: viewsOf(engine, database, files),
    approximateSize: (start, end) =>
      files.isEmpty ? engine.approximateSize(start, end) : sizeWithValues(engine, { start, end }),
    async checkFiles(slices, pace) {
      await engine.checkFiles(slices, pace)
      if (!files.isEmpty) await verify(slices, pace)
    },
  }
}

function viewsOf(
  engine: Pick<Engine, 'readView'>,
  { reads }: SeparatedDatabase,
  files: ValueFiles,
): (slices?: readonly EngineSlice[]) => EngineView {
  const deps = { files, reads, estimate: { pairBytes: 0 } }
  // A view that opens before the first file sees no reference.
  return (slices) => (files.isEmpty ? engine.readView(slices) : new SeparatedView(engine.readView(slices), deps))
}

function readEntries(
  engine: LogEngine,
  files: ValueFiles,
  logId: number,
  wanted: RequestedEntries,
): readonly Uint8Array[] {
  if (files.isEmpty) return engine.entries(logId, wanted)
  const records: Uint8Array[] = []
  for (let index = wanted.from, bytes = 0; index <= wanted.to; index++) {
    const [stored] = engine.entries(logId, { from: index, to: index, bytesMax: 0 })
    if (!stored) break
    const reference = isReference(stored) ? decodeReference(entryKey(logId, index), stored) : null
    bytes += (reference ?? stored).length
    if (records.length > 0 && bytes > wanted.bytesMax) break
    const record = reference ? files.read(reference) : stored
    if (reference) files.share(record.subarray(reference.head.length), reference)
    records.push(record)
  }
  return records
}

async function sizeWithValues(engine: Engine, slice: EngineSlice): Promise<number> {
  const tableBytes = await engine.approximateSize(slice.start, slice.end)
  const seen = { pairs: 0, storedBytes: 0, valueBytes: 0 }
  await using view = engine.readView([slice])
  for await (const [key, stored] of pairs(view, slice)) {
    seen.storedBytes += key.length + stored.length
    if (isReference(stored)) seen.valueBytes += decodeReference(key, stored).length
    if (++seen.pairs === MEASURED_PAIRS)
      return Math.round(tableBytes + seen.valueBytes * Math.max(1, tableBytes / seen.storedBytes))
  }
  return tableBytes + seen.valueBytes
}
