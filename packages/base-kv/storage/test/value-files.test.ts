import { setTimeout as sleep } from 'node:timers/promises'
import { describe, expect, jest, test } from '@jest/globals'
import { logIndex } from '@base-kv/base'
import { all, applied, bytes, deps, entry, point, R1, record } from './fixtures.ts'
import {
  applyWrites,
  contentsOf,
  deletesOf,
  digests,
  disposable,
  keyOf,
  keysOf,
  KIB,
  logWrites,
  META,
  newDisks,
  openInMemory,
  putsOf,
  SMALL_FILES,
  until,
  valueFor,
  withRange,
  write,
} from './value-store.ts'

const NO_RECLAIMING = { reclaimCheckMs: 3_600_000 }
const WHOLE = { start: null, end: null }
const bytesIn = (disk) => disk.current.values().reduce((sum, { length }) => sum + length, 0)
const readsOf = (storage) => jest.spyOn(storage.values.files.disk, 'read')

describe('writing', () => {
  test('the log and the data share one copy of a large value', async () => {
    const disks = newDisks()
    await using storage = await withRange(openInMemory(disks, NO_RECLAIMING))
    await write(storage, putsOf(keysOf(100)))
    expect(disks.values.bytes).toBe(400 * KIB)
    expect(bytesIn(disks.log) + bytesIn(disks.data)).toBeLessThan(20 * KIB)
    await storage.close()
    await using again = await disposable(openInMemory(disks))
    expect(await contentsOf(again)).toEqual(digests(putsOf(keysOf(100))))
    expect(again.data.range(R1).getStored('user', keyOf(3))).toEqual({ ...META, value: valueFor(keyOf(3)) })
  })

  test('an entry that is applied after a restart is not written again', async () => {
    const disks = newDisks()
    const puts = putsOf(keysOf(8))
    await using storage = await withRange(openInMemory(disks))
    await logWrites(storage, puts)
    await storage.close()
    await using again = await disposable(openInMemory(disks, NO_RECLAIMING))
    applyWrites(again, puts, again.log.reader(R1).entries(logIndex(2), logIndex(2), 0)[0]!.data)
    await again.data.flushNow()
    expect(disks.values.bytes).toBe(32 * KIB)
  })

  test('below level 6 there are no value files, and those values stay readable beside later ones', async () => {
    const disks = newDisks()
    await using storage = await withRange(openInMemory(disks), 5)
    await write(storage, putsOf(keysOf(10)))
    expect(disks.values.files.size).toBe(0)
    await storage.enableLevel(6)
    await write(storage, putsOf(keysOf(5), 'new'))
    expect(disks.values.bytes).toBe(20 * KIB)
    expect(await contentsOf(storage)).toEqual(digests([...putsOf(keysOf(5), 'new'), ...putsOf(keysOf(10).slice(5))]))
  })

  test('a batch of the log with few large values, or with only small ones, needs no second sync', async () => {
    const disks = newDisks()
    const valueFileSizes = { ...SMALL_FILES, logBatchBytesMin: 16 * KIB }
    await using storage = await withRange(openInMemory(disks, { valueFileSizes }))
    const puts = putsOf(keysOf(3))
    const data = await logWrites(storage, puts)
    storage.log.append(
      R1,
      { entries: [entry(3, 1, 'x'.repeat(64 * KIB))] },
      () => {},
      () => false,
    )
    await storage.log.flush()
    expect(disks.values.files.size).toBe(0)
    applyWrites(storage, puts, data)
    await storage.data.flushNow()
    expect(disks.values.bytes).toBe(12 * KIB)
  })

  test("a range's own records stay in the database", async () => {
    const disks = newDisks()
    await using storage = await withRange(openInMemory(disks))
    storage.data.range(R1).put('local', 'requests', valueFor('requests'))
    storage.data.range(R1).setApplied(applied(1, 1))
    await storage.data.flushNow()
    expect(disks.values.files.size).toBe(0)
  })

  test('a snapshot is written once, and its values survive a compaction before it is installed', async () => {
    const disks = newDisks()
    await using storage = await withRange(openInMemory(disks, NO_RECLAIMING))
    const load = await storage.data.beginLoad(R1)
    const pairs = (puts) => puts.map(([key, value]) => [bytes(key), value])
    await load.add('user', pairs(putsOf(keysOf(40), 'replaced').filter((_, at) => at % 2 === 0)))
    await load.add('user', pairs(putsOf(keysOf(40))))
    expect(disks.values.bytes).toBe(240 * KIB)
    await storage.compact()
    await storage.install(R1, { snapshot: point(9, 1), load, record: record(9, 1) })
    expect(disks.values.bytes).toBe(160 * KIB)
    expect(await contentsOf(storage)).toEqual(digests(putsOf(keysOf(40))))
  })

  test('a failed append stops the store, and its entry is not acknowledged', async () => {
    await using storage = await withRange(openInMemory(newDisks()))
    jest.spyOn(storage.values.files.disk, 'append').mockRejectedValue(new Error('EIO'))
    await expect(logWrites(storage, putsOf(keysOf(1)))).rejects.toMatchObject({ code: 'StorageFailed' })
  })
})

