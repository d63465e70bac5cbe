/** Atomic replacement of small files: write a temporary file, sync it, rename it and sync the directory. */
import { mkdir, open, readFile, rename, rm } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'

/** A handle on one such file, to inject into components that do no I/O themselves. */
export const durableFile = (path: string) => ({
  path,
  read: () => readIfThere(path),
  write: (text: string) => writeDurably(path, text),
  putAside: () => quarantinePath(path),
})

export async function writeDurably(path: string, content: string | Uint8Array): Promise<void> {
  const temporary = `${path}.new`
  const file = await open(temporary, 'w')
  try {
    await file.writeFile(content)
    await file.sync()
  } finally {
    await file.close()
  }
  await rename(temporary, path)
  await syncDirectory(dirname(path))
}

/** Creates a directory with any missing parents, and syncs their entries so that a power cut cannot remove them. */
export async function makeDirectoryDurably(path: string): Promise<void> {
  const directory = resolve(path)
  // An existing directory is synced too: the process that created it may have crashed before its sync.
  const top = (await mkdir(directory, { recursive: true })) ?? directory
  for (let at = directory; at.length >= top.length && at !== dirname(at); at = dirname(at))
    await syncDirectory(dirname(at))
}

export async function removeDurably(path: string): Promise<void> {
  await rm(path, { force: true })
  await syncDirectory(dirname(path))
}

/** Renames `path` to `path.damaged` for later inspection, replacing any earlier one. */
export async function quarantinePath(path: string): Promise<void> {
  await rm(`${path}.damaged`, { recursive: true, force: true })
  await rename(path, `${path}.damaged`)
  await syncDirectory(dirname(path))
}

/** undefined when there is no such file. */
export async function readIfThere(path: string): Promise<string | undefined> {
  try {
    return await readFile(path, 'utf8')
  } catch (thrown) {
    if ((thrown as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw thrown
  }
}

export async function syncDirectory(path: string): Promise<void> {
  const directory = await open(path, 'r')
  try {
    await directory.sync()
  } finally {
    await directory.close()
  }
}
