/** Scans beside many tombstones. LevelDB reports every TOMBSTONE_STRIDE-th one that a read passes, which measures its work. */
import { afterEach, expect, jest, test } from '@jest/globals'
import { wholeKeySpace } from '@base-kv/base'
import { Memtable } from '../src/data/memtable.ts'
import { SlotScan } from '../src/data/slot-scan.ts'
import { PairEncoder } from '../src/data/value-codec.ts'
import { type Engine, type EngineView, openLevelEngine } from '../src/index.ts'
import { BatchKeys } from '../src/level/batch-keys.ts'
import { Gaps } from '../src/level/gaps.ts'
import { type DatabaseRun, LevelDatabase, type RunRequest } from '../src/level/level-database.ts'
import { TOMBSTONE_STRIDE } from '../src/level/patched/iterator-edits.ts'
import { bytes, seededRandom, temporaryFolder, text } from './fixtures.ts'

const JOBS = 40 * TOMBSTONE_STRIDE
const BOTH = [[false], [true]]

afterEach(() => void jest.restoreAllMocks())

async function openEngine() {
  const folder = await temporaryFolder()
  const sizes = { writeBufferBytes: 64 << 20, cacheBytes: 1 << 20 }
  const engine = await openLevelEngine({ directory: folder.path, compression: false, ...sizes })
  const readRun = jest.spyOn(LevelDatabase.prototype, 'readRun')
  return {
    engine,
    /** The reads since the last call, and the strides of tombstones that they have passed. */
    async work() {
      const runs = await Promise.all(readRun.mock.results.map(({ value }) => value as Promise<DatabaseRun>))
      readRun.mockClear()
      return { reads: runs.length, strides: runs.flatMap((run) => run.tombstones).length }
    },
    async [Symbol.asyncDispose]() {
      await engine.close()
      await folder[Symbol.asyncDispose]()
    },
  }
}

function write(engine: Engine, puts: readonly string[], deletes: readonly string[] = []): Promise<void> {
  const batch = engine.batch()
  for (const key of puts) batch.put(bytes(key), bytes('job'))
  for (const key of deletes) batch.del(bytes(key))
  return batch.write({ sync: false })
}

async function scan(view: EngineView, start: string, end: string, reverse: boolean, limit: number) {
  await using iterator = view.iterate({ start: bytes(start), end: bytes(end), reverse, pagePairs: limit })
  const keys: string[] = []
  while (keys.length < limit) {
    const page = await iterator.next({ pairs: limit - keys.length })
    if (page.length === 0) break
    keys.push(...page.map(([key]) => text(key)!))
  }
  return keys
}

function queueOf(engine: Engine, name: string, reverse: boolean) {
  const job = (number: number) => `${name}/${reverse ? 9_000_000 - number : 1_000_000 + number}`
  return {
    job,
    jobs: (from: number, to: number) => Array.from({ length: to - from }, (_, at) => job(from + at)),
    async head(limit = 1) {
      await using view = engine.readView()
      return await scan(view, `${name}/`, `${name}0`, reverse, limit)
    },
  }
}

test.each(BOTH)('the head of each queue takes one short read while jobs flow (reverse: %s)', async (reverse) => {
  await using store = await openEngine()
  const queues = ['a', 'b', 'c'].map((name) => queueOf(store.engine, name, reverse))
  for (const { job, jobs } of queues) await write(store.engine, [job(JOBS)], jobs(0, JOBS))
  for (const { head } of queues) await head()
  expect(await store.work()).toEqual({ reads: 3, strides: 120 })
  for (let first = JOBS; first < 2 * JOBS; first += 128) {
    for (const { job, jobs, head } of queues) {
      await write(store.engine, jobs(first + 1, first + 129), jobs(first, first + 128))
      expect(await head()).toEqual([job(first + 128)])
      expect(await store.work()).toEqual({ reads: 1, strides: (first + 128) % TOMBSTONE_STRIDE === 0 ? 1 : 0 })
    }
  }
})

test.each(BOTH)('a scan passes no tombstones beyond its bounds or its limit (reverse: %s)', async (reverse) => {
  await using store = await openEngine()
  const { job, jobs, head } = queueOf(store.engine, 'b', reverse)
  for (const name of ['a', 'c']) await write(store.engine, [], queueOf(store.engine, name, reverse).jobs(0, JOBS))
  expect(await head()).toEqual([])
  await write(store.engine, [job(0)], jobs(1, JOBS))
  expect(await head()).toEqual([job(0)])
  expect(await store.work()).toEqual({ reads: 2, strides: 0 })
})

test.each(BOTH)('a job that stays or returns costs one more read (reverse: %s)', async (reverse) => {
  await using store = await openEngine()
  const { job, jobs, head } = queueOf(store.engine, 'a', reverse)
  const last = JOBS + 100
  await write(store.engine, [job(0), job(last)], jobs(1, last))
  await head(2)
  await store.work()
  expect(await head(2)).toEqual([job(0), job(last)])
  expect(await store.work()).toEqual({ reads: 2, strides: 0 })

  await write(store.engine, [job(5_000)])
  expect(await head(3)).toEqual([job(0), job(5_000), job(last)])
  expect(await store.work()).toEqual({ reads: 3, strides: 0 })

  await write(store.engine, [], [job(0), job(5_000)])
  await head()
  await store.work()
  expect(await head()).toEqual([job(last)])
  expect(await store.work()).toEqual({ reads: 1, strides: 0 })
})

