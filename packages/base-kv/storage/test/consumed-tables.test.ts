/** A corrupt table is found although a compaction has replaced it by one with valid checksums. */
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { cp, link, readdir, readFile, rm, stat, symlink, utimes, writeFile } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { expect, test } from '@jest/globals'
import { silentLog } from '@base-kv/base/internal'
import { until } from '@base-kv/test-kit/internal'
import { MemoryBudget, openStorage, salvageData, type Storage, type StorageOptions } from '../src/internal.ts'
import { levelDbBinary } from '../src/level/level-libraries.ts'
import { checkDatabase, liveTables, tableName } from '../src/raw/check-database.ts'
import { deps, newReplica, open, R1, temporaryFolder } from './fixtures.ts'

/** The patched LevelDB refuses to compact a corrupt table (verified-reads.test.ts). */
const testOnStock = levelDbBinary() === 'patched' ? test.skip : test
if (testOnStock !== test) process.stderr.write('skipped, compacted corruption: the patched LevelDB prevents it\n')

const NEVER_MS = 3_600_000
/** The store counts as large, its scrub never gets past the first table, and its memtable is small. */
const large = (options: Partial<StorageOptions> = {}): Partial<StorageOptions> => ({
  verifyAtStartBytesMax: 1,
  scrubBytesPerSecond: 1,
  scrubPauseMs: NEVER_MS,
  reclaimCheckMs: NEVER_MS,
  memory: new MemoryBudget(16 << 20),
  onPoison: () => {},
  ...options,
})
const VALUE = randomBytes(6_000)

const linksOf = (directory: string): string => join(directory, 'data', 'undo', 'tables')
const linkNames = (directory: string): Promise<string[]> => readdir(linksOf(directory)).catch(() => [])
const liveNames = async (directory: string): Promise<string[]> =>
  [...(await liveTables(join(directory, 'data'))).keys()].map(tableName)

async function write(storage: Storage, key: string, value: Uint8Array): Promise<void> {
  const data = storage.data.range(R1)
  data.put('user', key, value)
  data.setApplied(data.record.applied)
  await storage.data.flushNow()
}

async function tableWithValue(directory: string): Promise<string | undefined> {
  for (const name of await liveNames(directory)) {
    const path = join(directory, 'data', name)
    if ((await readFile(path).catch(() => null))?.includes(VALUE)) return path
  }
  return undefined
}

/** Leaves a closed store with two tables. @returns the path of the second, which has the key `account` */
async function prepare(directory: string): Promise<string> {
  for (const key of ['first', 'account', null]) {
    const storage = await open(directory)
    if (key === 'first') await storage.createReplica(R1, newReplica())
    if (key !== null) await write(storage, key, key === 'account' ? VALUE : randomBytes(100))
    await storage.close()
  }
  return (await tableWithValue(directory)) as string
}

/** Leaves a closed store without tables. LevelDB writes the key to level 0 at the next start, after the links are made. */
async function writeOnly(directory: string, value: Uint8Array): Promise<void> {
  const storage = await open(directory)
  await storage.createReplica(R1, newReplica())
  await write(storage, 'account', value)
  await storage.close()
}

/** Changes a bit of the key `account`. The block still parses, and the file's metadata shows nothing. */
async function hideKey(table: string): Promise<void> {
  const [bytes, { atime, mtime }] = [await readFile(table), await stat(table)]
  bytes[bytes.lastIndexOf('account', bytes.indexOf(VALUE)) + 6]! ^= 1
  await writeFile(table, bytes)
  await utimes(table, atime, new Date(mtime.getTime() - 1))
}

/** Writes until a compaction that LevelDB starts by itself has deleted the table, or the store has failed. */
async function consume(storage: Storage, table: string): Promise<void> {
  await until('the table is compacted', async () => {
    await write(storage, 'zebra', randomBytes(1 << 20)).catch(() => {})
    return !existsSync(table) || storage.poison !== null
  })
}

async function stateAtStart(directory: string, options: Partial<StorageOptions>): Promise<string | undefined> {
  const storage = await open(directory, options)
  await storage.close()
  return storage.found[0]?.state
}

