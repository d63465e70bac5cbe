import { expect, test } from '@jest/globals'
import { v1 } from '@base-kv/protocol'
import { ByteWriter, decodeRecord, encodeRecord } from '../src/byte-codec.ts'
import { dataKeys } from '../src/data/data-keys.ts'
import { entryOf, MemoryDisk, memoryEngine, openMemoryStorage, type Storage } from '../src/index.ts'
import { all, bytes, deps, losePower, newReplica, R1, R2, seededRandom, text } from './fixtures.ts'

const newDisks = () => ({ log: new MemoryDisk(), data: new MemoryDisk() })
const open = (disks) => openMemoryStorage(disks, { cluster: 'test', onPoison: () => {} }, deps)
const meta = (revision: number, lifetime: v1.KeyLifetime.$Properties) => ({
  revision,
  attributes: v1.KeyLifetime.encode(lifetime).finish(),
})

async function entries({ data: { expiryIndex } }: Storage) {
  const found = await expiryIndex.read('', '\xff', 100)
  for (let page = found; page.length > 0; found.push(...page))
    page = await expiryIndex.read(`${found.at(-1)!.position}\0`, '\xff', 100)
  return found
}
const keys = async (storage: Storage) => (await entries(storage)).map(({ key }) => key)

function write(storage: Storage, change: (data) => void): void {
  const data = storage.data.range(R1)
  change(data)
  data.setApplied(data.record.applied)
}

/** Leaves the disk as release 0.8.0 would: without entries, and with a batch number that has no attachment. */
async function forgetIndex(storage: Storage, disks): Promise<void> {
  const positions = (await entries(storage)).map(({ position }) => position)
  await storage.close()
  const engine = memoryEngine(disks.data)
  const number = decodeRecord('', 1, dataKeys.number, engine.get(dataKeys.number)!)
  const batch = engine.batch()
  batch.put(
    dataKeys.number,
    encodeRecord(1, dataKeys.number, new ByteWriter().u64(number.u64()).u64(number.u64()).take()),
  )
  for (const position of positions) batch.del(Buffer.from(`i${'\0'.repeat(8)}${position}`, 'latin1'))
  await batch.write({ sync: true })
  await engine.close()
}

test('entries are ordered by lease, then by the kind of TTL and the deadline', async () => {
  const storage = await open(newDisks())
  await storage.createReplica(R1, newReplica())
  const lease = { key: bytes('\xff'), revision: 2 ** 52 + 1 }
  write(storage, (data) => {
    data.put('user', 'a', bytes('v'), meta(1, { ttlMs: 60_000, deadlineMs: 2 ** 41 }))
    data.put('user', 'b', bytes('v'), meta(2, { ttlMs: 1_000, deadlineMs: 255, renewedAt: 9 }))
    data.put('user', 'c', Buffer.alloc(1_000), meta(3, { ttlMs: 60_001, deadlineMs: 2 ** 42 }))
    data.put('user', 'd', bytes(''), meta(4, { lease }))
    data.put('user', 'e', bytes('v'), { revision: 5, attributes: null })
  })
  expect(await entries(storage)).toMatchObject([
    { key: 'd', version: 4, lease: { key: '\xc3\xbf', revision: 2 ** 52 + 1 }, valueBytes: 0 },
    { key: 'c', version: 3, ttlMs: 60_001, deadlineMs: 2 ** 42, lease: null, valueBytes: 1_023 },
    { key: 'b', version: 9, ttlMs: 1_000, deadlineMs: 255 },
    { key: 'a', version: 1 },
  ])
  await storage.close()
})

test.each([1, 2, 3])('every expiring pair has its entry through writes and power cuts, seed %i', async (seed) => {
  const random = seededRandom(seed)
  const disks = newDisks()
  let storage = await open(disks)
  await storage.createReplica(R1, newReplica())
  for (let revision = 1; revision <= 400; revision++) {
    const key = `key${random(20)}`
    const lifetime = random(3) ? { ttlMs: 1 + random(120_000), deadlineMs: random(50) } : { lease: { key: bytes('l') } }
    write(storage, (data) => {
      if (random(2)) data.unindex(key)
      if (random(4)) data.put('user', key, bytes('v'), random(4) ? meta(revision, lifetime) : undefined)
      else data.delete('user', key)
    })
    if (random(10) === 0) await storage.data.flushNow()
    if (random(20) > 0) continue
    if (random(2)) {
      losePower(disks)
      storage = await open(disks)
    }
    const { current } = await storage.data.expiryIndex.dropOutdated(await entries(storage))
    await using view = storage.data.range(R1).readView()
    const pairs = await all(view.scan('user', { start: null, end: null }))
    const expected = pairs.flatMap(([name, value, own]) =>
      own ? entryOf(text(name)!, { ...own, value })!.position : [],
    )
    expect((await entries(storage)).map(({ position }) => position)).toEqual(expected.sort())
    expect(current).toHaveLength(expected.length)
  }
  await storage.close()
})

test('the entries of a snapshot are not dropped before it is installed', async () => {
  const storage = await open(newDisks())
  const { expiryIndex } = storage.data
  const load = await storage.data.beginLoad(R2)
  await load.add('user', [[bytes('a'), bytes('v'), meta(1, { ttlMs: 1_000 })]])
  expect((await expiryIndex.dropOutdated(await entries(storage))).deferred).toHaveLength(1)
  expect(await keys(storage)).toEqual(['a'])
  load.abandon()
  await expiryIndex.dropOutdated(await entries(storage))
  expect(await keys(storage)).toEqual([])
  await storage.close()
})

test('the pairs of an earlier release are indexed once, and a restart resumes that', async () => {
  const disks = newDisks()
  let storage = await open(disks)
  expect(storage.data.expiryIndex.isComplete).toBe(true)
  await storage.createReplica(R1, newReplica())
  const names = ['a', 'b', 'c', 'd']
  for (const key of names)
    write(storage, (data) => data.put('user', key, Buffer.alloc(1_100_000), meta(1, { ttlMs: 1_000 })))
  await forgetIndex(storage, disks)

  storage = await open(disks)
  expect([storage.data.expiryIndex.isComplete, await keys(storage)]).toEqual([false, []])
  await storage.data.expiryIndex.build()
  await storage.data.flushNow()
  await storage.data.expiryIndex.build()
  // This batch has a number, but not the entry of the second page.
  await storage.data.probe()
  losePower(disks)

  storage = await open(disks)
  const added: string[] = []
  storage.data.expiryIndex.onAdded = ({ key }) => void added.push(key)
  while (!storage.data.expiryIndex.isComplete) await storage.data.expiryIndex.build()
  expect(added).toEqual(['b', 'c', 'd'])
  await storage.close()
  storage = await open(disks)
  expect([storage.data.expiryIndex.isComplete, await keys(storage)]).toEqual([true, names])
  await storage.close()
})
