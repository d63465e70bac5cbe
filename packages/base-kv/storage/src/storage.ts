/**
 * Opens a store's `log` and `data` databases together, since each is checked against the other. The README lists the
 * startup steps.
 */
import { statfs } from 'node:fs/promises'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { assert, diskSize, fail, KvError, limits, toKvError } from '@base-kv/base'
import { ballastIn, DiskSpaceWatch } from './disk-space.ts'
import { makeDirectoryDurably } from './durable-file.ts'
import { EngineStorage, type Disk, type Engines } from './engine-storage.ts'
import { lockFolder } from './folder-lock.ts'
import { Quarantine } from './quarantine.ts'
import { newIdentity, OPENING_LEVEL, readIdentity, REPAIRED_FORMAT, withLevel, writeIdentity } from './identity.ts'
import { importJournal } from './journal/import-journal.ts'
import { type LevelEngine, openLevelDatabase } from './level-engine.ts'
import { isLevelCorruption } from './level/level-error.ts'
import { LevelLog } from './level/level-log.ts'
import { mirrorOf } from './level/log-mirror.ts'
import { Maintenance, type MaintenanceDeps } from './level/maintenance.ts'
import { ScrubRecord } from './level/scrub-record.ts'
import { memoryEngine, type MemoryDisk } from './memory-engine.ts'
import type { DiskSpace, Storage, StorageDeps, StorageOptions } from './ports.ts'
import { MemoryBudget } from './memory-budget.ts'
import { repairKeyOrder } from './raw/key-order-repair.ts'
import { StartProgress } from './start-progress.ts'
import type { MemoryValues } from './values/memory-values.ts'
import { ValueDirectory } from './values/value-directory.ts'
import type { ValueSeparation } from './values/value-separation.ts'
import { clearCorruptionRecord, recordCorruption, type StoreFiles, verifyFiles } from './verify-files.ts'

const MIB = 1024 * 1024
/** Verifying this much takes about a second. */
const VERIFY_AT_START_BYTES_MAX = 256 * MIB

/**
 * @throws KvError BadConfig (locked, another cluster's, newer format), NoSpace (disk full), Corrupt (LevelDB refuses the
 * folder), StorageFailed
 */
export async function openStorage(options: StorageOptions, deps: StorageDeps): Promise<Storage> {
  const { directory } = options
  await makeDirectoryDurably(directory)
  const lock = await orNoSpace(directory, () => lockFolder(directory))
  const space = new DiskSpaceWatch(options, deps)
  const quarantine = new Quarantine(directory, {
    ...deps,
    spareBytes: () => space.newest.freeBytes - 2 * (options.diskFreeBytesMin ?? limits.diskFreeBytesMin),
  })
  using progress = new StartProgress(deps)
  let storage: EngineStorage | null = null
  let maintenance: Maintenance | null = null
  try {
    const stored = await readIdentity(directory, options.cluster)
    progress.set('converting its journal to LevelDB')
    const known = await orNoSpace(directory, () => importJournal(directory, stored, deps.log))
    progress.set('checking its files')
    const scrub = await ScrubRecord.read(directory)
    const files = { directory, isNew: known === undefined }
    const { corruption, hasSkippedTables } = await verifyAtStart(files, options, { scrub, progress })
    if ((known?.formatVersion ?? 0) < REPAIRED_FORMAT) await repairKeyOrders(directory, deps)
    const found = known ?? {
      ...newIdentity(options.cluster, deps.clock),
      ...(options.storeId && { store: options.storeId }),
    }
    const identity = (found.level ?? 1) < OPENING_LEVEL ? withLevel(found, OPENING_LEVEL) : found
    let isOnRecord = corruption.length > 0
    const disk: Disk = {
      identity,
      saveIdentity: (changed) => writeIdentity(directory, changed),
      isNew: known === undefined,
      space,
      keepAside: (data, replica) => quarantine.keep(data, replica),
      recordCorruption: (reasons) => {
        isOnRecord = true
        return recordCorruption(directory, reasons)
      },
      compact: (slices, onStep) => {
        assert(maintenance !== null, 'the storage is open')
        return maintenance.compact(slices, onStep)
      },
      stopMaintenance: async () => maintenance?.stop(),
      release: async () => {
        quarantine.stop()
        space.stop()
        await lock.release()
      },
    }
    progress.set('replaying the write-ahead logs')
    const opened = await withEngines(options, async (engines): Promise<Opened> => {
      progress.set('reading the Raft logs')
      // LevelDB compacts from the moment that it opens, so a write can report a corrupt table before the maintenance starts.
      engines.data.tables.onCorrupt = async (reason) => void (await scheduleQuarantine(directory, 'data', reason, deps))
      try {
        const values = new ValueDirectory(engines.data.directory)
        return {
          ...engines,
          storage: await EngineStorage.open({ ...engines, values }, corruption, disk, options, deps),
        }
      } catch (thrown) {
        // Only tables of the data can have gone unverified.
        throw isLevelCorruption(thrown)
          ? await scheduleQuarantine(directory, 'data', toKvError(thrown).message, deps)
          : thrown
      }
    })
    storage = opened.storage
    progress.set('verifying its value files')
    const hasSkippedValues = await verifyValues(storage, options, deps)
    await space.start()
    await quarantine.start()
    // This must follow the repair of the key order, which the new format skips.
    if (identity !== known) await writeIdentity(directory, identity)
    if (isOnRecord) await clearCorruptionRecord(directory)
    maintenance = startMaintenance(
      opened,
      { space, scrub, hasSkippedFiles: hasSkippedTables || hasSkippedValues },
      options,
      deps,
    )
    return storage
  } catch (thrown) {
    space.stop()
    await (storage === null ? lock.release() : storage.close())
    throw thrown
  }
}

