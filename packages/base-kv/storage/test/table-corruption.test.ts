/** A corrupt table must never expose the older versions and deleted keys that lie below it. */
import { randomBytes } from 'node:crypto'
import { readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import type { KvError } from '@base-kv/base/internal'
import { until } from '@base-kv/test-kit/internal'
import { MemoryBudget, openLevelEngine, type Storage } from '../src/internal.ts'
import { Scrubber } from '../src/level/scrubber.ts'
import { bytes, deps, open, R1, temporaryFolder, text } from './fixtures.ts'
import { breakBlock, writeTwoVersions } from './two-versions.ts'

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
  await breakBlock(await writeTwoVersions(folder.path))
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

const readAll = async (storage: Storage) => {
  await using view = storage.data.range(R1).readView()
  const scan = view.scan('user', { start: null, end: null })
  while ((await scan.next()).length > 0);
}

test.each([
  { by: 'the scrubber', scrubPauseMs: 5, meet: null },
  { by: 'a scan', scrubPauseMs: NEVER_MS, meet: readAll },
  { by: 'a compaction', scrubPauseMs: NEVER_MS, meet: (storage: Storage) => storage.compact(R1) },
])('corruption found at run time by $by stops the store and is remembered', async ({ scrubPauseMs, meet }) => {
  await using folder = await temporaryFolder()
  const table = await writeTwoVersions(folder.path)
  const intact = await readFile(table)
  const failures: KvError[] = []
  const storage = await open(folder.path, { scrubPauseMs, onPoison: (error) => void failures.push(error) })
  await breakBlock(table)
  if (meet) await expect(meet(storage)).rejects.toMatchObject({ code: 'Corrupt' })
  await until(() => failures.length > 0)
  await storage.close()
  expect(failures).toMatchObject([{ code: 'StorageFailed', message: expect.stringContaining('fails its checksum') }])
  // A compaction could have given the corrupt data valid checksums by now.
  await writeFile(table, intact)
  await expectQuarantined(folder.path)
})

test('corruption that fails a background compaction stops the store and is remembered', async () => {
  await using folder = await temporaryFolder()
  const table = await writeTwoVersions(folder.path)
  const intact = await readFile(table)
  const options = { scrubPauseMs: NEVER_MS, reclaimCheckMs: NEVER_MS, memory: new MemoryBudget(16 << 20) }
  const storage = await open(folder.path, { ...options, onPoison: () => {} })
  await breakBlock(table)
  const data = storage.data.range(R1)
  const { message } = await until('a write fails', async () => {
    data.put('user', 'key11000', randomBytes(1 << 20))
    data.setApplied(data.record.applied)
    await storage.data.flushNow().catch(() => {})
    return storage.poison
  })
  await storage.close()
  expect(message).toMatch(/^database data is corrupt: .*Corruption/)
  // The start of a large store would not verify the table.
  await writeFile(table, intact)
  await expectQuarantined(folder.path, 'Corruption')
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
