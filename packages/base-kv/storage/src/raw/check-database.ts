/**
 * Verifies a LevelDB directory first, because opening it turns logs into tables and silently drops bad records.
 *
 * - Every live log file is parsed record by record. A complete record with a bad checksum is corrupt; a record cut off by
 *   the end of the newest file is what a crash leaves.
 * - LevelDB numbers its operations, and each batch in the log names its first number and its count: the numbers must be
 *   contiguous over all live logs, so a hole that checksums cannot show (lost sectors, a missing file) is found as well.
 * - Table files named by the MANIFEST are checked block by block. In a large database, that is done only for those whose size or
 *   modification time shows that another program has changed them.
 */
import { statSync } from 'node:fs'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { KvError, sameBytes } from '@base-kv/base'
import { parseLogFile } from './log-file.ts'
import type { Pace } from '../engine.ts'
import { engineError } from '../level/level-error.ts'
import { type LiveTable, type Manifest, parseManifest } from './manifest.ts'
import { TableReader } from './table-reader.ts'
import { BATCH_HEADER, readBatchHeader } from './write-batch.ts'

export interface CheckOptions {
  /** False leaves out all tables. */
  readonly tables?: boolean
  /** If the tables are larger than this in all, only the suspect ones are verified. */
  readonly tableBytesMax?: number
  /** Called before the first table and after each. `skippedBytes` are those that are left out. */
  onTables?(progress: { readonly doneBytes: number; readonly totalBytes: number; readonly skippedBytes: number }): void
}

/** @returns descriptions of the faults; empty for a healthy or absent database */
export async function checkDatabase(directory: string, options: CheckOptions = {}): Promise<string[]> {
  return (await inspectDatabase(directory, options)).faults
}

export interface Inspection {
  readonly faults: string[]
  /** null if the database is absent or its MANIFEST is corrupt. */
  readonly manifest: Manifest | null
}

/** `checkDatabase` for a caller that also needs the MANIFEST, which can be too large to parse twice. */
export async function inspectDatabase(directory: string, options: CheckOptions = {}): Promise<Inspection> {
  const { tables = true, tableBytesMax = Infinity } = options
  const files = await namesIn(directory)
  const manifest = await readManifest(directory, files)
  if (manifest === null || typeof manifest === 'string')
    return { faults: manifest === null ? [] : [manifest], manifest: null }
  const corruption = await checkLogs(directory, files, manifest)
  if (!tables) return { faults: corruption, manifest }
  const all = [...manifest.tables]
  const chosen = bytesOf(all) > tableBytesMax ? await suspectTables(directory, all) : all
  const progress = { doneBytes: 0, totalBytes: bytesOf(chosen), skippedBytes: bytesOf(all) - bytesOf(chosen) }
  options.onTables?.(progress)
  for (const [number, { size }] of chosen) {
    // One fault condemns the database, and the reasons are stored in every replica record.
    if (corruption.length > 0) break
    const fault = await checkTable(directory, number, size)
    if (fault !== null) corruption.push(fault.reason)
    progress.doneBytes += size
    options.onTables?.(progress)
  }
  return { faults: corruption, manifest }
}

type Tables = readonly (readonly [number, LiveTable])[]

const bytesOf = (tables: Tables): number => tables.reduce((sum, [, { size }]) => sum + size, 0)

/** LevelDB completes a table before it names it in the MANIFEST, and never changes it afterwards. */
async function suspectTables(directory: string, tables: Tables): Promise<Tables> {
  const { mtimeMs } = statSync(join(directory, await manifestName(directory)))
  // Synchronous, because a round trip to the thread pool costs several times as much as the call.
  return tables.filter(([number, { size }]) => {
    const file = statSync(join(directory, tableName(number)), { throwIfNoEntry: false })
    return file?.size !== size || file.mtimeMs > mtimeMs
  })
}

export const manifestName = async (directory: string): Promise<string> =>
  (await readFile(join(directory, 'CURRENT'), 'utf8')).trim()

/**
 * The tables that the MANIFEST lists, by file number.
 * @throws KvError Corrupt
 */