/** `verifyFiles`, which leaves the tables of a large store to the scrub. */
async function verifyAtStart(
  files: StoreFiles,
  { verifyAtStartBytesMax = VERIFY_AT_START_BYTES_MAX }: StorageOptions,
  { scrub, progress }: { readonly scrub: ScrubRecord; readonly progress: StartProgress },
): Promise<{ readonly corruption: readonly string[]; readonly hasSkippedTables: boolean }> {
  let hasSkipped = false
  const corruption = await verifyFiles({
    ...files,
    data: {
      tableBytesMax: verifyAtStartBytesMax,
      onTables: ({ doneBytes, totalBytes, skippedBytes }) => {
        hasSkipped = skippedBytes > 0
        progress.set(`verifying its tables: ${Math.round(doneBytes / MIB)} of ${Math.round(totalBytes / MIB)} MiB`)
      },
    },
  })
  const hasSkippedTables = hasSkipped && corruption.length === 0
  if (!hasSkippedTables) scrub.nextTable = 0
  await scrub.save()
  return { corruption, hasSkippedTables }
}

/**
 * Leaves the contents of a large store's value files to the scrub.
 * @returns whether it has done so
 */
async function verifyValues(storage: EngineStorage, options: StorageOptions, deps: StorageDeps): Promise<boolean> {
  const { directory, verifyAtStartBytesMax = VERIFY_AT_START_BYTES_MAX } = options
  const { files, verifier } = valuesOf(storage)
  const isLarge = files.all.reduce((sum, { bytes }) => sum + bytes, 0) > verifyAtStartBytesMax
  try {
    await (isLarge ? verifier.checkPresence() : verifier.checkAll(async () => {}))
    return isLarge
  } catch (thrown) {
    const isCorrupt = thrown instanceof KvError && thrown.code === 'Corrupt'
    throw isCorrupt ? await scheduleQuarantine(directory, 'data', thrown.message, deps) : thrown
  }
}

const valuesOf = ({ values }: EngineStorage): ValueSeparation => values ?? fail('a store on a disk has value files')

/** Only releases before 0.2.0 leave keys at risk. They refuse a store of format 4, which was repaired before it got that format. */
async function repairKeyOrders(directory: string, { log }: StorageDeps): Promise<void> {
  for (const name of ['data', 'log', mirrorOf('log')]) {
    const database = join(directory, name)
    const keys = await orNoSpace(directory, () => repairKeyOrder(database))
    if (keys > 0) log.warn('repaired keys that a LevelDB compaction could have reverted', { database, keys })
  }
}

interface DiskEngines {
  readonly log: LevelLog
  readonly data: LevelEngine
}

interface Opened extends DiskEngines {
  readonly storage: EngineStorage
}

function startMaintenance(
  { storage, log, data }: Opened,
  { space, ...scrubbing }: Pick<MaintenanceDeps, 'space' | 'scrub' | 'hasSkippedFiles'>,
  options: StorageOptions,
  deps: StorageDeps,
): Maintenance {
  data.views.canSpill = () => space.newest.freeBytes >= (options.diskFreeBytesMin ?? limits.diskFreeBytesMin)
  return new Maintenance(options, {
    ...deps,
    ...scrubbing,
    space,
    data,
    raftLog: log.engine,
    values: valuesOf(storage).verifier,
    // Ranges share tables, and LevelDB fails all writes once it has tried to compact the corrupt one, so the whole store stops.
    onCorrupt: async (database, reason) =>
      storage.fail(await scheduleQuarantine(options.directory, database, reason, deps)),
  })
}

