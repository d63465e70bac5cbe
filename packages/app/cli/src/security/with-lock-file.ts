import { rm, writeFile } from 'node:fs/promises'
import { setTimeout as sleep } from 'node:timers/promises'
import { KvError } from '@base-kv/base/internal'

const WAIT_MS = 10_000
const POLL_MS = 20

/** Runs an edit of a file while no other command edits it. @throws KvError TryLater if the lock stays taken */
export async function withLockFile(path: string, edit: () => Promise<void>): Promise<void> {
  const lock = `${path}.lock`
  for (const untilMs = performance.now() + WAIT_MS; ; await sleep(POLL_MS)) {
    const error = await writeFile(lock, '', { flag: 'wx' }).catch((thrown: NodeJS.ErrnoException) => thrown)
    if (!error) break
    // The edit cannot write to this directory either, and reports why.
    if (error.code !== 'EEXIST') return edit()
    if (performance.now() > untilMs) {
      throw new KvError('TryLater', `another command is editing ${path}`, {
        hint: `if none is running, delete ${lock}`,
      })
    }
  }
  try {
    await edit()
  } finally {
    await rm(lock, { force: true })
  }
}
