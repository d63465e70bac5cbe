/** The files of a journal. */
import { closeSync, openSync, readSync } from 'node:fs'
import { KvError } from '@base-kv/base'
import type { FileName } from './frame.ts'
import type { Place } from './positions.ts'

/** The journal files among `names`, oldest first. */
export function journalFiles(names: readonly string[]): (FileName & { readonly text: string })[] {
  return names.toSorted().flatMap((text) => {
    const [, first, salt] = /^(\d{16})-([0-9a-f]{8})\.log$/.exec(text) ?? []
    return first && salt ? [{ text, first: Number(first), salt: Number.parseInt(salt, 16) }] : []
  })
}

/**
 * Entries of one file, in the order of `places`.
 * @throws KvError Corrupt when the file ends before one of them
 */
export function readEntries(path: string, places: readonly Place[]): Buffer[] {
  const file = openSync(path, 'r')
  try {
    return places.map(({ at, length }) => {
      const entry = Buffer.allocUnsafe(length)
      const count = readSync(file, entry, 0, length, at)
      if (count < length) throw new KvError('Corrupt', `${path} ends at ${at + count}, expected ${at + length}`)
      return entry
    })
  } finally {
    closeSync(file)
  }
}