test.each(BOTH)('keys between short series of tombstones are read together (reverse: %s)', async (reverse) => {
  await using store = await openEngine()
  const { jobs, head } = queueOf(store.engine, 'a', reverse)
  const kept = jobs(0, JOBS).filter((_, at) => at % 1_000 === 0)
  await write(store.engine, [], jobs(0, JOBS))
  await write(store.engine, kept)
  await head(kept.length)
  await store.work()
  expect(await head(kept.length)).toEqual(kept)
  expect(await store.work()).toMatchObject({ reads: 1 })
})

test.each(BOTH)('deletes that are not flushed yet cost one more read (reverse: %s)', async (reverse) => {
  await using store = await openEngine()
  const { job, jobs } = queueOf(store.engine, 'a', reverse)
  const [batch, encoder, memtable] = [store.engine.batch(), new PairEncoder(), new Memtable(1)]
  for (const key of jobs(0, 600)) {
    encoder.encode(1, key, bytes('job'))
    batch.put(encoder.key, encoder.value)
  }
  await batch.write({ sync: false })
  for (const key of jobs(0, 500)) memtable.slot(1).change(key, null)
  await using view = store.engine.readView()
  const options = { slot: 1, boundary: wholeKeySpace, reverse, pageBytes: 65_536, pagePairs: 1, jumps: false }
  expect((await new SlotScan(view, [memtable], options).next()).map(([key]) => text(key))).toEqual([job(500)])
  expect(await store.work()).toMatchObject({ reads: 2 })
})

test('an older view finds the keys that a newer one has seen deleted', async () => {
  await using store = await openEngine()
  const { jobs, head } = queueOf(store.engine, 'a', false)
  await write(store.engine, jobs(0, 3_000))
  await using older = store.engine.readView()
  await write(store.engine, [], jobs(0, 3_000))
  expect(await head()).toEqual([])
  expect(await scan(older, 'a', 'b', false, 5_000)).toEqual(jobs(0, 3_000))
})

test.each([1, 2])('scans that overlap writes agree with a model (seed %i)', async (seed) => {
  await using store = await openEngine()
  const below = seededRandom(seed)
  const { job, jobs } = queueOf(store.engine, 'a', false)
  const count = 48 * TOMBSTONE_STRIDE
  const live = new Set<string>()
  await write(store.engine, [], jobs(0, count))
  for (let step = 0; step < 150; step++) {
    await using view = store.engine.readView()
    const sorted = [...live].sort()
    const check = async () => {
      const [from, reverse, limit] = [below(count), below(2) === 0, 1 + below(6)]
      const [start, end] = below(2) === 0 ? ['a', 'b'] : [job(from), job(from + 1 + below(count))]
      const expected = sorted.filter((key) => start <= key && key < end)
      if (reverse) expected.reverse()
      expect(await scan(view, start, end, reverse, limit)).toEqual(expected.slice(0, limit))
    }
    const puts = Array.from({ length: below(3) }, () => job(below(count / 64) * 64 - below(2)))
    const deletes = sorted.filter(() => below(2) === 0)
    await Promise.all([check(), write(store.engine, puts, deletes), check()])
    for (const key of puts) live.add(key)
    for (const key of deletes) live.delete(key)
  }
})

const REQUEST = { limit: 1, reverse: false, keysOnly: false, fillCache: false, isFirst: true }

/** A database without keys, whose reads report these tombstones once. */
function stubbed() {
  const stub = {
    tombstones: [] as string[],
    starts: [] as string[],
    gaps: new Gaps({
      async readRun({ start }: RunRequest) {
        stub.starts.push(text(start)!)
        return { pairs: [], rest: null, tombstones: stub.tombstones.splice(0).map((key) => bytes(key)) }
      },
    }),
    read: (start: string, end: string) => stub.gaps.readRun({ ...REQUEST, start: bytes(start), end: bytes(end) }),
  }
  return stub
}

test.each(['before', 'during'])('a write that begins %s a read ends the gap that the read finds', async (when) => {
  const { gaps, read, tombstones, starts } = stubbed()
  const keys = new BatchKeys()
  keys.add(bytes('d'))
  tombstones.push('c', 'e')
  if (when === 'before') gaps.beginWrite(keys)
  const reading = read('a', 'z')
  if (when === 'during') gaps.beginWrite(keys)
  gaps.endWrite()
  await reading
  await read('a', 'z')
  expect(starts).toEqual(['a', 'c'])
})

test('a long chain is kept, and of many chains the most recently used', async () => {
  const { read, tombstones, starts } = stubbed()
  for (let number = 10_000; number < 20_000; number++) tombstones.push(`a${number}`)
  await read('a', 'b')
  for (let number = 10_000; number < 15_000; number++) {
    tombstones.push(`q${number}/job`)
    await read(`q${number}/`, `q${number}0`)
    await read('a', 'b')
  }
  await read('q10000/', 'q100000')
  await read('q14999/', 'q149990')
  expect(starts.slice(-3)).toEqual(['a19999', 'q10000/', 'q14999/job'])
})

test('a run of keys passes a bounded size of values', async () => {
  await using store = await openEngine()
  const batch = store.engine.batch()
  for (let number = 10; number < 30; number++) batch.put(bytes(`k${number}`), new Uint8Array(1_000_000))
  await batch.write({ sync: false })
  await using view = store.engine.readView()
  await using iterator = view.iterate({ start: bytes('k'), end: bytes('l'), keysOnly: true })
  const sizes = []
  for (let page = await iterator.next(); page.length > 0; page = await iterator.next()) sizes.push(page.length)
  expect(sizes).toEqual([5, 5, 5, 5])
})
