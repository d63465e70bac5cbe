/** The queue of the reads on the thread pool: its budget, its order, and which reads it takes for stalled. */
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { afterEach, describe, expect, jest, test } from '@jest/globals'
import { LevelDatabase } from '../src/level/level-database.ts'
import { PoolReads, poolReads } from '../src/level/pool-reads.ts'
import { SnapshotGate } from '../src/level/snapshot-gate.ts'
import { checkTable, liveTables } from '../src/raw/check-database.ts'
import { bytes, temporaryFolder } from './fixtures.ts'

const times = <T>(count: number, make: (at: number) => T): T[] => Array.from({ length: count }, (_, at) => make(at))
const KEY = bytes('k')
const ALL = { start: KEY, end: bytes('l'), limit: 9, reverse: false, keysOnly: false, fillCache: false, isFirst: true }

const openIn = (directory: string): Promise<LevelDatabase> =>
  LevelDatabase.open({ directory, writeBufferBytes: 2 ** 20, cacheBytes: 0, compression: false })

function write(database: LevelDatabase): Promise<void> {
  const batch = database.batch()
  batch.put(KEY, KEY)
  return batch.write({ sync: true })
}

afterEach(() => void jest.restoreAllMocks())

test('gets and scans together leave a quarter of the pool free, and a failure reaches only its own callers', async () => {
  const pool = new PoolReads(24, () => 0)
  let [running, runningMax] = [0, 0]
  const echo = async <T>(value: T): Promise<T> => {
    runningMax = Math.max(runningMax, ++running)
    await setImmediate()
    running--
    return value
  }
  const [load, scan] = [pool.lineOfGets(echo), pool.line()]
  const eio = (): never => {
    throw new Error('EIO')
  }
  const keys = times(500, (at) => bytes(String(at)))
  const failed = Promise.allSettled([pool.lineOfGets(eio)(KEY), scan(eio)])
  const read = Promise.all([Promise.all(keys.map(load)), Promise.all(keys.map((key) => scan(() => echo(key))))])
  expect(pool.isFull).toBe(true)
  expect(await failed).toMatchObject(times(2, () => ({ reason: { message: 'EIO' } })))
  expect(await read).toEqual([keys, keys])
  expect([runningMax, pool.isFull]).toEqual([18, false])
})

test('a get does not wait for a backlog of scans', async () => {
  const pool = new PoolReads(24, () => 0)
  const scan = pool.line()
  let begun = 0
  const scans = times(500, () => scan(() => (begun++, setImmediate())))
  let begunBeforeGet = 0
  await pool.lineOfGets(async (keys) => ((begunBeforeGet = begun), keys))(KEY)
  expect(begunBeforeGet).toBeLessThanOrEqual(17)
  await Promise.all(scans)
})

test.each([
  [1, 0],
  [2, 1],
])('quick scans beside %d backlogs of slow gets wait for %d of those', async (backlogs, endedGets) => {
  const pool = new PoolReads(24, () => 0)
  const ends = []
  for (let backlog = 0; backlog < backlogs; backlog++) {
    const load = pool.lineOfGets((keys) => new Promise((resolve) => ends.push(() => resolve(keys))))
    void times(500, () => load(KEY))
  }
  await setImmediate()
  const scan = pool.line()
  let scanned = 0
  void times(100, () => scan(async () => scanned++))
  for (const end of ends.slice(0, endedGets)) end()
  await setImmediate()
  expect(scanned).toBe(100)
})

test('the reads that waited for a write during a manual compaction start before the next write', async () => {
  const [pool, gate] = [new PoolReads(24, () => 0), new SnapshotGate()]
  const [compaction, firstWrite] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  const compacted = gate.compact(() => compaction.promise)
  let [begun, begunBeforeWrite] = [0, 0]
  const written = gate
    .write(() => firstWrite.promise)
    .then(() => gate.write(async () => void (begunBeforeWrite = begun)))
  const scan = pool.line(gate)
  const scans = times(100, () => scan(() => (begun++, setImmediate())))
  firstWrite.resolve()
  await Promise.all([written, ...scans])
  expect(begunBeforeWrite).toBe(16)
  compaction.resolve()
  await compacted
})

