import { execFileSync, spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { openLevelDatabase } from '../src/level-engine.ts'
import { type LevelShape, parseLevels, writeLimitOf } from '../src/level/compaction-debt.ts'
import { LevelDatabase } from '../src/level/level-database.ts'
import { MemoryBudget } from '../src/memory-budget.ts'
import { append, bytes, entry, newReplica, open, R1, temporaryFolder } from './fixtures.ts'

const MIB = 1024 * 1024
const MEMTABLE_MIB = 64

/** LevelDB's choice of compactions under uniform random writes, in MiB and seconds. */
function fill(gib: number, compactionMibPerSecond: number, limitOf: (shape: LevelShape) => number) {
  const STEP = 0.25
  const levels = [0, 0, 0, 0, 0, 0, 0]
  let [memtable, stored, seconds, blockedSeconds, slowest] = [0, 0, 0, 0, Infinity]
  let job: { level: number; mib: number; cost: number } | null = null
  for (; stored < gib * 1024; seconds += STEP) {
    const levelZeroTables = levels[0]! / MEMTABLE_MIB
    const isBlocked = memtable >= MEMTABLE_MIB && levelZeroTables >= 12
    const levelBytes = levels.slice(1).map((mib) => mib * MIB)
    const limit = limitOf({
      memtableBytes: MEMTABLE_MIB * MIB,
      bufferedBytes: memtable * MIB,
      levelZeroTables,
      levelBytes,
    })
    const rate = isBlocked ? 0 : Math.min(35, limit / MIB)
    if (isBlocked) blockedSeconds += STEP
    else if (memtable >= MEMTABLE_MIB) [memtable, levels[0]] = [memtable - MEMTABLE_MIB, levels[0]! + MEMTABLE_MIB]
    memtable += rate * STEP
    stored += rate * STEP
    slowest = Math.min(slowest, rate)
    for (let work = (compactionMibPerSecond - rate) * STEP; work > 0;) {
      if (!job) {
        const scores = levels.slice(0, 6).map((mib, level) => mib / (level === 0 ? 4 * MEMTABLE_MIB : 10 ** level))
        const level = scores.indexOf(Math.max(...scores))
        if (scores[level]! < 1) break
        const [own, next] = [levels[level]!, levels[level + 1]!]
        job = level === 0 ? { level, mib: own, cost: own + next } : { level, mib: 8, cost: 12 + (5 * next) / own }
      }
      const done = Math.min(work, job.cost)
      work -= done
      job.cost -= done
      if (job.cost > 0) continue
      levels[job.level]! -= job.mib
      levels[job.level + 1]! += job.mib
      job = null
    }
  }
  return { average: stored / seconds, slowest, blockedSeconds }
}

test.each([
  [500, 250],
  [20, 70],
])('a model of LevelDB fills to %d GiB at %d MiB/s of compaction without blocking a write', (gib, speed) => {
  const [paced, unpaced] = [fill(gib, speed, writeLimitOf), fill(gib, speed, () => Infinity)]
  expect(unpaced.blockedSeconds).toBeGreaterThan(100)
  expect(paced.blockedSeconds).toBe(0)
  expect(paced.slowest).toBeGreaterThan(paced.average / 4)
  expect(paced.average).toBeGreaterThan(0.8 * unpaced.average)
})

test('an idle database has no limit, and neither does an oversized deep level stop writes', () => {
  const idle = {
    memtableBytes: 64 * MIB,
    bufferedBytes: 63 * MIB,
    levelZeroTables: 3,
    levelBytes: [10 * MIB, 100 * MIB],
  }
  expect(writeLimitOf(idle)).toBe(Infinity)
  expect(writeLimitOf({ ...idle, levelBytes: [0, 0, 0, 100_000 * MIB] })).toBeGreaterThan(4 * MIB)
})

test("the levels are read from LevelDB's statistics", async () => {
  await using folder = await temporaryFolder()
  const engine = await openLevelDatabase({
    directory: folder.path,
    writeBufferBytes: 8 * MIB,
    cacheBytes: 0,
    compression: false,
  })
  // A table that overlaps no other goes to level 2, the next one to level 1, and the rest stay in level 0.
  for (const mib of [3, 2, 1, 1]) {
    const batch = engine.batch()
    batch.put(bytes('k'), randomBytes(mib * MIB))
    await batch.write({ sync: false })
    await engine.flushMemtable()
  }
  await engine.close()
  const database = await LevelDatabase.open({
    directory: folder.path,
    writeBufferBytes: MIB,
    cacheBytes: 0,
    compression: false,
  })
  expect(parseLevels(database.property('stats'))).toEqual({
    levelZeroTables: 2,
    levelBytes: [2 * MIB, 3 * MIB, 0, 0, 0],
  })
  await database.close()
})

test('one batch that overfills the memtable sets no limit, since no flush is pending', async () => {
  await using folder = await temporaryFolder()
  const engine = await openLevelDatabase({
    directory: folder.path,
    writeBufferBytes: MIB,
    cacheBytes: 0,
    compression: false,
  })
  for (const mib of [0.6, 3]) {
    const batch = engine.batch()
    for (let i = 0; i < mib * 1_000; i++) batch.put(bytes(`${mib}/${i}`), randomBytes(1_000))
    await batch.write({ sync: false })
  }
  expect(engine.writeLimit()).toBe(Infinity)
  await engine.close()
})

const hasMkfifo = spawnSync('mkfifo').error === undefined
if (!hasMkfifo) process.stderr.write('skipped, blocked compaction thread: mkfifo is not on PATH\n')
const withMkfifo = hasMkfifo ? test : test.skip

withMkfifo(
  'while the compaction thread of the data is busy, the Raft log takes writes and the store limits them',
  async () => {
    await using folder = await temporaryFolder()
    // The log's memtable has 2 MiB, and that of the data 8 MiB.
    const storage = await open(join(folder.path, 'store'), { memory: new MemoryBudget(40 * MIB) })
    await storage.createReplica(R1, newReplica())
    const directory = join(folder.path, 'other')
    const other = await openLevelDatabase({
      directory,
      writeBufferBytes: MIB,
      cacheBytes: 0,
      compression: false,
      thread: 'data',
    })
    const batch = other.batch()
    batch.put(bytes('k'), bytes('v'))
    await batch.write({ sync: false })
    // A FIFO in place of the first table blocks the compaction thread until the test reads it.
    const fifo = join(directory, '000005.ldb')
    execFileSync('mkfifo', [fifo])
    const flushing = other.flushMemtable()
    await until('the flush has begun', async () =>
      (await readFile(join(directory, 'LOG'), 'utf8')).includes('#5: started'),
    )
    try {
      for (let index = 2; index < 10; index++) await append(storage, R1, entry(index, 1, 'x'.repeat(MIB)))
      await until('the log has flushed its memtables', () => storage.writeLimit() === Infinity)
      const data = storage.data.range(R1)
      for (let i = 0; i < 16; i++) {
        data.put('user', `k${i}`, randomBytes(MIB))
        data.setApplied(data.record.applied)
        await storage.data.flushNow()
      }
      expect(storage.writeLimit()).toBeLessThan(8 * MIB)
    } finally {
      await readFile(fifo)
      await flushing
    }
    await until('the limit ends', () => storage.writeLimit() === Infinity)
    await Promise.all([storage.close(), other.close()])
  },
)
