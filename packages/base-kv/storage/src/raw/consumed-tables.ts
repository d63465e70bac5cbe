/**
 * Releases up to 0.8.0 could run a LevelDB that compacts a corrupt table into new ones with valid checksums. They kept a hard link to
 * each table until they had verified it after its compaction, so a link that they left may be the only evidence of such corruption.
 * The links lie among the undo logs, and are deleted with those once the database is open.
 */
import { join } from 'node:path'
import { checkTable, namesIn } from './check-database.ts'

/**
 * Verifies the linked tables of a closed database that are not among its `live` ones.
 * @returns the faults
 * @throws KvError StorageFailed
 */
export async function checkConsumedTables(database: string, live: ReadonlyMap<number, unknown>): Promise<string[]> {
  const directory = join(database, 'undo', 'tables')
  for (const name of await namesIn(directory)) {
    const number = Number.parseInt(name, 10)
    if (!/^\d+\.ldb$/.test(name) || live.has(number)) continue
    const fault = await checkTable(directory, number, null).catch((thrown: unknown) => {
      // The compaction read this table without an error. A sector that has failed since must not fail every start.
      if (((thrown as Error).cause as NodeJS.ErrnoException | undefined)?.code === 'EIO') return null
      throw thrown
    })
    if (fault !== null) return [fault.reason]
  }
  return []
}