describe('a stalled read', () => {
  function startPool() {
    const time = { nowMs: 0 }
    const pool = new PoolReads(24, () => time.nowMs)
    /** @returns a function that ends the read */
    const begin = async (kind: 'get' | 'scan'): Promise<() => Promise<void>> => {
      const { promise, resolve } = Promise.withResolvers<undefined[]>()
      void (kind === 'get' ? pool.lineOfGets(() => promise)(KEY) : pool.line()(() => promise))
      await setImmediate()
      return () => (resolve([]), setImmediate())
    }
    const stalledAt = (nowMs: number): number => ((time.nowMs = nowMs), pool.stalledMs)
    return { begin, stalledAt }
  }

  test.each([
    ['get', 1_000],
    ['scan', 5_000],
  ] as const)('is a %s that has had the disk to itself for %d ms', async (kind, limitMs) => {
    const { begin, stalledAt } = startPool()
    stalledAt(70_000)
    const end = await begin(kind)
    expect([limitMs - 1, limitMs, 30_000].map((ageMs) => stalledAt(70_000 + ageMs))).toEqual([0, limitMs, 30_000])
    await end()
    expect(stalledAt(100_000)).toBe(0)
  })

  test('is no scan that is slow because it shares the disk or the cores with many others', async () => {
    const { begin, stalledAt } = startPool()
    for (let scan = 0; scan < 16; scan++) await begin('scan')
    expect([stalledAt(79_000), stalledAt(80_000)]).toEqual([0, 80_000])
  })

  test('is noticed while other reads come and go', async () => {
    const { begin, stalledAt } = startPool()
    await begin('get')
    for (let nowMs = 0; nowMs < 1_100; nowMs += 100) {
      const end = await begin('scan')
      stalledAt(nowMs + 10)
      await end()
      stalledAt(nowMs + 100)
    }
    expect(stalledAt(1_100)).toBe(1_100)
  })

  test('is none of those that share a saturated disk, not even the last to end', async () => {
    const { begin, stalledAt } = startPool()
    const ends = await Promise.all(times(16, () => begin('get')))
    expect(stalledAt(4_000)).toBe(0)
    for (const end of ends.slice(1)) await end()
    expect([stalledAt(4_500), stalledAt(5_000)]).toEqual([0, 5_000])
  })

  test('is not one that has only waited for a thread', async () => {
    const { begin, stalledAt } = startPool()
    const ends = await Promise.all(times(19, () => begin('scan')))
    expect(stalledAt(90_000)).toBe(90_000)
    for (const end of ends.slice(0, 18)) await end()
    expect([stalledAt(90_001), stalledAt(95_000)]).toEqual([0, 5_000])
  })
})

test('every read of a table waits in the queue, where it holds up no write', async () => {
  await using folder = await temporaryFolder()
  const database = await openIn(folder.path)
  await write(database)
  await database.flushMemtable()
  const [[number, { size }]] = [...(await liveTables(folder.path))] as [[number, { size: number }]]
  const stall = Promise.withResolvers<void>()
  void times(1_024, () => poolReads.line()(() => stall.promise))
  const reads = {
    get: database.load(KEY),
    uncachedGet: database.load(KEY, false),
    scan: database.readRun(ALL),
    size: database.approximateSize(ALL.start, ALL.end),
    check: checkTable(folder.path, number, size),
  }
  const ended: string[] = []
  const all = Object.entries(reads).map(([name, read]) => read.then(() => ended.push(name)))
  // These take more trips to the thread pool than any of the reads.
  for (let left = 30; left > 0; left--) await write(database)
  const endedEarly = [...ended]
  stall.resolve()
  await Promise.all(all)
  await database.close()
  expect(endedEarly).toEqual([])
})

test('reads that wait for a write during a manual compaction leave the threads to other databases', async () => {
  await using folder = await temporaryFolder()
  const [stalled, other] = [await openIn(join(folder.path, 'stalled')), await openIn(join(folder.path, 'other'))]
  const stall = Promise.withResolvers<void>()
  const { compact, write: writeAtGate } = SnapshotGate.prototype
  jest.spyOn(SnapshotGate.prototype, 'compact').mockImplementation(function (run) {
    return compact.call(this, () => stall.promise.then(run))
  })
  jest.spyOn(SnapshotGate.prototype, 'write').mockImplementation(function (run) {
    return writeAtGate.call(this, () => stall.promise.then(run))
  })
  const work = [stalled.flushMemtable(), stalled.batch().write({ sync: false })]
  const reads = times(100, (at) => [stalled.load(KEY, at % 2 === 0), stalled.readRun(ALL)]).flat()
  expect([await other.load(KEY), (await other.readRun(ALL)).pairs]).toEqual([undefined, []])
  stall.resolve()
  await Promise.all([...work, ...reads])
  await Promise.all([stalled.close(), other.close()])
})
