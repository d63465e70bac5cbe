/** Builds the data directories of one machine's nodes of a new cluster, and reads the backup only once for all of them. */
import { existsSync } from 'node:fs'
import { rm, rmdir } from 'node:fs/promises'
import { join } from 'node:path'
import {
  type BackupReader,
  type BackupSource,
  type Manifest,
  type NodePlace,
  openBackup,
  type Progress,
  RestoreLayout,
  StoreRestore,
} from '@base-kv/backup'
import { KvError, silentLog, systemRemedy } from '@base-kv/base'
import { realClock, realTimers } from '@base-kv/process'
import { MEMBERS_FILE, restoredMembersFile } from '@base-kv/identity'
import { SERVING_LEVEL } from '@base-kv/landscape'
import { initialProposals } from '@base-kv/overlay'
import { durableFile, MemoryBudget, openStorage, type Storage } from '@base-kv/storage'
import type { NodeConfig } from '../config/index.ts'
import { OTHER_NODES } from '../config/machine-settings.ts'
import { claimDataDir, OWNER_FILE } from '../data-dir-owner.ts'
import { serviceOf } from '../hosted-services.ts'
import {
  checkTarget,
  discardPartialData,
  finish,
  markUnfinished,
  OVERRIDES_FILE,
  publish,
  STAGING,
  unpublish,
} from './target-directory.ts'

/** The time of a restore on several nodes may be this far ahead of a node's clock. */
const AHEAD_MS_MAX = 10 * 60_000

export interface RestoreProgress {
  /** Called for all chunks of the backup, and `load` for each copy that this machine keeps. */
  readonly verify: Progress
  readonly load: Progress
}

/** The same on each of the nodes. */
export interface RestoredCluster {
  readonly nodes: readonly string[]
  /** By node name. Absent if the nodes have no zones or machines. */
  readonly places?: ReadonlyMap<string, NodePlace>
  /** A time after the old cluster has stopped. */
  readonly atMs: number
}

/** As `restoreMachine`, for a machine with one node. */
export const restoreNode = (
  source: BackupSource,
  config: NodeConfig,
  progress: RestoreProgress,
  cluster?: RestoredCluster,
): Promise<Manifest> => restoreMachine(source, [config], progress, cluster)

/**
 * Durable when resolved. After a failure or a crash, the machine refuses to start until a restore succeeds: the first
 * node's directory is marked first and published last. Only a backup that is rejected leaves the directories as they were.
 * @param cluster by default, the first node gets all the data. Further nodes that it does not list stay empty.
 * @throws KvError, and errors of the file system
 */
export async function restoreMachine(
  source: BackupSource,
  local: readonly [NodeConfig, ...NodeConfig[]],
  progress: RestoreProgress,
  cluster?: RestoredCluster,
): Promise<Manifest> {
  const [first, ...others] = local
  const restored = [first, ...others.filter(({ node }) => cluster?.nodes.includes(node.name))]
  const paths = [...others.map(({ dataDir }) => dataDir), join(first.dataDir, OTHER_NODES), first.dataDir]
  const created = paths.filter((path) => !existsSync(path))
  const wasEmpty = await claimDirectories(local)
  let manifest: Manifest
  let isOpen = false
  try {
    for (const { dataDir } of local) await discardPartialData(dataDir)
    const backup = await openBackup(source)
    if (cluster) checkCluster(cluster, first.node.name, backup)
    isOpen = true
    const target = cluster ?? { nodes: [first.node.name], atMs: realClock.wallMs() }
    const layout = new RestoreLayout(backup.header, {
      ...target,
      atMs: Math.floor(target.atMs),
      services: first.stores,
    })
    manifest = await buildStores(backup, layout, restored, progress)
    // A node that was starting when the marker was written may have missed it.
    for (const { dataDir } of local) await checkTarget(dataDir, local.length)
    for (const config of restored) await writeClusterFiles(config, layout, manifest)
    // A start with fewer processes is then refused, instead of leaving these replicas unused.
    for (const { dataDir, node } of restored.slice(1))
      await claimDataDir(durableFile(join(dataDir, OWNER_FILE)), node.name)
  } catch (thrown) {
    for (const { dataDir } of local) await discardPartialData(dataDir)
    const code = thrown instanceof KvError ? thrown.code : null
    if (code === 'Cancelled') throw interrupted(first.dataDir)
    if (code === 'StorageFailed') {
      const { message } = thrown as KvError
      const remedy = systemRemedy(message) ?? `check the disk of ${first.dataDir} and its free space`
      const hint = `${remedy}, then run \`base-kv backup restore DIR\` again`
      throw new KvError('StorageFailed', message, { hint, cause: thrown })
    }
    const isRejected = !isOpen || code === 'Corrupt' || code === 'BadConfig' || code === 'BadRequest'
    if (isRejected && wasEmpty) for (const config of local.toReversed()) await unmark(config)
    // This fails for a directory that is not empty, which must stay.
    for (const path of created) await rmdir(path).catch(() => {})
    throw thrown
  }
  for (const config of local.toReversed()) await (restored.includes(config) ? publish(config.dataDir) : unmark(config))
  for (const { dataDir } of restored) await finish(dataDir)
  return manifest
}

