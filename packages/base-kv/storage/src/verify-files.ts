/**
 * Verifies a store's LevelDB files before LevelDB opens them. LevelDB silently skips corrupt log records, and reports a corrupt
 * table only when it reads the block.
 *
 * A corrupt database is quarantined as `NAME.damaged`. The reasons go into `damage.json` first and stay there until every
 * replica is marked as corrupt, so a crash in between forgets nothing.
 */
import { rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { KvError } from '@base-kv/base'
import { quarantinePath, readIfThere, removeDurably, writeDurably } from './durable-file.ts'
import { mirrorOf } from './level/log-mirror.ts'
import { checkDatabase, type CheckOptions, inspectDatabase, namesIn } from './raw/check-database.ts'
import { checkConsumedTables } from './raw/consumed-tables.ts'

/** Failed starts with corruption on record, after which the store is abandoned. */
const ATTEMPTS_MAX = 2

type DatabaseName = 'log' | 'data'

interface CorruptionRecord {
  readonly reasons: readonly string[]
  readonly attempts: number
  /** Databases that are still to be quarantined, whether or not their checksums still show the corruption. */
  readonly quarantine?: readonly DatabaseName[]
}

export interface StoreFiles {
  readonly directory: string
  /** The store has no identity yet, so databases may be absent. */
  readonly isNew: boolean
  /**
   * How to verify the `data` database. The log is always verified completely, since a start reads all its entries
   * anyway.
   */
  readonly data?: CheckOptions
}

/**
 * @returns the reasons why all replicas of the store are corrupt, if any.
 * @throws KvError Corrupt, StorageFailed
 */
export async function verifyFiles(files: StoreFiles): Promise<readonly string[]> {
  const { directory, isNew, data } = files
  const earlier = await readRecord(directory)
  if (earlier.attempts >= ATTEMPTS_MAX) throw giveUp(directory, earlier.reasons)
  for (const name of ['log', mirrorOf('log'), 'data']) await undoInterruptedCreation(join(directory, name))
  const found = new Set(earlier.reasons)
  const quarantine: DatabaseName[] = []
  for (const name of ['log', 'data'] as const) {
    const path = join(directory, name)
    const isPresent = await isLevelDb(path)
    if (!isNew && !isPresent) found.add(`database ${name} is gone`)
    const faults = await verifyDatabase(path, name === 'data' ? data : {})
    for (const fault of faults) found.add(fault)
    if (faults.length > 0 || (isPresent && earlier.quarantine?.includes(name))) quarantine.push(name)
  }
  const reasons = [...found]
  const log = join(directory, 'log')
  if (!(await isIntact(mirrorOf(log)))) {
    const isLogLost = !isNew && (quarantine.includes('log') || !(await isLevelDb(log)))
    if (isLogLost) throw giveUp(directory, [...reasons, `${mirrorOf(log)} is missing or corrupt too`])
    // The mirror is rebuilt from the log.
    await rm(mirrorOf(log), { recursive: true, force: true })
  }
  if (reasons.length === 0) return reasons
  await writeRecord(directory, { reasons, attempts: earlier.attempts, quarantine })
  for (const name of quarantine) await quarantinePath(join(directory, name))
  await writeRecord(directory, { reasons, attempts: earlier.attempts + 1 })
  return reasons
}

/** @returns the faults */
async function verifyDatabase(path: string, options?: CheckOptions): Promise<string[]> {
  const { faults, manifest } = await inspectDatabase(path, options)
  return manifest === null || faults.length > 0 ? faults : checkConsumedTables(path, manifest.tables)
}

/**
 * LevelDB 1.20 does not sync its first MANIFEST, so a power cut can leave a database that never opens. It replaces that file
 * before it accepts a write, so nothing is lost by creating the database again.
 */
async function undoInterruptedCreation(path: string): Promise<void> {
  const names = await namesIn(path)
  const current = join(path, 'CURRENT')
  if (!names.includes('CURRENT') || (await readIfThere(current)) !== 'MANIFEST-000001\n') return
  for (const name of names) if (/\.(ldb|log)$/.test(name) && (await stat(join(path, name))).size > 0) return
  await removeDurably(current)
}

async function isIntact(path: string): Promise<boolean> {
  return (await isLevelDb(path)) && (await checkDatabase(path)).length === 0
}

export async function isLevelDb(path: string): Promise<boolean> {
  return (await namesIn(path)).includes('CURRENT')
}

/** Records corruption found in open databases. The next start marks all replicas and quarantines the listed databases. */
export async function recordCorruption(
  directory: string,
  reasons: readonly string[],
  quarantine: readonly DatabaseName[] = [],
): Promise<void> {
  const earlier = await readRecord(directory)
  await writeRecord(directory, {
    reasons: [...new Set([...earlier.reasons, ...reasons])],
    attempts: earlier.attempts,
    quarantine: [...new Set([...(earlier.quarantine ?? []), ...quarantine])],
  })
}

export async function hasCorruptionRecord(directory: string): Promise<boolean> {
  return (await readRecord(directory)).reasons.length > 0
}

/** Call once every replica is durably marked. */
export function clearCorruptionRecord(directory: string): Promise<void> {
  return removeDurably(recordIn(directory))
}

async function readRecord(directory: string): Promise<CorruptionRecord> {
  const text = await readIfThere(recordIn(directory))
  try {
    return text === undefined ? { reasons: [], attempts: 0 } : (JSON.parse(text) as CorruptionRecord)
  } catch {
    throw giveUp(directory, [`${recordIn(directory)} is unreadable`])
  }
}

function writeRecord(directory: string, record: CorruptionRecord): Promise<void> {
  return writeDurably(recordIn(directory), `${JSON.stringify(record, null, 2)}\n`)
}

function recordIn(directory: string): string {
  return join(directory, 'damage.json')
}

export function giveUp(directory: string, reasons: readonly string[]): KvError {
  return new KvError('Corrupt', `store directory ${directory} is corrupt and cannot be opened: ${reasons.join('; ')}`, {
    hint: 'move the directory away and restart: the node joins as a new store and gets its replicas from the other nodes',
  })
}
