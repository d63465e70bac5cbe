/**
 * A data directory during a restore. The stores are built in a staging directory and renamed into place. It lies inside
 * the data directory, which may be a mount point.
 */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { readdir, rename, rm } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { KvError } from '@base-kv/base'
import { MEMBERS_FILE } from '@base-kv/identity'
import type { DurableFile } from '@base-kv/overlay'
import { durableFile, syncDirectory } from '@base-kv/storage'
import { OTHER_NODES, storedNodes } from '../config/machine-settings.ts'
import { OWNER_FILE } from '../data-dir-owner.ts'

export const STAGING = 'stores.restoring'
/** In the staging directory. It marks the restore as unfinished from its first step to its last. */
const PID_FILE = 'restore.pid'
export const OVERRIDES_FILE = 'proposals.json'
/** What an unfinished restore can leave beside the staging directory. */
const LEFTOVERS = [OVERRIDES_FILE, MEMBERS_FILE, OWNER_FILE].flatMap((name) => [`${name}.new`, name])

/**
 * A node that started here would bootstrap an empty cluster.
 * @throws KvError BadConfig
 */
export async function refuseUnfinishedRestore(
  dataDir: string,
  fileAt: (path: string) => DurableFile = durableFile,
): Promise<void> {
  if ((await fileAt(join(dataDir, STAGING, PID_FILE)).read()) === undefined) return
  throw new KvError('BadConfig', `data directory ${dataDir} holds an unfinished restore`, {
    hint: `wait for \`base-kv backup restore DIR\` to finish, or run it again; to start without the backup, empty ${dataDir}`,
  })
}

/** Writes the marker. Its existence is what counts, so it is created in place and at once, and synced afterwards. */
export async function markUnfinished(dataDir: string, isFirst: boolean): Promise<void> {
  const staging = resolve(dataDir, STAGING)
  const created = mkdirSync(staging, { recursive: true, mode: 0o700 }) ?? staging
  // Of two restores that found the directory empty, one fails here.
  writeFileSync(join(staging, PID_FILE), String(process.pid), { flag: isFirst ? 'wx' : 'w', flush: true })
  for (let path = staging; path.length >= created.length; path = dirname(path)) await syncDirectory(path)
  await syncDirectory(dirname(created))
}

/** Publishes the stores and removes the marker atomically. */
export async function publish(dataDir: string): Promise<void> {
  await rename(join(dataDir, STAGING), join(dataDir, 'stores'))
  await syncDirectory(dataDir)
}

/** Undoes `publish`, unless `finish` has followed it. */
export async function unpublish(dataDir: string): Promise<void> {
  if (existsSync(join(dataDir, 'stores', PID_FILE))) await rename(join(dataDir, 'stores'), join(dataDir, STAGING))
}

/** Call it once all directories of the machine are published. */
export const finish = (dataDir: string): Promise<void> => rm(join(dataDir, 'stores', PID_FILE))

/**
 * @param nodeCount the number of the machine's nodes whose directories the caller checks
 * @throws KvError BadRequest unless the directory is absent, empty or left by an interrupted restore
 */
export async function checkTarget(dataDir: string, nodeCount: number): Promise<'empty' | 'interrupted'> {
  // The disks of a machine's other nodes may be mounted there already.
  const ignored = ['lost+found', ...(storedNodes(dataDir) <= nodeCount ? [OTHER_NODES] : [])]
  const names = existsSync(dataDir) ? (await readdir(dataDir)).filter((name) => !ignored.includes(name)) : []
  if (names.length === 0) return 'empty'
  if (!names.includes(STAGING) || names.some((name) => name !== STAGING && !LEFTOVERS.includes(name))) {
    throw new KvError('BadRequest', `data directory ${dataDir} is not empty`, {
      hint: 'stop the node and move its data away, or set another dataDir',
    })
  }
  const pid = Number(await durableFile(join(dataDir, STAGING, PID_FILE)).read())
  if (pid > 0 && pid !== process.pid && isRunning(pid)) {
    throw new KvError('BadRequest', `process ${pid} is already restoring into ${dataDir}`, {
      hint: `if it is not, empty ${dataDir}`,
    })
  }
  return 'interrupted'
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0)
  } catch (thrown) {
    return (thrown as NodeJS.ErrnoException).code === 'EPERM'
  }
}

/** Keeps the marker. */
export async function discardPartialData(dataDir: string): Promise<void> {
  const staged = (await readdir(join(dataDir, STAGING))).flatMap((name) =>
    name === PID_FILE ? [] : join(STAGING, name),
  )
  // If a node has started here meanwhile, the files beside the staging directory are its own.
  const leftovers = existsSync(join(dataDir, 'stores')) ? [] : LEFTOVERS
  for (const path of [...leftovers, ...staged]) await rm(join(dataDir, path), { recursive: true, force: true })
}