describe('reading', () => {
  test('a page of a scan is bounded by the size of its values, also in reverse and after a seek', async () => {
    await using storage = await withRange(openInMemory(newDisks(), NO_RECLAIMING))
    await write(storage, putsOf(keysOf(100)))
    const reads = readsOf(storage)
    await using view = storage.data.range(R1).readView()
    await using forward = view.scan('user', { ...WHOLE, pageBytes: 16 * KIB })
    await using backward = view.scan('user', { ...WHOLE, pageBytes: 16 * KIB, reverse: true })
    expect(digests(await forward.next())).toEqual(digests(putsOf(keysOf(4))))
    expect(digests(await forward.next({ from: bytes(keyOf(10)) }))).toEqual(digests(putsOf(keysOf(14).slice(10))))
    expect(digests(await backward.next())).toEqual(digests(putsOf(keysOf(100).slice(96))))
    expect(reads).toHaveBeenCalledTimes(12)
  })

  test('a read of the log is bounded by the size of its entries', async () => {
    await using storage = await withRange(openInMemory(newDisks(), NO_RECLAIMING))
    for (const put of putsOf(keysOf(50))) await logWrites(storage, [put])
    const reads = readsOf(storage)
    const entries = storage.log.reader(R1).entries(logIndex(2), logIndex(51), 13 * KIB)
    expect(entries.map(({ data }) => data)).toEqual(keysOf(3).map((key) => valueFor(key)))
    expect(reads).toHaveBeenCalledTimes(3)
  })

  test('keys and metadata are read without their values', async () => {
    const disks = newDisks()
    await using filled = await withRange(openInMemory(disks))
    await write(filled, putsOf(keysOf(20)))
    await filled.close()
    await using storage = await disposable(openInMemory(disks, NO_RECLAIMING))
    const reads = readsOf(storage)
    const omitted = { ...META, value: expect.objectContaining({ length: 0 }), omittedBytes: 4 * KIB }
    await using view = storage.data.range(R1).readView()
    expect(await all(view.scan('user', { ...WHOLE, keysOnly: true }))).toHaveLength(20)
    const pairs = await all(view.scan('user', { ...WHOLE, mayOmitValues: true }))
    expect(pairs.map(([, , meta]) => meta)).toEqual(keysOf(20).map(() => omitted))
    expect(storage.data.range(R1).getStored('user', keyOf(0), true)).toEqual(omitted)
    expect(await storage.data.range(R1).approximateBytes()).toBeGreaterThan(80 * KIB)
    expect(reads).not.toHaveBeenCalled()
  })

  test('reading ahead stops loading values at its budget, and later gets still return them', async () => {
    const disks = newDisks()
    const puts = keysOf(10).map((key) => [key, valueFor(key, KIB * KIB)] as const)
    await using filled = await withRange(openInMemory(disks))
    await write(filled, puts)
    await filled.close()
    await using storage = await disposable(openInMemory(disks, NO_RECLAIMING))
    const reads = readsOf(storage)
    const range = storage.data.range(R1)
    const ahead = range.readAhead()
    await ahead.load(keysOf(10))
    expect(reads).toHaveBeenCalledTimes(4)
    expect(digests(ahead.use(() => keysOf(10).map((key) => [key, range.get('user', key)!])))).toEqual(digests(puts))
  })

  test('a flipped bit fails the read of a value, also after the value has been moved', async () => {
    const disks = newDisks()
    await using storage = await withRange(openInMemory(disks, NO_RECLAIMING))
    await write(storage, putsOf(keysOf(8)))
    disks.values.files.get(1)![100]! ^= 1
    await expect(contentsOf(storage)).rejects.toMatchObject({ code: 'Corrupt' })
    await write(storage, deletesOf(keysOf(8).slice(1)))
    await storage.compact()
    expect([...disks.values.files.keys()]).toEqual([2])
    await expect(contentsOf(storage)).rejects.toMatchObject({ code: 'Corrupt' })
    await expect(storage.data.range(R1).checkFiles(async () => {})).rejects.toMatchObject({ code: 'Corrupt' })
  })

  test.each([
    ['has a flipped bit', (files) => (files.get(1)[100] ^= 1)],
    ['is truncated', (files) => files.set(1, files.get(1).subarray(0, 100))],
    ['is missing', (files) => files.delete(1)],
  ])('a replica is corrupt if the file of its log entry %s', async (_, damage) => {
    const disks = newDisks()
    await using storage = await withRange(openInMemory(disks))
    await logWrites(storage, putsOf(keysOf(1)))
    await storage.close()
    damage(disks.values.files)
    await using again = await disposable(openInMemory(disks))
    expect(again.found).toMatchObject([{ state: 'damaged' }])
  })
})

