import { chmod } from 'node:fs/promises'
import { join } from 'node:path'
import type { Log } from '@base-kv/base'

/** Makes new files private to their owner, and closes the directory of stores that were created with wider modes. */
export async function keepDataPrivate(dataDir: string, log: Log): Promise<void> {
  // LevelDB has no option for the mode of its files.
  process.umask(0o077)
  await chmod(join(dataDir, 'stores'), 0o700).catch(({ code, message }: NodeJS.ErrnoException) => {
    if (code !== 'ENOENT' && code !== 'ENOTDIR') log.warn('cannot make the data directory private', { error: message })
  })
}
