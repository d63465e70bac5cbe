/**
 * Builds the data directory of one node of a new cluster from a backup. The stores are built in a staging directory
 * and renamed into place. It lies inside the data directory, which may be a mount point.
 */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { readdir, rename, rm, rmdir } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import {
  type BackupReader,
  type BackupSource,
  type Manifest,
  openBackup,
  type Progress,
  RestoreLayout,
  StoreRestore,
} from '@base-kv/backup/internal'
import { KvError, silentLog, systemRemedy } from '@base-kv/base/internal'
import { realClock, realTimers } from '@base-kv/config/internal'
import { MEMBERS_FILE, restoredMembersFile } from '@base-kv/identity/internal'
import { FIRST_LEVEL } from '@base-kv/landscape/internal'
import { initialProposals, type DurableFile } from '@base-kv/overlay/internal'
import { durableFile, MemoryBudget, openStorage, type Storage, syncDirectory } from '@base-kv/storage/internal'
import type { NodeConfig } from './config/index.ts'
import { OTHER_NODES, storedNodes } from './config/machine-settings.ts'
import { serviceOf } from './hosted-services.ts'

const STAGING = 'stores.restoring'
/** In the staging directory. It marks the restore as unfinished from its first step to its last. */
const PID_FILE = 'restore.pid'
const OVERRIDES_FILE = 'proposals.json'
/** What an unfinished restore can leave beside the staging directory. */
const LEFTOVERS = [OVERRIDES_FILE, MEMBERS_FILE].flatMap((name) => [`${name}.new`, name])

/** The time of a restore on several nodes may be this far ahead of a node's clock. */
const AHEAD_MS_MAX = 10 * 60_000

export interface RestoreProgress {
  /** Called for all chunks of the backup, and `load` for those that this node keeps. */
  readonly verify: Progress
  readonly load: Progress
}

/** The same on each of the nodes. */
export interface RestoredCluster {
  readonly nodes: readonly string[]
  /** A time after the old cluster has stopped. */
  readonly atMs: number
}

/**
 * Durable when resolved. After a failure or a crash, a node refuses the directory until a restore succeeds. Only a backup
 * that is rejected leaves the directory as it was.
 * @param cluster by default, this node gets all the data
 * @throws KvError, and errors of the file system
 */
