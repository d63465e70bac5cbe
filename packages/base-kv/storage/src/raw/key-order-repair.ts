/**
 * Repairs tables that were compacted under an old snapshot (level/snapshot-gate.ts), as releases before 0.2.0 allowed.
 *
 * A key that was divided between two tables is the first key of the second, which has its older versions. The key is at
 * risk if a newer version lies in the same level, or already in a deeper one. The repair writes the newest version again.
 * That write lies above all others, and a compaction that takes it down includes every table of the next level with the key.
 *
 * LevelDB starts to compact as soon as it opens, so the repair is made before, as one more write-ahead log. That file
 * appears atomically, and every release replays it.
 */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { KvError } from '@base-kv/base'
import { keyBytes, keyText } from '../data/key-text.ts'
import { writeDurably } from '../durable-file.ts'
import { engineError } from '../level/level-error.ts'
import { liveLogs, namesIn, readManifest, tableName } from './check-database.ts'
import { encodeLogFile, parseLogFile } from './log-file.ts'
import type { LiveTable, Manifest } from './manifest.ts'
import { type KeyVersion, lookUp } from './table-lookup.ts'
import { BATCH_HEADER, batchKeys, encodeBatch, readBatchHeader } from './write-batch.ts'

/**
 * The database must be closed and locked. Corrupt files are skipped: verifying them is the caller's task.
 * @returns the number of repaired keys
 * @throws KvError StorageFailed
 */
export async function repairKeyOrder(directory: string): Promise<number> {
  try {
    const files = await namesIn(directory)
    const manifest = await readManifest(directory, files)
    if (manifest === null || typeof manifest === 'string') return 0
    const repairs = await findKeysAtRisk(directory, manifest)
    return repairs.size === 0 ? 0 : await logRepairs(directory, files, manifest, repairs)
  } catch (thrown) {
    throw engineError(`cannot check the key order in ${directory}`, thrown)
  }
}

/** @returns the newest version in the tables, by key */
async function findKeysAtRisk(directory: string, manifest: Manifest): Promise<Map<string, KeyVersion>> {
  const tables = [...manifest.tables]
  const atRisk = new Map<string, KeyVersion>()
  for (const [own, { level, first: key, firstSequence }] of tables) {
    if (level === 0) continue
    const others = tables.filter(([number, table]) => number !== own && mayHold(table, key))
    const newestIn = async (isWanted: (table: LiveTable) => boolean): Promise<KeyVersion | undefined> => {
      let newest: KeyVersion | undefined
      for (const [number, table] of others.filter(([, other]) => isWanted(other))) {
        const version = await lookUp(join(directory, tableName(number)), table.size, key)
        if (version && version.sequence > (newest?.sequence ?? firstSequence)) newest = version
      }
      return newest
    }
    try {
      const below = await newestIn((table) => table.level >= level)
      if (below === undefined) continue
      const above = await newestIn((table) => table.level < level)
      // A still newer version above, such as an earlier repair, already hides both.
      if (above === undefined || above.sequence < below.sequence) atRisk.set(keyText(key), below)
    } catch (thrown) {
      if (!(thrown instanceof KvError) && (thrown as NodeJS.ErrnoException).code !== 'ENOENT') throw thrown
    }
  }
  return atRisk
}

const mayHold = ({ first, last }: LiveTable, key: Uint8Array): boolean =>
  Buffer.compare(first, key) <= 0 && Buffer.compare(key, last) <= 0

async function logRepairs(
  directory: string,
  files: readonly string[],
  manifest: Manifest,
  repairs: Map<string, KeyVersion>,
): Promise<number> {
  let sequence = manifest.lastSequence + 1
  for (const name of liveLogs(files, manifest)) {
    parseLogFile(await readFile(join(directory, name)), (record) => {
      if (record.length < BATCH_HEADER) return
      const { first, count } = readBatchHeader(record)
      sequence = first + count
      // A version in a log is newer than any in a table.
      for (const key of batchKeys(record)) repairs.delete(keyText(key))
    })
  }
  if (repairs.size === 0) return 0
  const batches = [...repairs].map(([key, { value }], at) => encodeBatch(sequence + at, keyBytes(key), value))
  const number =
    1 + files.reduce((most, name) => Math.max(most, Number.parseInt(name, 10) || 0), manifest.nextFileNumber)
  await writeDurably(join(directory, `${String(number).padStart(6, '0')}.log`), encodeLogFile(batches))
  return repairs.size
}
