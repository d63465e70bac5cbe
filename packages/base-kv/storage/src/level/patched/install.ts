/**
 * Provides the patched binary, and compiles it if none fits. It writes only to this package and the user's cache, and never
 * into an existing file, which a running node may have mapped, or a package manager may have linked from a shared store.
 */
import { randomUUID } from 'node:crypto'
import { accessSync, constants } from 'node:fs'
import { chmod, mkdir, open, readdir, readFile, rename, rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { KvError } from '@base-kv/base'
import {
  type Binary,
  binaryName,
  binarySuffix,
  cacheFolder,
  findBinary,
  installedFolder,
  loadBinary,
  nearestExisting,
} from './binary.ts'
import { addonLicenses, compileAddon, requireToolchain } from './compile.ts'

const LOCK_POLL_MS = 200
const SQLITE_BUSY = 5

/** Receives the progress line of a compilation. */
export type OnCompile = (text: string) => void

/**
 * Loads the binary. If the installation is writable, it has the binary afterwards, and no longer depends on the cache.
 * @throws KvError BadConfig
 */
export async function provideBinary(onCompile: OnCompile): Promise<Binary> {
  const binary = findBinary() ?? (await build(onCompile))
  if (dirname(binary.path) !== installedFolder() && isWritable(installedFolder()))
    await install(await readFile(binary.path))
  return binary
}

/**
 * Makes sure that the installation itself has the binary.
 * @returns its path
 * @throws KvError BadConfig
 */
export async function installPatchedLevelDb(onCompile: OnCompile): Promise<string> {
  const path = join(installedFolder(), binaryName())
  if (findBinary()?.path !== path && !isWritable(installedFolder())) {
    throw new KvError('BadConfig', `cannot write to ${installedFolder()}`, {
      hint: 'run this command as the user who installed base-kv, on a writable file system',
    })
  }
  await provideBinary(onCompile)
  return path
}

/**
 * @returns the folder that a compilation would write to
 * @throws KvError BadConfig if this process cannot compile
 */
export function requireBuildable(): string {
  requireToolchain()
  const folder = [cacheFolder() ?? [], installedFolder()].flat().find(isWritable)
  if (folder !== undefined) return folder
  throw new KvError('BadConfig', 'LevelDB must be compiled for this machine, but there is no writable folder for it', {
    hint: 'run `base-kv node build-leveldb` as the user who installed base-kv, or set XDG_CACHE_HOME to a folder that this user owns',
  })
}

async function build(onCompile: OnCompile): Promise<Binary> {
  const folder = requireBuildable()
  onCompile('compiling LevelDB (once; it can take a few minutes) …')
  const isInstallation = folder === installedFolder()
  await makeFolder(folder, isInstallation ? 0o755 : 0o700)
  using _lock = await lock(join(folder, '.lock'))
  const builtMeanwhile = findBinary()
  if (builtMeanwhile) return builtMeanwhile
  const addon = await compileAddon()
  const path = join(folder, binaryName())
  await (isInstallation ? install(addon) : replaceFile(path, addon))
  try {
    return loadBinary(path)
  } catch (cause) {
    throw new KvError('BadConfig', `the compiled LevelDB does not load: ${(cause as Error).message}`, {
      hint: 'use a compiler for the same CPU and C library as Node.js, and an XDG_CACHE_HOME that allows execution',
      cause,
    })
  }
}

/** Nodes may run as another user, so all may read these files. */
async function install(addon: Uint8Array): Promise<void> {
  const folder = installedFolder()
  await makeFolder(folder, 0o755)
  await replaceFile(join(folder, 'licenses.txt'), await addonLicenses())
  await replaceFile(join(folder, binaryName()), addon)
  for (const name of await readdir(folder))
    if (name.endsWith('.node') && !name.endsWith(binarySuffix())) await rm(join(folder, name), { force: true })
}

/** Waits for other processes that compile. SQLite is Node.js's only way to a file lock, which ends with its process. */
async function lock(path: string): Promise<Disposable> {
  const database = new (process.getBuiltinModule('node:sqlite').DatabaseSync)(path)
  for (; ; await sleep(LOCK_POLL_MS)) {
    try {
      database.exec('PRAGMA journal_mode = MEMORY; BEGIN IMMEDIATE')
      return database
    } catch (thrown) {
      if ((thrown as { errcode?: number }).errcode !== SQLITE_BUSY) throw thrown
    }
  }
}

function isWritable(folder: string): boolean {
  try {
    accessSync(nearestExisting(folder), constants.W_OK)
    return true
  } catch {
    return false
  }
}

/** Ignores the umask. */
async function makeFolder(folder: string, mode: number): Promise<void> {
  if (await mkdir(folder, { recursive: true, mode })) await chmod(folder, mode)
}

/** Atomic, even if several processes do it at once. */
async function replaceFile(path: string, contents: Uint8Array | string): Promise<void> {
  const draft = join(dirname(path), `.draft-${randomUUID()}`)
  try {
    await using file = await open(draft, 'wx', 0o644)
    await file.writeFile(contents)
    await file.chmod(0o644)
    await file.sync()
    await rename(draft, path)
  } finally {
    await rm(draft, { force: true })
  }
}