export async function restoreNode(
  source: BackupSource,
  config: NodeConfig,
  progress: RestoreProgress,
  cluster?: RestoredCluster,
): Promise<Manifest> {
  const { dataDir } = config
  const staging = join(dataDir, STAGING)
  const existed = existsSync(dataDir)
  const wasEmpty = (await checkTarget(dataDir)) === 'empty'
  await markUnfinished(resolve(staging), wasEmpty)
  let manifest: Manifest
  let isOpen = false
  try {
    await discardPartialData(dataDir)
    const backup = await openBackup(source)
    if (cluster) checkCluster(cluster, config.node.name, backup)
    isOpen = true
    const { nodes, atMs } = cluster ?? { nodes: [config.node.name], atMs: realClock.wallMs() }
    const layout = new RestoreLayout(backup.header, { nodes, atMs: Math.floor(atMs), services: config.stores })
    manifest = await buildStores(backup, layout, config, progress)
    // A node that was starting when the marker was written may have missed it.
    await checkTarget(dataDir)
    const stores = config.stores.map((service) => layout.storeOf(config.node.name, service))
    const epochs = Object.fromEntries(config.stores.map((service) => [service, String(layout.epochOf(service))]))
    await durableFile(join(dataDir, MEMBERS_FILE)).write(restoredMembersFile(stores, epochs))
    await durableFile(join(dataDir, OVERRIDES_FILE)).write(initialProposals(manifest.overrides))
    // Publishes the stores and removes the marker atomically.
    await rename(staging, join(dataDir, 'stores'))
  } catch (thrown) {
    await discardPartialData(dataDir)
    const code = thrown instanceof KvError ? thrown.code : null
    if (code === 'Cancelled') throw interrupted(dataDir)
    if (code === 'StorageFailed') {
      const { message } = thrown as KvError
      const remedy = systemRemedy(message) ?? `check the disk of ${dataDir} and its free space`
      const hint = `${remedy}, then run \`base-kv backup restore\` again`
      throw new KvError('StorageFailed', message, { hint, cause: thrown })
    }
    const isRejected = !isOpen || code === 'Corrupt' || code === 'BadConfig' || code === 'BadRequest'
    if (isRejected && wasEmpty) await rm(staging, { recursive: true })
    if (!existed && (await readdir(dataDir)).length === 0) await rmdir(dataDir)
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

/** @throws KvError BadRequest */
function checkCluster({ nodes, atMs }: RestoredCluster, node: string, { header }: BackupReader): void {
  if (!nodes.includes(node)) {
    throw new KvError('BadRequest', `this node is named ${node}, which is not among ${nodes.join(', ')}`, {
      hint: 'list the `node.name` of every node in --nodes, or check --config',
    })
  }
  // An earlier time would let revisions and lock tokens repeat.
  const fault =
    atMs < Date.parse(header.takenAt) - 1_000
      ? 'before the backup'
      : atMs > realClock.wallMs() + AHEAD_MS_MAX
        ? 'in the future'
        : null
  if (fault === null) return
  throw new KvError('BadRequest', `--id is a time ${fault}`, {
    hint: 'stop the old cluster, run `date +%s` once, and give that number to every node; check the clocks too',
  })
}

const interrupted = (dataDir: string): KvError =>
  new KvError('Cancelled', 'interrupted', {
    hint: `the node refuses to start until you run \`base-kv backup restore\` again or empty ${dataDir}`,
  })

async function buildStores(
  backup: BackupReader,
  layout: RestoreLayout,
  config: NodeConfig,
  progress: RestoreProgress,
): Promise<Manifest> {
  const memory = new MemoryBudget(config.storage.memoryBytes)
  const storages: Storage[] = []
  const restores = new Map<string, StoreRestore>()
  try {
    // A service without data is created too, because no node of a restored cluster bootstraps.
    for (const service of config.stores) {
      const storage = await openStorage(
        {
          directory: join(config.dataDir, STAGING, service),
          cluster: config.cluster.name,
          storeId: layout.storeOf(config.node.name, service),
          ...(config.storage.logEngine ? { logEngine: config.storage.logEngine } : {}),
          ballastBytes: 0,
          memory,
          // The failed write also rejects, which ends the restore.
          onPoison: () => {},
        },
        { clock: realClock, timers: realTimers, log: silentLog },
      )
      storages.push(storage)
      const plan = serviceOf(service).planRestore
      restores.set(service, new StoreRestore(storage, { epoch: layout.epochOf(service), floor: layout.floor, plan }))
    }
    const ranges = backup.header.ranges.map((range, index) => ({
      ...range,
      voters: layout.votersOf(range.service, index),
    }))
    let chunkBytes = 0
    const manifest = await backup.read(
      async (index, part) => {
        const { service, id, voters } = ranges[index] as (typeof ranges)[number]
        const restore = restores.get(service)
        if (!restore && 'pairs' in part && part.space === 'user') throw notHosted(service)
        if (storages.some(({ identity }) => voters.includes(identity.store))) progress.load(chunkBytes)
        await restore?.add(id, voters, part)
      },
      (bytes) => progress.verify((chunkBytes = bytes)),
    )
    const level = Math.max(FIRST_LEVEL, ...Array.from(restores.values(), (restore) => restore.level))
    for (const [service, restore] of restores) await restore.finish({ voters: layout.votersOf(service), level })
    return manifest
  } finally {
    await Promise.all(storages.map((storage) => storage.close()))
  }
}

const notHosted = (service: string): KvError =>
  new KvError('BadConfig', `the backup has data of ${service}, which this node does not host`, {
    hint: 'add it to `stores` in the configuration',
  })

/** @throws KvError BadRequest unless the directory is absent, empty or left by an interrupted restore */
async function checkTarget(dataDir: string): Promise<'empty' | 'interrupted'> {
  // The disks of a machine's other nodes may be mounted there already.
  const ignored = ['lost+found', ...(storedNodes(dataDir) === 1 ? [OTHER_NODES] : [])]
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
async function discardPartialData(dataDir: string): Promise<void> {
  const staged = (await readdir(join(dataDir, STAGING))).flatMap((name) =>
    name === PID_FILE ? [] : join(STAGING, name),
  )
  // If a node has started here meanwhile, the files beside the staging directory are its own.
  const leftovers = existsSync(join(dataDir, 'stores')) ? [] : LEFTOVERS
  for (const path of [...leftovers, ...staged]) await rm(join(dataDir, path), { recursive: true, force: true })
}