describe('reclaiming', () => {
  test('all space comes back after all keys are deleted, and so does that of the reverse indexes', async () => {
    const disks = newDisks()
    await using storage = await withRange(openInMemory(disks))
    await write(storage, putsOf(keysOf(100)))
    await write(storage, deletesOf(keysOf(100)))
    await until(() => disks.values.files.size === 0)
    for (const { current } of [disks.log, disks.data])
      expect([...current.keys()].filter((key) => key.startsWith('v'))).toEqual(['v'])
  })

  test('the files shrink after every second key is deleted', async () => {
    const disks = newDisks()
    await using storage = await withRange(openInMemory(disks))
    const keys = keysOf(400)
    await write(storage, putsOf(keys))
    await write(storage, deletesOf(keys.filter((_, at) => at % 2 === 0)))
    await until(() => disks.values.bytes < 1.5 * 800 * KIB)
    expect(await contentsOf(storage)).toEqual(digests(putsOf(keys.filter((_, at) => at % 2 === 1))))
  })

  test('a fill is not rewritten, and the log forgets its compacted entries', async () => {
    const disks = newDisks()
    // No time passes during the fill, because a write that takes ten checks would look like garbage.
    let nowMs = 0
    const clock = { ...deps.clock, monotonicMs: () => nowMs }
    await using storage = await withRange(openInMemory(disks, {}, { clock }))
    await write(storage, putsOf(keysOf(96)))
    nowMs = 1_000
    await until(() => [...disks.log.current.keys()].filter((key) => key.startsWith('v')).length === 1)
    expect([...disks.values.files.keys()]).toEqual([1, 2, 3, 4, 5, 6])
  })

  test('an entry that stays in the log does not keep its file, and is applied correctly afterwards', async () => {
    const disks = newDisks()
    await using storage = await withRange(openInMemory(disks))
    await write(storage, putsOf(keysOf(8)))
    await write(storage, deletesOf(keysOf(8)))
    const late = putsOf(['late'])
    const data = await logWrites(storage, late)
    await until(() => !disks.values.files.has(1))
    applyWrites(storage, late, data)
    await storage.close()
    await using again = await disposable(openInMemory(disks))
    expect(again.found).toMatchObject([{ state: 'ok', lastIndex: 4 }])
    expect(await contentsOf(again)).toEqual(digests(late))
  })

  test('a value that is overwritten while it is being moved stays overwritten', async () => {
    await using storage = await withRange(openInMemory(newDisks(), NO_RECLAIMING))
    await write(storage, putsOf(keysOf(8)))
    await write(storage, deletesOf(keysOf(8).slice(2)))
    const { disk } = storage.values.files
    const { read } = disk
    jest.spyOn(disk, 'read').mockImplementationOnce((...place) => {
      applyWrites(storage, [[keyOf(0), bytes('new')]], bytes('new'))
      void storage.data.flushNow()
      return read(...place)
    })
    await storage.compact()
    expect(await contentsOf(storage)).toEqual(digests([[keyOf(0), bytes('new')], ...putsOf([keyOf(1)])]))
  })

  test('a compaction frees the space at once, and reports it', async () => {
    const disks = newDisks()
    await using storage = await withRange(openInMemory(disks, NO_RECLAIMING))
    await write(storage, putsOf(keysOf(100)))
    await write(storage, putsOf(keysOf(100).filter((_, at) => at % 4 === 0)))
    const { bytesBefore, bytesAfter } = await storage.compact(R1)
    expect(disks.values.bytes).toBe(400 * KIB)
    expect(bytesBefore - bytesAfter).toBe(100 * KIB)
  })

  test('a compaction waits for a short read that keeps its files', async () => {
    const disks = newDisks()
    await using storage = await withRange(openInMemory(disks, NO_RECLAIMING))
    await write(storage, putsOf(keysOf(16)))
    await write(storage, deletesOf(keysOf(16)))
    const view = storage.data.range(R1).readView()
    const left = storage.compact().then(() => disks.values.bytes)
    await until(() => storage.values.files.isEmpty)
    await sleep(50)
    await view.close()
    expect(await left).toBe(0)
  })

  test('a long read keeps the files that it may need, but not later ones', async () => {
    const disks = newDisks()
    let nowMs = 0
    const clock = { ...deps.clock, monotonicMs: () => nowMs }
    await using storage = await withRange(openInMemory(disks, NO_RECLAIMING, { clock }))
    await write(storage, putsOf(keysOf(16)))
    const view = storage.data.range(R1).readView()
    nowMs = 10 * NO_RECLAIMING.reclaimCheckMs
    for (const version of ['a', 'b', 'c']) await write(storage, putsOf(keysOf(16), version))
    const { bytesBefore, bytesAfter } = await storage.compact()
    expect([...disks.values.files.keys()]).toEqual([1, 4])
    expect(bytesBefore - bytesAfter).toBe(2 * 64 * KIB)
    expect(digests(await all(view.scan('user', WHOLE)))).toEqual(digests(putsOf(keysOf(16))))
    await view.close()
    await storage.compact()
    expect([...disks.values.files.keys()]).toEqual([4])
  })

  test('overlapping long reads do not stop the reclaiming', async () => {
    const disks = newDisks()
    let nowMs = 0
    const clock = { ...deps.clock, monotonicMs: () => nowMs }
    await using storage = await withRange(openInMemory(disks, {}, { clock }))
    await write(storage, putsOf(keysOf(16)))
    let view = storage.data.range(R1).readView()
    for (let round = 0; round < 5; round++) {
      await write(storage, putsOf(keysOf(16), String(round)))
      const next = storage.data.range(R1).readView()
      nowMs += 1_000
      await view.close()
      view = next
      await until(() => ((nowMs += 1_000), !storage.values.files.find(round + 1)))
    }
    expect(disks.values.bytes).toBeLessThanOrEqual(3 * 64 * KIB)
    await view.close()
  })

  test.each([
    ['nearly low', { freeBytes: 6 * KIB ** 3, low: false }],
    ['low', { freeBytes: 4 * KIB ** 3, low: true }],
  ])('on a %s disk, the values of a long read are moved only after it has ended', async (_, space) => {
    const disks = newDisks()
    let nowMs = 0
    const clock = { ...deps.clock, monotonicMs: () => nowMs }
    await using storage = await withRange(openInMemory(disks, {}, { clock }))
    Object.assign(storage.space, space, { lowBelowBytes: 5 * KIB ** 3 })
    await write(storage, putsOf(keysOf(32)))
    const view = storage.data.range(R1).readView()
    await write(storage, deletesOf(keysOf(32).filter((_key, at) => at % 2 === 0)))
    const surveys = jest.spyOn(storage.values.files, 'all', 'get')
    await until(() => ((nowMs += 1_000), surveys.mock.calls.length >= 3))
    expect([...disks.values.files.keys()]).toEqual([1, 2])
    expect(digests(await all(view.scan('user', WHOLE)))).toEqual(digests(putsOf(keysOf(32))))
    await view.close()
    await until(() => ((nowMs += 1_000), !disks.values.files.has(1) || !disks.values.files.has(2)))
  })

  test('on a low disk, a long read fails instead of keeping a dead or compacted file, and a compaction needs room', async () => {
    const disks = newDisks()
    await using storage = await withRange(openInMemory(disks))
    await write(storage, putsOf(keysOf(32)))
    await using view = storage.data.range(R1).readView()
    Object.assign(storage.space, { freeBytes: 4 * KIB ** 3, lowBelowBytes: 5 * KIB ** 3, low: true })
    await write(storage, deletesOf(keysOf(16)))
    await until(() => !disks.values.files.has(1))
    Object.assign(storage.space, { freeBytes: KIB })
    await write(storage, deletesOf(keysOf(24)))
    expect(() => view.get('user', keyOf(0))).toThrow(expect.objectContaining({ code: 'TryLater' }))
    await expect(storage.compact()).rejects.toMatchObject({ code: 'NoSpace' })
    Object.assign(storage.space, { freeBytes: 8 * KIB * KIB })
    await storage.compact()
    expect(disks.values.bytes).toBe(32 * KIB)
    expect(await contentsOf(storage)).toEqual(digests(putsOf(keysOf(32).slice(24))))
  })

  test('a low disk ends the long pause after a pass over many files', async () => {
    const disks = newDisks()
    await using filled = await withRange(openInMemory(disks, NO_RECLAIMING))
    await write(filled, putsOf(keysOf(320)))
    await filled.close()
    // The first pass looks up at least 320 keys, which earns a pause of as many milliseconds.
    let nowMs = 0
    const clock = { ...deps.clock, monotonicMs: () => nowMs }
    await using storage = await disposable(openInMemory(disks, {}, { clock }))
    nowMs = 10
    await until(() => [...disks.log.current.keys()].filter((key) => key.startsWith('v')).length === 1)
    await sleep(50)
    await write(storage, deletesOf(keysOf(320)))
    nowMs = 100
    await sleep(50)
    expect(disks.values.files.size).toBe(20)
    Object.assign(storage.space, { low: true })
    await until(() => disks.values.files.size === 0)
  })

  test('a store that has just started does not look for garbage yet', async () => {
    const disks = newDisks()
    await using filled = await withRange(openInMemory(disks, NO_RECLAIMING))
    await write(filled, putsOf(keysOf(16)))
    await write(filled, deletesOf(keysOf(16)))
    await filled.close()
    let nowMs = 0
    const clock = { ...deps.clock, monotonicMs: () => nowMs }
    await using _storage = await disposable(openInMemory(disks, {}, { clock }))
    await sleep(50)
    expect(disks.values.files.size).toBe(1)
    nowMs = 10
    await until(() => disks.values.files.size === 0)
  })

  test('an idle store stops looking for garbage', async () => {
    await using storage = await withRange(openInMemory(newDisks()))
    await write(storage, putsOf(keysOf(32)))
    const surveys = jest.spyOn(storage.values.files, 'all', 'get')
    await until(async () => {
      surveys.mockClear()
      await sleep(100)
      return surveys.mock.calls.length === 0
    })
    await write(storage, deletesOf([keyOf(0)]))
    await until(() => surveys.mock.calls.length > 0)
    expect(surveys).toHaveBeenCalled()
  })
})

