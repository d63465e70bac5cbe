/** A corrupt table must never expose the older versions and deleted keys that lie below it. */
import { randomBytes } from 'node:crypto'
import { readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { expect, jest, test } from '@jest/globals'
import type { KvError } from '@base-kv/base'
import { until } from '@base-kv/test-kit'
import { DiskSpaceWatch } from '../src/disk-space.ts'
import { EngineStorage } from '../src/engine-storage.ts'
import { MemoryBudget, openLevelEngine, type Storage } from '../src/index.ts'
import { Scrubber } from '../src/level/scrubber.ts'
import { liveTables, tableName } from '../src/raw/check-database.ts'
import { bytes, deps, open, R1, temporaryFolder, text } from './fixtures.ts'
import { hideKey, writeTwoVersions } from './two-versions.ts'

const NEVER_MS = 3_600_000

async function expectQuarantined(directory: string, reason = '.ldb'): Promise<void> {
  const storage = await open(directory)
  await storage.close()
  expect(storage.found).toMatchObject([{ state: 'damaged', data: null, reason: expect.stringContaining(reason) }])
  expect(await readdir(directory)).toContain('data.damaged')
}

test('a zeroed sector is found at start after a clean stop', async () => {
  await using folder = await temporaryFolder()
  const table = await writeTwoVersions(folder.path)
  await writeFile(table, (await readFile(table)).fill(0, 4096, 4608))
  await expectQuarantined(folder.path)
})

test('an iterator fails before it returns a pair from below an unreadable block', async () => {
  await using folder = await temporaryFolder()
  await hideKey(await writeTwoVersions(folder.path))
  const directory = join(folder.path, 'data')
  const engine = await openLevelEngine({ directory, writeBufferBytes: 1 << 20, cacheBytes: 0, compression: true })
  for (const options of [{ pagePairs: 7 }, { pagePairs: 7, reverse: true }, { pageBytes: 100 }, {}]) {
    await using view = engine.readView()
    const iterator = view.iterate({ start: bytes('s'), end: bytes('t'), ...options })
    const seen: (string | undefined)[] = []
    const scan = async () => {
      for (let page = await iterator.next(); page.length > 0; page = await iterator.next())
        seen.push(...page.map(([, value]) => text(value)))
    }
    await expect(scan()).rejects.toMatchObject({ code: 'Corrupt' })
    expect(seen.filter((value) => value?.includes('old...'))).toEqual([])
  }
  await engine.close()
})

async function scanAll(storage: Storage, reverse: boolean): Promise<void> {
  await using view = storage.data.range(R1).readView()
  const scan = view.scan('user', { start: null, end: null, reverse })
  while ((await scan.next()).length > 0);
}

test.each<[string, ((storage: Storage, key: string) => Promise<unknown>) | null]>([
  ['the scrubber', null],
  ['a get', async (storage, key) => storage.data.range(R1).get('user', key)],
  ['a scan', (storage) => scanAll(storage, false)],
  ['a reverse scan', (storage) => scanAll(storage, true)],
  ['a requested compaction', (storage) => storage.compact(R1)],
])('corruption found at run time by %s stops the store and is remembered', async (_, meet) => {
  await using folder = await temporaryFolder()
  const table = await writeTwoVersions(folder.path)
  const intact = await readFile(table)
  const failures: KvError[] = []
  const scrubPauseMs = meet ? NEVER_MS : 5
  const storage = await open(folder.path, { scrubPauseMs, onPoison: (error) => void failures.push(error) })
  const key = await hideKey(table)
  if (meet) await expect(meet(storage, key)).rejects.toMatchObject({ code: 'Corrupt' })
  await until(() => failures.length > 0)
  await storage.close()
  const message = expect.stringMatching(/^database data is corrupt: .*checksum/)
  expect(failures).toMatchObject([{ code: 'StorageFailed', message }])
  await expectRemembered(table, intact)
})

/** No compaction has replaced the table, and the next start needs no look at it, which that of a large store would not take. */
async function expectRemembered(table: string, intact: Uint8Array): Promise<void> {
  expect([...(await liveTables(dirname(table))).keys()].map(tableName)).toContain(basename(table))
  await writeFile(table, intact)
  await expectQuarantined(dirname(dirname(table)), 'checksum')
}

const UNATTENDED = { scrubPauseMs: NEVER_MS, reclaimCheckMs: NEVER_MS, onPoison: () => {} }

function writeUntilFailure(storage: Storage): Promise<KvError> {
  const data = storage.data.range(R1)
  return until('a write fails', async () => {
    data.put('user', 'key11000', randomBytes(1 << 20))
    data.setApplied(data.record.applied)
    await storage.data.flushNow().catch(() => {})
    return storage.poison
  })
}

test('corruption that fails a background compaction stops the store and is remembered', async () => {
  await using folder = await temporaryFolder()
  const table = await writeTwoVersions(folder.path)
  const intact = await readFile(table)
  const storage = await open(folder.path, { ...UNATTENDED, memory: new MemoryBudget(16 << 20) })
  await hideKey(table)
  const { message } = await writeUntilFailure(storage)
  await storage.close()
  expect(message).toMatch(/^database data is corrupt: .*Corruption/)
  await expectRemembered(table, intact)
})

test('it is also remembered if the write fails before the start has ended', async () => {
  await using folder = await temporaryFolder()
  const table = await writeTwoVersions(folder.path)
  const intact = await readFile(table)
  using opening = jest.spyOn(EngineStorage, 'open')
  using _ = jest.spyOn(DiskSpaceWatch.prototype, 'start').mockImplementationOnce(async () => {
    await hideKey(table)
    await writeUntilFailure((await opening.mock.results[0]!.value) as Storage)
  })
  await (await open(folder.path, { ...UNATTENDED, memory: new MemoryBudget(16 << 20) })).close()
  await expectRemembered(table, intact)
})

test('corruption that fails the reclaiming of space stops a store that writes nothing more', async () => {
  await using folder = await temporaryFolder()
  const table = await writeTwoVersions(folder.path)
  const intact = await readFile(table)
  const storage = await open(folder.path, { ...UNATTENDED, reclaimCheckMs: 5 })
  await hideKey(table)
  const data = storage.data.range(R1)
  for (const value of [randomBytes(1 << 20), null]) {
    for (const key of ['a', 'b', 'y', 'z']) {
      if (value) data.put('user', key, value)
      else data.delete('user', key)
    }
    data.setApplied(data.record.applied)
    await storage.data.flushNow()
  }
  await until(() => storage.poison)
  await storage.close()
  await expectRemembered(table, intact)
})

test('the scrubber finds a table that was removed', async () => {
  await using folder = await temporaryFolder()
  const table = await writeTwoVersions(folder.path)
  const storage = await open(folder.path, { scrubPauseMs: 5, onPoison: () => {} })
  await rm(table)
  expect((await until(() => storage.poison)).message).toContain('is missing')
  await storage.close()
})

test('the scrubber pauses in proportion to the bytes it verified, and between passes', async () => {
  const pauses: number[] = []
  const timers = { after: (ms: number, run: () => void) => (pauses.push(ms), deps.timers.after(0, run)) }
  const options = { scrubBytesPerSecond: 1000, scrubPauseMs: 77 }
  const scrubber = new Scrubber([{ checkAll: (pace) => pace(500) }], options, { ...deps, timers })
  await until(() => pauses.length >= 4)
  await scrubber.stop()
  expect(pauses.slice(0, 4)).toEqual([77, 500, 77, 500])
})