export async function liveTables(directory: string): Promise<ReadonlyMap<number, LiveTable>> {
  const manifest = await readManifest(directory, await namesIn(directory))
  if (typeof manifest === 'string') throw new KvError('Corrupt', manifest)
  return manifest?.tables ?? new Map()
}

/**
 * The keys whose versions lie in two tables of one level other than 0, which LevelDB may compact wrongly
 * (level/snapshot-gate.ts). The database may be open.
 * @throws KvError Corrupt
 */
export async function dividedKeys(directory: string): Promise<Uint8Array[]> {
  const tables = [...(await liveTables(directory)).values()].filter(({ level }) => level > 0)
  const continues = (next: LiveTable): boolean =>
    tables.some((table) => table !== next && table.level === next.level && sameBytes(table.last, next.first))
  return tables.filter(continues).map(({ first }) => first)
}

export const tableName = (number: number): string => `${String(number).padStart(6, '0')}.ldb`

export interface TableFault {
  readonly reason: string
  readonly isMissing: boolean
}

/** Verifies one table; see `TableReader.open` for `size`. `pace` is awaited periodically with the bytes verified since the last call. */
export async function checkTable(
  directory: string,
  number: number,
  size: number | null,
  pace?: Pace,
): Promise<TableFault | null> {
  const path = join(directory, tableName(number))
  let fault: string | null
  try {
    await using table = await TableReader.open(path, size)
    fault = await table.check(pace)
  } catch (thrown) {
    // `pace` ends a check by throwing.
    if ((thrown as NodeJS.ErrnoException).syscall === undefined) throw thrown
    // Other errors, such as EMFILE or the EIO of a detached volume, do not prove that the file is corrupt.
    if ((thrown as NodeJS.ErrnoException).code !== 'ENOENT') throw engineError(`cannot read ${path}`, thrown)
    return { reason: `${path} is missing`, isMissing: true }
  }
  return fault === null ? null : { reason: `${path}: ${fault}`, isMissing: false }
}

async function checkLogs(directory: string, files: readonly string[], manifest: Manifest): Promise<string[]> {
  const corruption: string[] = []
  let expected: number | null = null
  for (const name of liveLogs(files, manifest)) {
    const path = join(directory, name)
    const log = parseLogFile(await readFile(path), (record) => {
      if (record.length < BATCH_HEADER) {
        corruption.push(`${path}: a batch is too short`)
        return
      }
      const { first, count } = readBatchHeader(record)
      if (expected !== null && first !== expected) {
        corruption.push(`${path}: expected operation ${expected}, found ${first}`)
      }
      expected = first + count
    })
    if (log.corruption !== null) corruption.push(`${path}: ${log.corruption}`)
  }
  return corruption
}

/** The names of the write-ahead logs that LevelDB replays when it opens, oldest first. */
export function liveLogs(files: readonly string[], { logNumber, previousLogNumber }: Manifest): string[] {
  return files
    .filter((name) => /^\d+\.log$/.test(name))
    .filter((name) => Number.parseInt(name, 10) >= logNumber || Number.parseInt(name, 10) === previousLogNumber)
    .sort((a, b) => Number.parseInt(a, 10) - Number.parseInt(b, 10))
}

/** @returns null if there is no database yet, or a string that describes the corruption */
export async function readManifest(directory: string, files: readonly string[]): Promise<Manifest | string | null> {
  if (!files.includes('CURRENT')) {
    const used = files.some((name) => /\.(ldb|sst)$/.test(name))
    return used ? `${directory}: tables without CURRENT` : null
  }
  const name = await manifestName(directory)
  if (!/^MANIFEST-\d+$/.test(name) || !files.includes(name)) return `${directory}: CURRENT names no MANIFEST`
  const manifest = parseManifest(await readFile(join(directory, name)))
  return manifest.corruption === null ? manifest : `${join(directory, name)}: ${manifest.corruption}`
}

/** Empty for a directory that does not exist. */
export async function namesIn(directory: string): Promise<string[]> {
  try {
    return await readdir(directory)
  } catch (thrown) {
    if ((thrown as NodeJS.ErrnoException).code === 'ENOENT') return []
    throw thrown
  }
}
