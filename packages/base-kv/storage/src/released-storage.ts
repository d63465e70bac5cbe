/** The storage as released programs may implement it. Only released signatures name these types. */
import { isProxy } from 'node:util/types'
import { type RangeId, withMembers, type WithOptional } from '@base-kv/base/internal'
import type { DataStore, RangeData, ReadAhead } from './data/data-port.ts'
import { EngineStorage } from './engine-storage.ts'
import type { Storage } from './ports.ts'

export interface ReleasedRangeData extends WithOptional<RangeData, 'areReadsSlow' | 'readAhead'> {}

export interface ReleasedDataStore extends Omit<DataStore, 'range'> {
  range(range: RangeId): ReleasedRangeData
}

export interface ReleasedStorage extends Omit<Storage, 'data'> {
  readonly data: ReleasedDataStore
}

const NOTHING_TO_LOAD: ReadAhead = { load: () => null, has: () => true, use: (run) => run() }

/** A program's own ranges never count as slow, so they are read at once. */
export function completeStorage(storage: ReleasedStorage): Storage {
  if (storage instanceof EngineStorage && !isProxy(storage)) return storage
  const defaults = { areReadsSlow: false, readAhead: () => NOTHING_TO_LOAD }
  const range = (id: RangeId): RangeData => withMembers<RangeData>(storage.data.range(id), defaults)
  return withMembers<Storage>(storage, {}, { data: withMembers<DataStore>(storage.data, {}, { range }) })
}