/**
 * Has the next start quarantine an open database.
 * @returns the error with which the process should end
 */
async function scheduleQuarantine(
  directory: string,
  database: 'log' | 'data',
  reason: string,
  { log }: StorageDeps,
): Promise<KvError> {
  await recordCorruption(directory, [reason], [database]).catch((thrown: unknown) =>
    log.error('cannot record corruption', { error: String(thrown) }),
  )
  const hint = 'check the disk and restart the node: it quarantines the database and its replicas are replaced'
  return new KvError('StorageFailed', `database ${database} is corrupt: ${reason}`, { hint })
}

/** Disks that outlive the process that they simulate. */
export interface MemoryDisks {
  readonly log: MemoryDisk
  readonly data: MemoryDisk
  readonly values?: MemoryValues
}

/** The same storage over engines in memory, for tests and simulations. */
export function openMemoryStorage(
  disks: MemoryDisks,
  options: Omit<StorageOptions, 'directory'> & Partial<Pick<Disk, 'identity' | 'saveIdentity'>>,
  deps: StorageDeps,
): Promise<Storage> {
  const values = disks.values?.open({ write: setImmediate, read: setImmediate })
  return openStorageOver({ log: memoryEngine(disks.log), data: memoryEngine(disks.data), values }, options, deps)
}

/** The same storage over the caller's engines, with no other files. Closing it closes the engines. */
export function openStorageOver(
  engines: Engines,
  options: Omit<StorageOptions, 'directory'> & Partial<Pick<Disk, 'identity' | 'saveIdentity'>>,
  deps: StorageDeps,
): Promise<Storage> {
  const plenty: DiskSpace = { freeBytes: Infinity, totalBytes: Infinity, low: false }
  const disk: Disk = {
    identity: options.identity ?? newIdentity(options.cluster, deps.clock),
    saveIdentity: options.saveIdentity ?? (async () => {}),
    isNew: false,
    space: { newest: plenty, check: async () => plenty },
    keepAside: async () => {},
    recordCorruption: async () => {},
    compact: async (slices) => {
      const sizes = { bytesBefore: 0, bytesAfter: 0 }
      for (const { start, end } of slices) {
        sizes.bytesBefore += await engines.data.approximateSize(start, end)
        await engines.data.compactRange(start, end)
        sizes.bytesAfter += await engines.data.approximateSize(start, end)
      }
      return sizes
    },
    stopMaintenance: async () => {},
    release: async () => {},
  }
  return EngineStorage.open(engines, [], disk, options, deps)
}

/** Both databases, closed again when `use` fails. */
async function withEngines<T>(
  { directory, memory = new MemoryBudget() }: StorageOptions,
  use: (engines: DiskEngines) => Promise<T>,
): Promise<T> {
  const log = await orNoSpace(directory, () => LevelLog.open(join(directory, 'log'), 2 * memory.shares.flushBytes))
  let data: LevelEngine | null = null
  try {
    data = await orNoSpace(directory, () => openData(join(directory, 'data'), memory))
    return await use({ log, data })
  } catch (thrown) {
    await Promise.all([log.close(), data?.close()])
    throw thrown
  }
}

function openData(directory: string, budget: MemoryBudget): Promise<LevelEngine> {
  return openLevelDatabase({
    directory,
    writeBufferBytes: budget.shares.memtableBytes,
    cacheBytes: budget.shares.blockCacheBytes,
    budget,
    compression: true,
    thread: 'data',
    openTablesMax: budget.openTablesMax,
  })
}

async function orNoSpace<T>(directory: string, open: () => Promise<T>): Promise<T> {
  try {
    return await open()
  } catch (thrown) {
    const { freeBytes } = diskSize(await statfs(directory))
    if ((thrown instanceof KvError && ['BadConfig', 'NoSpace'].includes(thrown.code)) || freeBytes > MIB) throw thrown
    throw new KvError('NoSpace', `the disk of ${directory} is full, the databases cannot be opened`, {
      hint: `free some space or delete ${ballastIn(directory)}, then start again`,
      cause: thrown,
    })
  }
}
