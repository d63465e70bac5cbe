/**
 * Builds the data directory of a new cluster's first node from a backup. The stores are built in a staging directory
 * and renamed into place. It lies inside the data directory, which may be a mount point.
 */
import { randomInt } from 'node:crypto'
import { existsSync } from 'node:fs'
import { mkdir, readdir, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { type Manifest, type Progress, restoreStore, verifyBackup } from '@base-kv/backup'
import { KvError, silentLog } from '@base-kv/base'
import { MEMBERS_FILE, restoredMembersFile } from '@base-kv/identity'
import { FIRST_LEVEL } from '@base-kv/landscape'
import { initialProposals, type DurableFile } from '@base-kv/overlay'
import { revisionFloorAt } from '@base-kv/range'
import { durableFile, makeDirectoryDurably, openStorage, syncDirectory } from '@base-kv/storage'
import type { NodeConfig } from './config/index.ts'
import { serviceOf } from './hosted-services.ts'
import { realClock, realTimers } from './real-deps.ts'

const STAGING = 'stores.restoring'
const PID_FILE = 'restore.pid'
const OVERRIDES_FILE = 'proposals.json'
/** Everything that an interrupted restore can leave, in the order of removal. */
const LEFTOVERS = [...[OVERRIDES_FILE, MEMBERS_FILE].flatMap((name) => [`${name}.new`, name]), STAGING]

/** Durable when resolved. @throws KvError, and errors of the file system */
export async function restoreNode(
  directory: string,
  config: NodeConfig,
  progress: { readonly verify: Progress; readonly load: Progress },
): Promise<Manifest> {
  const { dataDir } = config
  await checkTarget(dataDir)
  const manifest = await verifyBackup(directory, progress.verify)
  const unhosted = manifest.ranges.find(({ service, keys }) => keys > 0 && !config.stores.includes(service))
  if (unhosted) {
    throw new KvError('BadConfig', `the backup has data of ${unhosted.service}, which this node does not host`, {
      hint: 'add it to `stores` in the configuration',
    })
  }
  // Verification can take minutes, during which a node or another restore may have started.
  if ((await checkTarget(dataDir)) === 'interrupted') await discard(dataDir)
  const staging = join(dataDir, STAGING)
  await makeDirectoryDurably(dataDir)
  await mkdir(staging, { mode: 0o700 })
  try {
    await durableFile(join(staging, PID_FILE)).write(String(process.pid))
    const stores = await buildStores(directory, manifest, config, progress.load)
    await durableFile(join(dataDir, MEMBERS_FILE)).write(restoredMembersFile(stores))
    await durableFile(join(dataDir, OVERRIDES_FILE)).write(initialProposals(manifest.overrides))
    await rename(staging, join(dataDir, 'stores'))
  } catch (thrown) {
    await discard(dataDir)
    throw thrown
  }
  await syncDirectory(dataDir)
  await rm(join(dataDir, 'stores', PID_FILE))
  return manifest
}

/** A node that started here would bootstrap an empty cluster. @throws KvError BadConfig */
export async function refuseUnfinishedRestore(dataDir: string, fileAt: (path: string) => DurableFile): Promise<void> {
  if ((await fileAt(join(dataDir, STAGING, PID_FILE)).read()) === undefined) return
  throw new KvError('BadConfig', `data directory ${dataDir} holds an unfinished restore`, {
    hint: 'wait for `base-kv restore` to finish, or run it again',
  })
}

/** @returns the IDs of the new stores */
async function buildStores(
  directory: string,
  manifest: Manifest,
  config: NodeConfig,
  progress: Progress,
): Promise<string[]> {
  const stores: string[] = []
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
    } finally {
      await storage.close()
    }
    stores.push(storage.identity.store)
  }
  return stores
}

/** @throws KvError BadRequest unless the directory is absent, empty or left by an interrupted restore */
async function checkTarget(dataDir: string): Promise<'empty' | 'interrupted'> {
  const names = existsSync(dataDir) ? (await readdir(dataDir)).filter((name) => name !== 'lost+found') : []
  if (names.length === 0) return 'empty'
  if (!names.includes(STAGING) || names.some((name) => !LEFTOVERS.includes(name))) {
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

async function discard(dataDir: string): Promise<void> {
  for (const name of LEFTOVERS) await rm(join(dataDir, name), { recursive: true, force: true })
}
