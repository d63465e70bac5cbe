/** Checks that no reference is without its value, and counts what happens to the value files of one store. */
import type { Storage, ValueSeparation } from '@base-kv/storage'
import { must } from '../checkers/violation.ts'
import type { StoreCoverage } from './coverage.ts'
import { observe } from './observe.ts'

/** The process that has opened the storage. */
interface Owner {
  readonly host: string
  later(delayMs: number, run: () => void): unknown
}

export function watchValueFiles(storage: Storage, process: Owner, coverage: StoreCoverage): void {
  const { files, databases } = (storage as Storage & { readonly values: ValueSeparation }).values
  const noteRead = (file: number, isFound: boolean): void => {
    if (isFound && !files.find(file)) coverage.add('retiredValueRead')
    // The store would handle an exception of the read itself.
    if (!isFound)
      process.later(0, () => must('values are kept', false, () => `${process.host} misses a value in file ${file}`))
  }
  observe(files.disk, 'read', (isFound, file) => noteRead(file, isFound))
  observe(files.disk, 'load', (loading, file, _offset, _into, reader) => {
    // A get has no pin, and reads its key again if the file has vanished.
    if (reader !== 'get')
      loading.then(
        (isFound) => noteRead(file, isFound),
        () => {},
      )
  })
  observe(files.disk, 'remove', () => coverage.add('valueFileRemoved'))
  observe(files, 'placeOf', (place) => place && coverage.add('valueShared'))
  observe(files, 'retire', (_none, file) => files.pinsOf(file).length > 0 && coverage.add('valueFileRetiredUnderView'))
  observe(databases.log, 'move', () => coverage.add('logValuesMoved'))
  observe(databases.data, 'move', () => coverage.add('dataValuesMoved'))
}
