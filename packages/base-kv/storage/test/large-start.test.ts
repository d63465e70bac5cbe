/** What a start does instead of reading all the data. With `LARGE`, every store counts as large. */
import { readdir, readFile, rm, stat, truncate, utimes, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, test } from '@jest/globals'
import { type KvError, silentLog } from '@base-kv/base'
import { until } from '@base-kv/test-kit'
import { dataKeys } from '../src/data/data-keys.ts'
import { MemoryDisk, memoryEngine, openMemoryStorage, openStorage, SizeSample, type Storage } from '../src/index.ts'
import { openLevelDatabase } from '../src/level-engine.ts'
import { liveTables } from '../src/raw/check-database.ts'
import {
  applied,
  bytes,
  deps,
  losePower,
  newReplica,
  open,
  point,
  R1,
  R2,
  record,
  rightHalf,
  temporaryFolder,
} from './fixtures.ts'
import { breakBlock, writeTwoVersions } from './two-versions.ts'

const LARGE = { verifyAtStartBytesMax: 1, scrubPauseMs: 3_600_000 }

/** As a fault of the medium does, without a trace in the file's metadata. */
async function rot(table: string): Promise<void> {
  const { mtime } = await stat(table)
  await breakBlock(table)
  await utimes(table, mtime, new Date(mtime.getTime() - 1))
}

async function stateAtStart(directory: string, options = {}): Promise<string | undefined> {
  const storage = await open(directory, { ...LARGE, scrubBytesPerSecond: 1, onPoison: () => {}, ...options })
  await storage.close()
  return storage.found[0]?.state
}

describe('a large store', () => {
  test('starts without reading its tables, and its scrub begins at once', async () => {
    await using folder = await temporaryFolder()
    await rot(await writeTwoVersions(folder.path))
    const failures: KvError[] = []
    const storage = await open(folder.path, { ...LARGE, onPoison: (error) => void failures.push(error) })
    expect(storage.found).toMatchObject([{ state: 'ok' }])
    await until(() => failures.length > 0)
    await storage.close()
    expect(await stateAtStart(folder.path)).toBe('damaged')
  })

  test.each([
    ['changed', (table: string) => breakBlock(table).then(() => utimes(table, new Date(), new Date(Date.now() + 50)))],
    ['truncated', (table: string) => truncate(table, 100).then(() => utimes(table, 0, 0))],
    ['deleted', (table: string) => rm(table)],
  ])('finds a table that another program has %s before it serves', async (_, damage) => {
    await using folder = await temporaryFolder()
    await damage(await writeTwoVersions(folder.path))
    expect(await stateAtStart(folder.path)).toBe('damaged')
  })

  test('is quarantined after a start that met a corrupt table', async () => {
    await using folder = await temporaryFolder()
    const table = await writeTwoVersions(folder.path)
    const [intact, { mtime }] = [await readFile(table), await stat(table)]
    await writeFile(table, intact.with(-1, 0))
    await utimes(table, mtime, new Date(mtime.getTime() - 1))
    await expect(stateAtStart(folder.path)).rejects.toThrow(/^database data is corrupt/)
    expect(await stateAtStart(folder.path)).toBe('damaged')
  })

  test('continues its scrub where it stopped, so that frequent restarts hide no table', async () => {
    await using folder = await temporaryFolder()
    const newer = await writeTwoVersions(folder.path)
    await rot(newer)
    const tables = (await readdir(join(folder.path, 'data'))).filter((name) => name.endsWith('.ldb')).sort()
    expect(await stateAtStart(folder.path)).toBe('ok')
    const recordFile = join(folder.path, 'scrub.json')
    expect(JSON.parse(await readFile(recordFile, 'utf8'))).toMatchObject({ nextTable: Number.parseInt(tables[0]!, 10) })
    // At one byte per second, the scrub would never get past the older table.
    await writeFile(recordFile, JSON.stringify({ nextTable: Number.parseInt(tables.at(-1)!, 10) }))
    const failures: KvError[] = []
    const storage = await open(folder.path, {
      ...LARGE,
      scrubBytesPerSecond: 1,
      onPoison: (error) => void failures.push(error),
    })
    await until(() => failures.length > 0)
    await storage.close()
  })
})

test('a slow start logs its step', async () => {
  await using folder = await temporaryFolder()
  await writeTwoVersions(folder.path)
  const steps = new Set<unknown>()
  const log = { ...silentLog, info: (_: string, fields?: Record<string, unknown>) => void steps.add(fields?.step) }
  const timers = {
    after(ms: number, run: () => void) {
      if (ms !== 3_000) return deps.timers.after(ms, run)
      const immediate = setImmediate(run)
      return () => clearImmediate(immediate)
    },
  }
  const options = { directory: folder.path, cluster: 'test', onPoison: () => {}, ballastBytes: 0 }
  await (await openStorage(options, { ...deps, timers, log })).close()
  expect([...steps]).toEqual(
    expect.arrayContaining([expect.stringMatching(/^verifying its tables/), 'reading the Raft logs']),
  )
})

