import { rm, writeFile } from 'node:fs/promises'
import { KvError } from '@base-kv/base'
import { poll } from '../poll.ts'

const WAIT_MS = 10_000
const POLL_MS = 20

/**
 * Runs an edit of a file while no other command edits it.
 * @throws KvError TryLater if the lock stays taken
 */
export async function withLockFile(path: string, edit: () => Promise<void>): Promise<void> {
  const lock = `${path}.lock`
  const tryLock = (): Promise<'locked' | 'unwritable' | undefined> =>
    writeFile(lock, '', { flag: 'wx' }).then(
      () => 'locked',
      ({ code }: NodeJS.ErrnoException) => (code === 'EEXIST' ? undefined : 'unwritable'),
    )
  const outcome = await poll(tryLock, { intervalMs: POLL_MS, timeoutMs: WAIT_MS })
  if (!outcome)
    throw new KvError('TryLater', `another command is editing ${path}`, { hint: `if none is running, delete ${lock}` })
  // The edit cannot write to this directory either, and reports why.
  if (outcome === 'unwritable') return edit()
  try {
    await edit()
  } finally {
    await rm(lock, { force: true })
  }
}
