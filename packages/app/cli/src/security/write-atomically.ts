import { randomBytes } from 'node:crypto'
import { mkdir, rename, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { KvError } from '@base-kv/base'

/** @throws KvError BadConfig */
export async function writeAtomically(path: string, text: string, mode: number): Promise<void> {
  const temporary = `${path}.${randomBytes(4).toString('hex')}.tmp`
  try {
    await mkdir(dirname(path), { recursive: true, mode: 0o700 })
    await writeFile(temporary, text, { mode, flag: 'wx', flush: true })
    await rename(temporary, path)
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException
    throw new KvError('BadConfig', `cannot write ${path} (${code})`, { hint: 'choose a writable directory', cause })
  }
}
