/**
 * Builds the data directory of a new cluster's first node from a backup. The stores are built in a staging directory
 * and renamed into place. It lies inside the data directory, which may be a mount point.
 */
import { randomInt } from 'node:crypto'
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { readdir, rename, rm, rmdir } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { type Manifest, type Progress, restoreStore, verifyBackup } from '@base-kv/backup/internal'
import { KvError, silentLog } from '@base-kv/base/internal'
import { realClock, realTimers } from '@base-kv/config/internal'
import { MEMBERS_FILE, restoredMembersFile } from '@base-kv/identity/internal'
import { FIRST_LEVEL } from '@base-kv/landscape/internal'
import { initialProposals, type DurableFile } from '@base-kv/overlay/internal'
import { revisionFloorAt } from '@base-kv/range/internal'
import { durableFile, MemoryBudget, openStorage, syncDirectory } from '@base-kv/storage/internal'
import type { NodeConfig } from './config/index.ts'
import { serviceOf } from './hosted-services.ts'

const STAGING = 'stores.restoring'
/** In the staging directory. It marks the restore as unfinished from its first step to its last. */
const PID_FILE = 'restore.pid'
const OVERRIDES_FILE = 'proposals.json'
/** What an unfinished restore can leave beside the staging directory. */
const LEFTOVERS = [OVERRIDES_FILE, MEMBERS_FILE].flatMap((name) => [`${name}.new`, name])

/**
 * Durable when resolved. After a failure or a crash, a node refuses the directory until a restore succeeds. Only a backup
 * that is rejected leaves the directory as it was.
 * @throws KvError, and errors of the file system
 */
export async function restoreNode(
  directory: string,
  config: NodeConfig,
  progress: { readonly verify: Progress; readonly load: Progress },
): Promise<Manifest> {
  const { dataDir } = config
  const staging = join(dataDir, STAGING)
  const existed = existsSync(dataDir)
  const wasEmpty = (await checkTarget(dataDir)) === 'empty'
  await markUnfinished(resolve(staging), wasEmpty)
  const manifest = await checkInputs(directory, config, progress.verify).catch(async (thrown: unknown) => {
    if (isCancelled(thrown)) throw interrupted(dataDir)
    if (wasEmpty) await rm(staging, { recursive: true })
    if (!existed && (await readdir(dataDir)).length === 0) await rmdir(dataDir)
    throw thrown
  })
  try {
    await discardPartialData(dataDir)
    const { stores, epochs } = await buildStores(directory, manifest, config, progress.load)
    await durableFile(join(dataDir, MEMBERS_FILE)).write(restoredMembersFile(stores, epochs))
    await durableFile(join(dataDir, OVERRIDES_FILE)).write(initialProposals(manifest.overrides))
    // Publishes the stores and removes the marker atomically.
    await rename(staging, join(dataDir, 'stores'))
  } catch (thrown) {
    await discardPartialData(dataDir)
    throw isCancelled(thrown) ? interrupted(dataDir) : thrown
  }
  await syncDirectory(dataDir)
  await rm(join(dataDir, 'stores', PID_FILE))
  return manifest
}

/** A node that started here would bootstrap an empty cluster. @throws KvError BadConfig */
export async function refuseUnfinishedRestore(dataDir: string, fileAt: (path: string) => DurableFile): Promise<void> {
  if ((await fileAt(join(dataDir, STAGING, PID_FILE)).read()) === undefined) return
  throw new KvError('BadConfig', `data directory ${dataDir} holds an unfinished restore`, {
    hint: `wait for \`base-kv backup restore\` to finish, or run it again; to start without the backup, empty ${dataDir}`,
  })
}

/** Writes the marker. Its existence is what counts, so it is created in place and at once, and synced afterwards. */
async function markUnfinished(staging: string, isFirst: boolean): Promise<void> {
  const created = mkdirSync(staging, { recursive: true, mode: 0o700 }) ?? staging
  // Of two restores that found the directory empty, one fails here.
  writeFileSync(join(staging, PID_FILE), String(process.pid), { flag: isFirst ? 'wx' : 'w', flush: true })
  for (let path = staging; path.length >= created.length; path = dirname(path)) await syncDirectory(path)
  await syncDirectory(dirname(created))
}

async function checkInputs(directory: string, config: NodeConfig, progress: Progress): Promise<Manifest> {
  const manifest = await verifyBackup(directory, progress)
  // A node that was starting when the marker was written may have missed it.
  await checkTarget(config.dataDir)
  const unhosted = manifest.ranges.find(({ service, keys }) => keys > 0 && !config.stores.includes(service))
  if (!unhosted) return manifest
  throw new KvError('BadConfig', `the backup has data of ${unhosted.service}, which this node does not host`, {
    hint: 'add it to `stores` in the configuration',
  })
}

const isCancelled = (thrown: unknown): boolean => thrown instanceof KvError && thrown.code === 'Cancelled'

const interrupted = (dataDir: string): KvError =>
  new KvError('Cancelled', 'interrupted', {
    hint: `the node refuses to start until you run \`base-kv backup restore\` again or empty ${dataDir}`,
  })

/** @returns the IDs of the new stores, and their epochs by service */
async function buildStores(
  directory: string,
  manifest: Manifest,
  config: NodeConfig,
  progress: Progress,
): Promise<{ stores: string[]; epochs: Record<string, string> }> {
  const stores: string[] = []
  const epochs: Record<string, string> = {}
  const nowMs = Math.max(realClock.wallMs(), Date.parse(manifest.takenAt))
  const rangesOf = (service: string): Manifest['ranges'] => manifest.ranges.filter((range) => range.service === service)
  let level = FIRST_LEVEL
  // A service without data is created too, because no node of a restored cluster bootstraps. It gets the level of the others.
  for (const service of config.stores.toSorted((a, b) => rangesOf(b).length - rangesOf(a).length)) {
    const ranges = rangesOf(service)
    const storage = await openStorage(
      {
        directory: join(config.dataDir, STAGING, service),
        cluster: config.cluster.name,
        ...(config.storage.logEngine ? { logEngine: config.storage.logEngine } : {}),
        ballastBytes: 0,
        memory: new MemoryBudget(config.storage.memoryBytes),
        // The failed write also rejects, which ends the restore.
        onPoison: () => {},
      },
      { clock: realClock, timers: realTimers, log: silentLog },
    )
    try {
      const epoch = (BigInt(nowMs) << 16n) | BigInt(randomInt(1 << 16))
      await restoreStore(storage, {
        directory,
        ranges,
        epoch,
        level,
        floor: revisionFloorAt(nowMs),
        plan: serviceOf(service).planRestore,
        progress,
      })
      level = Math.max(level, storage.level)
      epochs[service] = String(epoch)
    } finally {
      await storage.close()
    }
    stores.push(storage.identity.store)
  }
  return { stores, epochs }
}

/** @throws KvError BadRequest unless the directory is absent, empty or left by an interrupted restore */
async function checkTarget(dataDir: string): Promise<'empty' | 'interrupted'> {
  const names = existsSync(dataDir) ? (await readdir(dataDir)).filter((name) => name !== 'lost+found') : []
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
async function discardPartialData(dataDir: string): Promise<void> {
  const staged = (await readdir(join(dataDir, STAGING))).flatMap((name) =>
    name === PID_FILE ? [] : join(STAGING, name),
  )
  for (const path of [...LEFTOVERS, ...staged]) await rm(join(dataDir, path), { recursive: true, force: true })
}
