/**
 * Releases up to 0.8.0 could keep the Raft log in a journal, which is a series of append-only files. A start copies it to LevelDB:
 *
 * 1. Copy the journal in `log` to a new database in `log/import`.
 * 2. Move the database's files up, beside the journal's. LevelDB ignores those.
 * 3. Name LevelDB in `identity.json`, which commits the import.
 * 4. Remove the journal's files. The log's mirror is then built as after any loss of the mirror.
 *
 * No release can take the directory for a store with an empty log. If the copy fails or is killed, the release that wrote the
 * journal still opens it. Between steps 2 and 3 that release refuses the store, and from then on it opens the database.
 */
import { mkdir, rename, rm, statfs } from 'node:fs/promises'
import { join } from 'node:path'
import { diskSize, killPoint, KvError, type Log } from '@base-kv/base'
import { ballastIn } from '../disk-space.ts'
import { syncDirectory } from '../durable-file.ts'
import { missingIdentity, withLevelDbLog, writeIdentity } from '../identity.ts'
import { openLevelDatabase } from '../level-engine.ts'
import type { StoreIdentity } from '../ports.ts'
import { namesIn } from '../raw/check-database.ts'
import { giveUp, hasCorruptionRecord, isLevelDb, recordCorruption } from '../verify-files.ts'
import type { Contents } from './contents.ts'
import { readJournal } from './read-journal.ts'
import { journalFiles } from './segment.ts'

const MIB = 1024 * 1024
const BATCH_BYTES = MIB
const WRITE_BUFFER_BYTES = 4 * MIB

const logIn = (directory: string): string => join(directory, 'log')
const journalIn = async (directory: string): Promise<string[]> =>
  journalFiles(await namesIn(logIn(directory))).map(({ text }) => text)

/**
 * Leaves no journal in a locked store directory, and completes an interrupted import.
 * @param identity undefined for a store that has none yet
 * @returns the identity afterwards
 * @throws KvError Corrupt (votes may be lost), NoSpace, StorageFailed
 */
export async function importJournal(
  directory: string,
  identity: StoreIdentity | undefined,
  log: Log,
): Promise<StoreIdentity | undefined> {
  const files = await journalIn(directory)
  if (identity === undefined) {
    if (files.length > 0) await removeUnusedJournal(directory, files)
    return undefined
  }
  if (identity.logEngine === undefined) {
    if (files.length === 0) throw giveUp(directory, ['database log is gone'])
    await copyJournal(directory, files)
    identity = withLevelDbLog(identity)
    await writeIdentity(directory, identity)
    killPoint('journal.committed')
    log.info('converted the Raft log from a journal to LevelDB')
  }
  if (files.length > 0 && (await isLevelDb(logIn(directory)))) await retireJournal(directory, files, log)
  return identity
}

/** An interrupted first start leaves a journal without replicas. One with replicas has lost its identity, which can be restored. */
async function removeUnusedJournal(directory: string, files: readonly string[]): Promise<void> {
  const { contents, corruptions } = await readJournal(logIn(directory))
  if (contents.hasReplicas || corruptions.length > 0) throw missingIdentity()
  for (const name of files) await rm(join(logIn(directory), name))
}

async function copyJournal(directory: string, files: readonly string[]): Promise<void> {
  const path = logIn(directory)
  const { contents, corruptions, lacksRecords } = await readJournal(path)
  // A store that has forgotten a replica ID could vote twice under it.
  if (lacksRecords) throw giveUp(directory, corruptions)
  // Everything else is left from an interrupted attempt.
  for (const name of new Set(await namesIn(path)).difference(new Set(files)))
    await rm(join(path, name), { recursive: true })
  await checkSpace(directory, contents.bytes)
  const copy = join(path, 'import')
  try {
    await writeCopy(copy, contents)
    if (corruptions.length > 0) await recordCorruption(directory, corruptions)
    for (const name of await namesIn(copy)) await rename(join(copy, name), join(path, name))
  } finally {
    await rm(copy, { recursive: true, force: true })
  }
  await syncDirectory(path)
  killPoint('journal.copied')
}

async function checkSpace(directory: string, contentBytes: number): Promise<void> {
  // LevelDB keeps a write-ahead log for each of its two memtables.
  const neededBytes = contentBytes + 2 * WRITE_BUFFER_BYTES
  const { freeBytes } = diskSize(await statfs(directory))
  if (freeBytes >= neededBytes) return
  const sizes = `${Math.ceil(neededBytes / MIB)} MiB, and ${Math.floor(freeBytes / MIB)} MiB are free`
  throw new KvError('NoSpace', `converting the Raft log in ${directory} to LevelDB needs ${sizes}`, {
    hint: `free some space or delete ${ballastIn(directory)}, then start again`,
  })
}

/** The records include the batch number, without which the log would seem to have lost its tail. */
async function writeCopy(path: string, contents: Contents): Promise<void> {
  const options = { directory: path, writeBufferBytes: WRITE_BUFFER_BYTES, cacheBytes: 0, compression: false }
  const engine = await openLevelDatabase(options)
  try {
    for (const pairs of contents.pages(BATCH_BYTES)) {
      const batch = engine.batch()
      for (const [key, value] of pairs) batch.put(key, value)
      await batch.write({ sync: true })
      killPoint('journal.copy')
    }
  } finally {
    await engine.close()
  }
}

/** The files of a corrupt store are kept for inspection. */
async function retireJournal(directory: string, files: readonly string[], log: Log): Promise<void> {
  const path = logIn(directory)
  const kept = (await hasCorruptionRecord(directory)) ? `${path}.damaged` : null
  if (kept !== null) await mkdir(kept, { recursive: true })
  for (const name of files) {
    await (kept === null ? rm(join(path, name)) : rename(join(path, name), join(kept, name)))
    killPoint('journal.remove')
  }
  if (kept !== null) log.warn('quarantined the journal of a corrupt store', { kept })
}