/** Leaves a closed store whose own files all have valid checksums, and which lacks the key. */
async function prepareConsumed(directory: string): Promise<void> {
  const table = await prepare(directory)
  await hideKey(table)
  const storage = await open(directory, large())
  await consume(storage, table)
  expect(storage.data.range(R1).get('user', 'account')).toBeUndefined()
  await storage.close()
  expect([storage.poison, await checkDatabase(dirname(table))]).toEqual([null, []])
}

testOnStock('a table that was corrupted in a stopped store is found after its compaction', async () => {
  await using folder = await temporaryFolder()
  const table = await prepare(folder.path)
  // As after a rollback, or with the files of an earlier release.
  await rm(linksOf(folder.path), { recursive: true, force: true })
  await hideKey(table)
  const storage = await open(folder.path, large({ reclaimCheckMs: 200 }))
  await consume(storage, table)
  expect((await until(() => storage.poison)).message).toContain(`${basename(table)}: block at`)
  await storage.close()
  expect(await stateAtStart(folder.path, large())).toBe('damaged')
})

testOnStock('a table that was written and corrupted while the store runs is found after its compaction', async () => {
  await using folder = await temporaryFolder()
  await writeOnly(folder.path, VALUE)
  const storage = await open(folder.path, large({ reclaimCheckMs: 5 }))
  const table = (await tableWithValue(folder.path)) as string
  await until('the table is linked', async () => (await stat(table)).nlink === 2)
  await hideKey(table)
  await consume(storage, table)
  expect((await until(() => storage.poison)).message).toContain('fails its checksum')
  await storage.close()
})

testOnStock('the check before a snapshot or a backup includes the consumed tables', async () => {
  await using folder = await temporaryFolder()
  const table = await prepare(folder.path)
  await hideKey(table)
  const storage = await open(folder.path, large())
  await consume(storage, table)
  await expect(storage.data.range(R1).checkFiles(async () => {})).rejects.toMatchObject({ code: 'Corrupt' })
  await storage.close()
})

testOnStock.each([
  ['a small store', {}],
  ['a large store on a low disk', large({ diskFreeBytesMin: Number.MAX_SAFE_INTEGER })],
])('%s verifies the consumed tables of its last run before it opens', async (_, options) => {
  await using folder = await temporaryFolder()
  await prepareConsumed(folder.path)
  expect(await stateAtStart(folder.path, options)).toBe('damaged')
})

testOnStock('a large store verifies the consumed tables of its last run in the background', async () => {
  await using folder = await temporaryFolder()
  await prepareConsumed(folder.path)
  const storage = await open(folder.path, large())
  expect(storage.found).toMatchObject([{ state: 'ok' }])
  expect((await until(() => storage.poison)).message).toContain('fails its checksum')
  await storage.close()
})

testOnStock('a salvage warns that a corrupt table was compacted', async () => {
  await using folder = await temporaryFolder()
  await prepareConsumed(folder.path)
  const warnings: string[] = []
  for await (const item of salvageData(join(folder.path, 'data')))
    if (item.kind === 'warning') warnings.push(item.message)
  expect(warnings).toEqual([expect.stringContaining('a corrupt table was compacted')])
})

testOnStock('a store whose directory was copied links its tables again', async () => {
  await using folder = await temporaryFolder()
  const [original, copy] = [join(folder.path, 'original'), join(folder.path, 'copy')]
  const table = join(copy, 'data', basename(await prepare(original)))
  await stateAtStart(original, large())
  await cp(original, copy, { recursive: true, preserveTimestamps: true })
  await hideKey(table)
  const storage = await open(copy, large())
  await consume(storage, table)
  await expect(storage.data.range(R1).checkFiles(async () => {})).rejects.toMatchObject({ code: 'Corrupt' })
  await storage.close()
})

test('a link to a table that the MANIFEST lost in a power cut is not taken for a later table', async () => {
  await using folder = await temporaryFolder()
  await link(await prepare(folder.path), join(linksOf(folder.path), tableName(500)))
  await writeFile(join(linksOf(folder.path), tableName(501)), 'not a table')
  expect(await stateAtStart(folder.path, {})).toBe('ok')
  expect((await linkNames(folder.path)).filter((name) => name >= tableName(500))).toEqual([])
})

