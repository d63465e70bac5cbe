/** Flips one bit in a table of a stopped node, as a failing medium does. */
import { readFile, stat, utimes, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { liveTables, tableName } from '@base-kv/storage'

/** A put at the start of a block: `s`, a slot of eight bytes, a key of the compaction workload, and LevelDB's type. */
// oxlint-disable-next-line no-control-regex
const PUT = /s\0{6}[^]{2}([a-z]\/\d\d(?:\/\d\d?)?)\x01/g

export interface FlippedBit {
  readonly table: string
  readonly key: string
}

/**
 * Turns a put into a delete, which no checksum but that of the block reveals. It chooses among the tables that LevelDB compacts
 * first, and leaves the file's size and modification time as they were.
 * @returns null if no table has a key
 */
export async function flipBit(database: string, dice: number): Promise<FlippedBit | null> {
  const tables = [...(await liveTables(database))].sort(([, a], [, b]) => a.level - b.level)
  for (const [number] of tables) {
    const table = tableName(number)
    const path = join(database, table)
    const bytes = await readFile(path)
    const { atime, mtimeMs } = await stat(path)
    const puts = [...bytes.toString('latin1').matchAll(PUT)]
    const put = puts[dice % puts.length]
    if (put?.[1] === undefined) continue
    bytes.writeUInt8(0, put.index + put[0].length - 1)
    await writeFile(path, bytes)
    await utimes(path, atime, new Date(Math.floor(mtimeMs)))
    return { table, key: put[1] }
  }
  return null
}
