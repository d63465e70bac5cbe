/** Finds a key in one table file of a closed database, reading only the index and one block. */
import { type FileHandle, open } from 'node:fs/promises'
import { KvError } from '@base-kv/base/internal'
import { KEY_SUFFIX, sequenceOf } from './manifest.ts'
import { type BlockHandle, FOOTER, passesChecksum, readEntries, readIndex, readRoots, TRAILER } from './table-file.ts'
import { TYPE_PUT } from './write-batch.ts'

export interface KeyVersion {
  readonly sequence: number
  /** null for a delete. */
  readonly value: Uint8Array | null
}

/** @returns the table's newest version of the key, if any. @throws KvError Corrupt, or the error of a failed read */
export async function lookUp(path: string, size: number, key: Uint8Array): Promise<KeyVersion | undefined> {
  const corrupt = new KvError('Corrupt', `${path} has an invalid block`)
  const isAtOrAfter = (stored: Uint8Array): boolean => Buffer.compare(stored.subarray(0, -KEY_SUFFIX), key) >= 0
  const file = await open(path)
  const parse = async <T>(
    handle: BlockHandle,
    parser: (bytes: Buffer, at: BlockHandle) => T | undefined,
  ): Promise<T> => {
    if (handle.offset + handle.size + TRAILER > size) throw corrupt
    const bytes = await readAt(file, handle.offset, handle.size + TRAILER)
    const at = { offset: 0, size: handle.size }
    const parsed = passesChecksum(bytes, at) ? parser(bytes, at) : undefined
    if (parsed === undefined) throw corrupt
    return parsed
  }
  try {
    const roots = readRoots(await readAt(file, Math.max(0, size - FOOTER), FOOTER))
    if (roots === undefined) throw corrupt
    // A block's limit may lie after its last key, so the key can also begin the next block.
    for (const block of (await parse(roots.index, readIndex)).filter(({ limit }) => isAtOrAfter(limit))) {
      const entry = (await parse(block, readEntries)).find(([stored]) => isAtOrAfter(stored))
      if (entry === undefined) continue
      const [stored, value] = entry
      if (Buffer.compare(stored.subarray(0, -KEY_SUFFIX), key) !== 0) return undefined
      return { sequence: sequenceOf(stored), value: stored.at(-KEY_SUFFIX) === TYPE_PUT ? value : null }
    }
    return undefined
  } finally {
    await file.close()
  }
}

/** Bytes past the end of the file are zeros, which fail their checksum. */
async function readAt(file: FileHandle, offset: number, length: number): Promise<Buffer> {
  return (await file.read(Buffer.alloc(length), 0, length, offset)).buffer
}
