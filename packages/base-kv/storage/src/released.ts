import type { RequestedEntries } from './engine.ts'
import type { ReleasedStorage } from './released-storage.ts'
import * as working from './storage.ts'

export type {
  ReleasedDataStore as DataStore,
  ReleasedRangeData as RangeData,
  ReleasedStorage as Storage,
} from './released-storage.ts'

/** A variable that holds the result can also take a program's own storage. */
type Opener<Open extends (...args: never) => unknown> = (...args: Parameters<Open>) => Promise<ReleasedStorage>
export const openStorage: Opener<typeof working.openStorage> = working.openStorage
export const openStorageOver: Opener<typeof working.openStorageOver> = working.openStorageOver
export const openMemoryStorage: Opener<typeof working.openMemoryStorage> = working.openMemoryStorage

/** @deprecated Use `RequestedEntries`. */
export type WantedEntries = RequestedEntries
