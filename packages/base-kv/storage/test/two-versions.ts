/** A closed store whose newer table overwrites or deletes every key of an older one. */
import { open as openFile, readdir, readFile, stat, utimes } from 'node:fs/promises'
import { join } from 'node:path'
import { TableReader } from '../src/raw/table-reader.ts'
import { bytes, newReplica, open, R1 } from './fixtures.ts'

const KEYS = 2000

/** @returns the path of the newer table */
export async function writeTwoVersions(directory: string): Promise<string> {
  for (const version of ['old', 'new']) {
    const storage = await open(directory)
    if (version === 'old') await storage.createReplica(R1, newReplica())
    const data = storage.data.range(R1)
    for (let i = 0; i < KEYS; i++) {
      if (version === 'new' && i % 10 === 0) data.delete('user', `key${10_000 + i}`)
      else data.put('user', `key${10_000 + i}`, bytes(version.padEnd(100, '.')))
    }
    data.setApplied(data.record.applied)
    await storage.close()
  }
  // LevelDB turns its write-ahead log into a table when it opens.
  await (await open(directory)).close()
  const tables = (await readdir(join(directory, 'data'))).filter((name) => name.endsWith('.ldb'))
  return join(directory, 'data', tables.sort().at(-1)!)
}

/** Makes the middle block fail to decompress, in place: LevelDB may have the file open. */
export async function breakBlock(table: string): Promise<void> {
  await using reader = await TableReader.open(table, (await stat(table)).size)
  const blocks = await reader.dataBlocks()
  if (typeof blocks === 'string') throw new Error(blocks)
  const file = await openFile(table, 'r+')
  await file.write(Buffer.alloc(64), 0, 64, blocks[blocks.length >> 1]!.offset)
  await file.close()
}

/**
 * Flips the bit that turns a put into a delete, in place and without a trace in the file's metadata. The block still parses, and
 * only its checksum shows the change.
 * @returns the key
 */
export async function hideKey(table: string): Promise<string> {
  const { atime, mtime } = await stat(table)
  // The first key of a block is stored whole, and is followed by LevelDB's type.
  // oxlint-disable-next-line no-control-regex
  const puts = [...(await readFile(table, 'latin1')).matchAll(/(key\d{5})\x01/g)]
  const put = puts[puts.length >> 1]!
  await using file = await openFile(table, 'r+')
  await file.write(Buffer.of(0), 0, 1, put.index + put[0].length - 1)
  await utimes(table, atime, new Date(mtime.getTime() - 1))
  return put[1]!
}
