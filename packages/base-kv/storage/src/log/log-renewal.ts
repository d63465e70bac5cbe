/**
 * Quarantines corrupt journal files. Otherwise every later start would find the corruption again and condemn replicas
 * that were created since.
 *
 * Once all replicas are durably marked as corrupt, their entries are useless. Only the records (terms, votes, marks and
 * tombstones) must survive, and each file begins with all of them. So a new file is started and the earlier ones move
 * to `log.corrupt`, oldest first, so that a crash leaves a valid, shorter journal.
 */
import { mkdir, readdir, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { assert, rangeIdFromBytes } from '@base-kv/base'
import { syncDirectory } from '../durable-file.ts'
import { Journal } from '../journal/journal.ts'
import { journalFiles } from '../journal/segment.ts'
import { logKeys } from './log-keys.ts'
import { decodeReplica } from './log-records.ts'
import { pairs } from './log-recovery.ts'

/** Requires that the journal is closed, has lost no records, and has every replica marked as corrupt. */
export async function renewLog(directory: string): Promise<void> {
  const path = join(directory, 'log')
  await beginFile(path)
  const quarantine = join(directory, 'log.damaged')
  await rm(quarantine, { recursive: true, force: true })
  await mkdir(quarantine)
  for (const { text } of journalFiles(await readdir(path)).slice(0, -1)) {
    await rename(join(path, text), join(quarantine, text))
    await syncDirectory(path)
  }
}

async function beginFile(path: string): Promise<void> {
  const journal = await Journal.open({ directory: path })
  try {
    assert(!journal.lacksRecords, 'a log is renewed only when nothing but entries is lost')
    for await (const [key, value] of pairs(journal.readView(), logKeys.replicas)) {
      const { corruption } = decodeReplica(rangeIdFromBytes(key, 1), value)
      assert(corruption !== '', 'a log is renewed only when all its replicas are marked as corrupt')
    }
    await journal.renew()
  } finally {
    await journal.close()
  }
}
