/**
 * One process per store directory. The lock is that of an empty LevelDB database, because the real databases are verified
 * before they are opened. The operating system releases it when the process dies. `owner.json` names the holder.
 */
import { readdir, realpath, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { KvError } from '@base-kv/base'
import { readIfThere } from './durable-file.ts'
import type { Engine } from './engine.ts'
import { loadLevelDb } from './level/level-library.ts'
import { openLevelEngine } from './level-engine.ts'

export interface FolderLock {
  release(): Promise<void>
}

/**
 * The directories that this process has locked. LevelDB must not be asked twice: when it refuses, it closes the file, and
 * closing any descriptor of a file releases the process's lock on it.
 */
const held = new Set<string>()

/** @throws KvError BadConfig when another process, or this one, has it */
export async function lockFolder(directory: string): Promise<FolderLock> {
  // A missing compiler must not be reported as a held lock.
  await loadLevelDb()
  const ownerFile = join(directory, 'owner.json')
  const locked = async (cause?: unknown): Promise<KvError> =>
    new KvError('BadConfig', `data directory ${directory} is locked by ${await ownerOf(ownerFile)}`, {
      hint: 'stop that process, or give this node its own data directory',
      cause,
    })
  const path = await realpath(directory)
  if (held.has(path)) throw await locked()
  held.add(path)
  const engine = await openLock(join(directory, 'lock')).catch(async (thrown: unknown) => {
    held.delete(path)
    throw thrown instanceof KvError && thrown.code === 'BadConfig' ? await locked(thrown) : thrown
  })
  const unlock = (): Promise<void> => engine.close().finally(() => held.delete(path))
  await writeFile(ownerFile, `${JSON.stringify({ pid: process.pid })}\n`).catch(async (thrown: unknown) => {
    await unlock()
    throw thrown
  })
  return { release: () => rm(ownerFile, { force: true }).finally(unlock) }
}

async function openLock(directory: string): Promise<Engine> {
  const open = (): Promise<Engine> =>
    openLevelEngine({ directory, writeBufferBytes: 64 * 1024, cacheBytes: 0, compression: false })
  try {
    return await open()
  } catch (thrown) {
    if (thrown instanceof KvError && thrown.code === 'BadConfig') throw thrown
    // The database holds no data, so it is recreated. LOCK stays: another process may have locked that file by now.
    for (const name of await readdir(directory).catch(() => []))
      if (name !== 'LOCK') await rm(join(directory, name), { force: true }).catch(() => {})
    return open()
  }
}

async function ownerOf(file: string): Promise<string> {
  const pid = /"pid":(\d+)/.exec((await readIfThere(file)) ?? '')?.[1]
  return pid === undefined ? 'another process' : `process ${pid}`
}