/**
 * Marks all directories as unfinished.
 * @returns whether all were empty
 * @throws KvError BadRequest if one has other data
 */
async function claimDirectories(local: readonly NodeConfig[]): Promise<boolean> {
  const areEmpty: boolean[] = []
  for (const { dataDir } of local) {
    // An earlier attempt may have published this directory, but not that of the first node.
    if (areEmpty[0] === false) await unpublish(dataDir)
    areEmpty.push((await checkTarget(dataDir, local.length)) === 'empty')
  }
  for (const [at, { dataDir }] of local.entries()) await markUnfinished(dataDir, areEmpty[at] === true)
  return areEmpty.every(Boolean)
}

const unmark = ({ dataDir }: NodeConfig): Promise<void> => rm(join(dataDir, STAGING), { recursive: true })

async function writeClusterFiles(
  { node, stores, dataDir }: NodeConfig,
  layout: RestoreLayout,
  { overrides }: Manifest,
): Promise<void> {
  const ids = stores.map((service) => layout.storeOf(node.name, service))
  const epochs = Object.fromEntries(stores.map((service) => [service, String(layout.epochOf(service))]))
  await durableFile(join(dataDir, MEMBERS_FILE)).write(restoredMembersFile(ids, epochs))
  await durableFile(join(dataDir, OVERRIDES_FILE)).write(initialProposals(overrides))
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
    hint: `the node refuses to start until you run \`base-kv backup restore DIR\` again or empty ${dataDir}`,
  })

async function buildStores(
  backup: BackupReader,
  layout: RestoreLayout,
  nodes: readonly NodeConfig[],
  progress: RestoreProgress,
): Promise<Manifest> {
  // A service without data is created too, because no node of a restored cluster bootstraps.
  const stores = nodes.flatMap((config) => {
    const memory = new MemoryBudget(config.storage.memoryBytes)
    return config.stores.map((service) => ({ config, service, memory }))
  })
  const storages: Storage[] = []
  const restores: { readonly service: string; readonly restore: StoreRestore }[] = []
  try {
    for (const { config, service, memory } of stores) {
      const storage = await openStorage(
        {
          directory: join(config.dataDir, STAGING, service),
          cluster: config.cluster.name,
          storeId: layout.storeOf(config.node.name, service),
          ballastBytes: 0,
          memory,
          // The failed write also rejects, which ends the restore.
          onPoison: () => {},
        },
        { clock: realClock, timers: realTimers, log: silentLog },
      )
      storages.push(storage)
      const plan = serviceOf(service).planRestore
      const restore = new StoreRestore(storage, { epoch: layout.epochOf(service), floor: layout.floor, plan })
      restores.push({ service, restore })
    }
    const ranges = backup.header.ranges.map((range, index) => ({
      ...range,
      voters: layout.votersOf(range.service, index),
    }))
    let chunkBytes = 0
    const manifest = await backup.read(
      async (index, part) => {
        const { service, id, voters } = ranges[index] as (typeof ranges)[number]
        const own = restores.filter((one) => one.service === service)
        if (own.length === 0 && 'pairs' in part && part.space === 'user') throw notHosted(service)
        for (const { identity } of storages) if (voters.includes(identity.store)) progress.load(chunkBytes)
        for (const { restore } of own) await restore.add(id, voters, part)
      },
      (bytes) => progress.verify((chunkBytes = bytes)),
    )
    const level = Math.max(SERVING_LEVEL, ...restores.map(({ restore }) => restore.level))
    for (const { service, restore } of restores) await restore.finish({ voters: layout.votersOf(service), level })
    return manifest
  } finally {
    await Promise.all(storages.map((storage) => storage.close()))
  }
}

const notHosted = (service: string): KvError =>
  new KvError('BadConfig', `the backup has data of ${service}, which this node does not host`, {
    hint: 'add it to `stores` in the configuration',
  })