test("an open database's MANIFEST is followed across its blocks", async () => {
  await using folder = await temporaryFolder()
  const engine = await openLevelDatabase({
    directory: folder.path,
    writeBufferBytes: 1 << 20,
    cacheBytes: 0,
    compression: false,
  })
  for (let i = 0; i < 12; i++) {
    const batch = engine.batch()
    batch.put(bytes(String(i).padEnd(5_000, 'k')), bytes('v'))
    await batch.write({ sync: false })
    await engine.flushMemtable()
    expect(await engine.tables.manifest.tables()).toEqual(await liveTables(folder.path))
  }
  expect((await engine.tables.manifest.tables()).size).toBe(12)
  await engine.close()
})

describe('the size sample of a large range', () => {
  const VALUE = new Uint8Array(16 * 1024)
  const openOn = (disks: { log: MemoryDisk; data: MemoryDisk }) =>
    openMemoryStorage(disks, { cluster: 'test', onPoison: () => {} }, deps)
  const sizeOf = (storage: Storage, range = R1) => {
    const { isPrecise, bytes: size, keys, middleKey } = storage.data.range(range).sample
    return { isPrecise, size, keys, middleKey }
  }
  let index = 1
  function write(storage: Storage, from: number, to: number, value: Uint8Array | null = VALUE): void {
    const data = storage.data.range(R1)
    for (let i = from; i < to; i++) {
      if (value) data.put('user', `k${10_000 + i}`, value)
      else data.delete('user', `k${10_000 + i}`)
    }
    data.setApplied(applied(++index, 1))
  }
  async function start() {
    index = 1
    const disks = { log: new MemoryDisk(), data: new MemoryDisk() }
    const storage = await openOn(disks)
    await storage.createReplica(R1, newReplica())
    const entries = Array.from({ length: 20 }, (_, at) => ({
      ...applied(at + 2, 1),
      type: 0 as const,
      data: bytes(''),
    }))
    await new Promise<void>((resolve) => storage.log.append(R1, { entries }, resolve))
    write(storage, 0, 1_200)
    await storage.data.flushNow()
    const data = storage.data.range(R1)
    data.completeSample(data.sample)
    const crash = async () => {
      await storage.data.flushNow()
      losePower(disks)
      return openOn(disks)
    }
    return { disks, storage, crash }
  }

  test('is exact after a crash, through thinning, deletes and a split', async () => {
    const { storage, crash } = await start()
    write(storage, 1_200, 3_000)
    await storage.data.flushNow()
    write(storage, 0, 300, null)
    await storage.data.flushNow()
    storage.split(R1, { at: applied(++index, 1), key: bytes('k11650'), leftState: bytes(''), right: rightHalf() })
    const before = [sizeOf(storage), sizeOf(storage, R2)]
    expect(before).toMatchObject([{ isPrecise: true }, { isPrecise: true }])
    const restarted = await crash()
    expect([sizeOf(restarted), sizeOf(restarted, R2)]).toEqual(before)
    await restarted.close()
  })

  test('is dropped if a release that does not keep it has written to the range', async () => {
    const { storage, crash } = await start()
    await storage.data.flushNow()
    storage.data.range(R1).sample = new SizeSample()
    write(storage, 0, 600, null)
    const restarted = await crash()
    expect(restarted.data.range(R1).sample.isComplete).toBe(false)
    await restarted.close()
  })

  test('is built while a snapshot loads, and deleted with the replica', async () => {
    const { disks, storage, crash } = await start()
    const load = await storage.data.beginLoad(R1)
    await load.add(
      'user',
      Array.from({ length: 600 }, (_, i) => [bytes(`s${10_000 + i}`), VALUE] as const),
    )
    await storage.install(R1, { snapshot: point(50, 1), load, record: record(50, 1) })
    const installed = sizeOf(storage)
    expect(installed.size / (600 * VALUE.length)).toBeCloseTo(1, 0.5)
    const restarted = await crash()
    expect(sizeOf(restarted)).toEqual({ ...installed, isPrecise: true })
    await restarted.destroyReplica(R1, newReplica().replica)
    await restarted.data.probe()
    await restarted.close()
    expect(await memoryEngine(disks.data).approximateSize(dataKeys.samples.start, dataKeys.samples.end)).toBe(0)
  })
})