test('the space of intact tables is freed in the background, and before a requested compaction returns', async () => {
  await using folder = await temporaryFolder()
  const consumedNames = async (): Promise<string[]> => {
    const [links, live] = [await linkNames(folder.path), await liveNames(folder.path)]
    return links.filter((name) => !live.includes(name))
  }
  const table = await prepare(folder.path)
  let storage = await open(folder.path, large({ reclaimCheckMs: 5 }))
  expect(await linkNames(folder.path)).toContain(basename(table))
  await consume(storage, table)
  await until('the links are deleted', async () => (await consumedNames()).length === 0)
  await storage.close()

  storage = await open(folder.path, large())
  const linked = await linkNames(folder.path)
  await storage.compact()
  expect(await liveNames(folder.path)).not.toEqual(expect.arrayContaining(linked))
  expect([await consumedNames(), storage.poison]).toEqual([[], null])
  await storage.close()
})

test('tables are linked once they are old, and the large ones of level 0 at every check', async () => {
  await using folder = await temporaryFolder()
  await writeOnly(folder.path, VALUE)
  const memory = new MemoryBudget(70 << 20)
  let [nowMs, pauses] = [0, 0]
  const clock = { ...deps.clock, monotonicMs: () => nowMs }
  const timers = { after: (ms: number, run: () => void) => (pauses++, deps.timers.after(ms, run)) }
  const options = { directory: folder.path, cluster: 'test', ballastBytes: 0, onPoison: () => {}, reclaimCheckMs: 5 }
  const storage = await openStorage({ ...options, memory, diskFreeShareMin: 0 }, { ...deps, clock, timers })
  const isAllLinked = async (): Promise<boolean> =>
    (await linkNames(folder.path)).sort().join() === (await liveNames(folder.path)).sort().join()
  const passPeriods = async (count: number): Promise<void> => {
    for (let left = count; left > 0; left--) {
      nowMs += 12 * options.reclaimCheckMs
      const pausesBefore = pauses
      await until('several checks have run', () => pauses > pausesBefore + 20)
    }
  }
  await passPeriods(4)
  await until('the first table is linked', isAllLinked)
  // The second batch begins a new memtable, so LevelDB flushes the first. Its table overlaps the earlier one.
  const [first] = await liveNames(folder.path)
  await write(storage, 'account', randomBytes(memory.shares.memtableBytes))
  await write(storage, 'zebra', VALUE)
  await until('a second table exists', async () => (await liveNames(folder.path)).some((name) => name !== first))
  await until('the large table is linked although no time has passed', isAllLinked)

  await write(storage, 'account', VALUE)
  await storage.compact()
  await passPeriods(3)
  expect(await linkNames(folder.path)).toEqual([])
  await passPeriods(1)
  await until('the small tables are linked', isAllLinked)
  await storage.close()
})

test('a store that cannot create links runs, and warns once', async () => {
  await using folder = await temporaryFolder()
  await prepare(folder.path)
  await rm(linksOf(folder.path), { recursive: true })
  // The directory then lists no links, and none can be made in it.
  await symlink(join(folder.path, 'nowhere'), linksOf(folder.path))
  const warnings: string[] = []
  let pauses = 0
  const log = { ...silentLog, warn: (message: string) => void warnings.push(message) }
  const timers = { after: (ms: number, run: () => void) => (pauses++, deps.timers.after(ms, run)) }
  const options = { directory: folder.path, cluster: 'test', ballastBytes: 0, ...large({ reclaimCheckMs: 1 }) }
  const storage = await openStorage({ onPoison: () => {}, diskFreeShareMin: 0, ...options }, { ...deps, timers, log })
  await until('several attempts have failed', () => warnings.length > 0 && pauses > 500)
  await storage.compact()
  expect(storage.data.range(R1).get('user', 'account')).toEqual(VALUE)
  await storage.close()
  expect(warnings).toEqual([expect.stringContaining('cannot create hard links')])
})
