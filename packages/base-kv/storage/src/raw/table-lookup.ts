/** Finds a key in one table file of a closed database, reading only the index and one block. */
import { KvError } from '@base-kv/base'
import { KEY_SUFFIX, sequenceOf } from './manifest.ts'
import { readEntries } from './table-file.ts'
import { TableReader } from './table-reader.ts'
import { TYPE_PUT } from './write-batch.ts'

export interface KeyVersion {
  readonly sequence: number
  /** null for a delete. */
  readonly value: Uint8Array | null
}

/**
 * @returns the table's newest version of the key, if any.
 * @throws KvError Corrupt, or the error of a failed read
 */
export async function lookUp(path: string, size: number, key: Uint8Array): Promise<KeyVersion | undefined> {
  const corrupt = new KvError('Corrupt', `${path} has an invalid block`)
  const isAtOrAfter = (stored: Uint8Array): boolean => Buffer.compare(stored.subarray(0, -KEY_SUFFIX), key) >= 0
  await using table = await TableReader.open(path, size)
  const blocks = await table.dataBlocks()
  if (typeof blocks === 'string') throw corrupt
  // A block's limit may lie after its last key, so the key can also begin the next block.
  for (const block of blocks.filter(({ limit }) => isAtOrAfter(limit))) {
    const bytes = await table.block(block)
    const entries = typeof bytes === 'string' ? undefined : readEntries(bytes)
    if (entries === undefined) throw corrupt
    const entry = entries.find(([stored]) => isAtOrAfter(stored))
    if (entry === undefined) continue
    const [stored, value] = entry
    if (Buffer.compare(stored.subarray(0, -KEY_SUFFIX), key) !== 0) return undefined
    return { sequence: sequenceOf(stored), value: stored.at(-KEY_SUFFIX) === TYPE_PUT ? value : null }
  }
  return undefined
}
