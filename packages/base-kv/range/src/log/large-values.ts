/** Tells the log which entries are worth a value file, because the data will refer to most of their bytes there. */
import { KvError } from '@base-kv/base'
import type { EntryTest } from '@base-kv/storage'
import type { Coprocessor } from '../apply/coprocessor.ts'
import { decodeCommands, isControlEntry } from './command-batch.ts'

export const largeValueTest =
  (coprocessor: Coprocessor): EntryTest =>
  (entry, valueBytesMin) => {
    if (!coprocessor.largeValueBytes || isControlEntry(entry)) return false
    let bytes = 0
    try {
      decodeCommands(
        entry.data,
        (_, body) => (bytes += coprocessor.largeValueBytes?.(body, valueBytesMin) ?? 0),
        (_, bodyBytes) => bodyBytes >= valueBytesMin,
      )
    } catch (thrown) {
      // A corrupt entry is reported when it is applied.
      if (!(thrown instanceof KvError)) throw thrown
    }
    return 2 * bytes > entry.data.length
  }
