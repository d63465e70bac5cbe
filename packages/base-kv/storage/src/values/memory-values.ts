/** Value files in memory, for tests and simulations. They outlive a store, as a disk does. */
import { assert } from '@base-kv/base'
import type { ValueDisk } from './value-disk.ts'

/** How long the operations of one process take. A promise that never settles stands for a crash. */
export interface MemoryValuesTiming {
  write(): Promise<void>
  read(): Promise<void>
}

export class MemoryValues {
  readonly files = new Map<number, Buffer>()

  get bytes(): number {
    return this.files.values().reduce((sum, { length }) => sum + length, 0)
  }

  open(timing: MemoryValuesTiming): ValueDisk {
    const { files } = this
    const appending = new Set<number>()
    const read: ValueDisk['read'] = (file, offset, into) => {
      const bytes = files.get(file)?.subarray(offset, offset + into.length)
      if (bytes) into.set(bytes)
      return bytes?.length === into.length
    }
    return {
      list: async () => new Map(files.entries().map(([file, { length }]) => [file, length])),
      append: async (file, values) => {
        assert(appending.has(file) === files.has(file), 'a file is appended to only between its creation and its seal')
        appending.add(file)
        const before = files.get(file) ?? Buffer.alloc(0)
        const after = Buffer.concat([before, ...values])
        // A crash before the sync leaves a part of the bytes.
        files.set(file, after.subarray(0, (before.length + after.length) >> 1))
        await timing.write()
        files.set(file, after)
      },
      seal: async (file) => void appending.delete(file),
      read,
      load: (file, offset, into) => timing.read().then(() => read(file, offset, into)),
      remove: (file) => timing.write().then(() => void files.delete(file)),
      close: async () => {},
    }
  }
}