describe('compression', () => {
  const documentsOf = (keys) => keys.map((key) => [key, Buffer.alloc(4 * KIB, `{"order":"${key}"},`)] as const)

  test('compressible values shrink in the background, and read and move like any others', async () => {
    const disks = newDisks()
    const puts = [...documentsOf(keysOf(62)), ...putsOf(['noise1', 'noise2'])]
    await using storage = await withRange(openInMemory(disks))
    await write(storage, puts)
    await until(() => disks.values.bytes < 16 * KIB)
    await storage.close()

    await using again = await disposable(openInMemory(disks, NO_RECLAIMING))
    expect(await contentsOf(again)).toEqual(digests(puts))
    expect(again.data.range(R1).getStored('user', keyOf(0), true)).toMatchObject({ omittedBytes: 4 * KIB })
    {
      await using view = again.data.range(R1).readView()
      await using scan = view.scan('user', { ...WHOLE, pageBytes: 16 * KIB })
      expect(await scan.next()).toHaveLength(4)
    }
    await write(again, deletesOf(['noise1', 'noise2']))
    const { bytesAfter, bytesBefore } = await again.compact()
    expect(bytesBefore - bytesAfter).toBe(8 * KIB)
    await again.values.verifier.checkAll(async () => {})
    expect(await contentsOf(again)).toEqual(digests(documentsOf(keysOf(62))))
  })

  test('a value that only looks compressible is rewritten once', async () => {
    const disks = newDisks()
    await using storage = await withRange(openInMemory(disks, NO_RECLAIMING))
    await write(storage, [['key', valueFor('key', 60 * KIB).fill(0, 28 * KIB, 32 * KIB)]])
    await storage.compact()
    await storage.compact()
    expect([...disks.values.files].map(([file, { length }]) => [file, length])).toEqual([[2, 60 * KIB]])
  })

  test.each(['before', 'after'])('a bit that flips %s the compression fails the read and the scrub', async (when) => {
    const disks = newDisks()
    await using storage = await withRange(openInMemory(disks, NO_RECLAIMING))
    await write(storage, documentsOf(keysOf(8)))
    if (when === 'before') disks.values.files.get(1)![20]! ^= 1
    await storage.compact()
    if (when === 'after') disks.values.files.get(2)![20]! ^= 1
    await expect(contentsOf(storage)).rejects.toMatchObject({ code: 'Corrupt' })
    await expect(storage.values.verifier.checkAll(async () => {})).rejects.toMatchObject({ code: 'Corrupt' })
  })
})
