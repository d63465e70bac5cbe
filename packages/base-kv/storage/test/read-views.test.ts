/** What the undo logs of LevelDB read views cost, and how they fail. engine-model.test.ts checks what views return. */
import { mkdir, readdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, jest, test } from '@jest/globals'
import { type LevelEngine, openLevelDatabase } from '../src/level-engine.ts'
import { LevelDatabase } from '../src/level/level-database.ts'
import { MemoryBudget } from '../src/index.ts'
import { bytes, newReplica, open, pairsOf, R1, temporaryFolder, text } from './fixtures.ts'

const ALL = { start: bytes('a'), end: bytes('z') }
const KEYS = 100

/** Undo logs spill at 16 KiB. */
const openEngine = (directory: string) =>
  openLevelDatabase({ directory, writeBufferBytes: 64 * 1024, cacheBytes: 0, compression: false })

async function write(engine: LevelEngine, prefix: string, value: string | null, count = KEYS) {
  const batch = engine.batch()
  for (let i = 0; i < count; i++) {
    if (value === null) batch.del(bytes(`${prefix}${100 + i}`))
    else batch.put(bytes(`${prefix}${100 + i}`), bytes(value.repeat(1000)))
  }
  await batch.write({ sync: false })
}

const undoLogs = (directory: string) => readdir(join(directory, 'undo')).catch(() => [])

test('views of one state share a spilled log, which is deleted with the last of them', async () => {
  await using folder = await temporaryFolder()
  const engine = await openEngine(folder.path)
  await write(engine, 'k', 'a')
  const [first, second] = [engine.readView(), engine.readView([ALL])]
  await write(engine, 'k', null)
  await write(engine, 'j', 'b')
  expect(await undoLogs(folder.path)).toHaveLength(1)
  await first.close()
  const page = await second.iterate({ ...ALL, pagePairs: 1 }).next()
  expect(page.map(([key, value]) => [text(key), text(value)])).toEqual([['k100', 'a'.repeat(1000)]])
  await second.close()
  expect(await undoLogs(folder.path)).toEqual([])
  await engine.close()
})

test('a write reads only the keys that an open view covers, and each of them once', async () => {
  await using folder = await temporaryFolder()
  const engine = await openEngine(folder.path)
  const get = jest.spyOn(LevelDatabase.prototype, 'get')
  try {
    await write(engine, 'k', 'a')
    const view = engine.readView([{ start: bytes('k110'), end: bytes('k113') }])
    await write(engine, 'k', 'b')
    await write(engine, 'k', 'c')
    await view.close()
    await write(engine, 'k', 'd')
    expect(get.mock.calls.map(([key]) => text(key))).toEqual(['k110', 'k111', 'k112'])
  } finally {
    get.mockRestore()
    await engine.close()
  }
})

test('a view refuses keys outside its slices, which it would not protect', async () => {
  await using folder = await temporaryFolder()
  const engine = await openEngine(folder.path)
  await using view = engine.readView([{ start: bytes('b'), end: bytes('d') }])
  expect(() => view.get(bytes('d'))).toThrow('only the slices')
  expect(() => view.iterate(ALL)).toThrow('only the slices')
  await engine.close()
})

test('if a log cannot spill, the write succeeds and the views fail instead of showing it', async () => {
  await using folder = await temporaryFolder()
  const engine = await openEngine(folder.path)
  await write(engine, 'k', 'a')
  await writeFile(join(folder.path, 'undo'), 'not a directory')
  await using view = engine.readView()
  const iterator = view.iterate({ ...ALL, pagePairs: 1 })
  await iterator.next()
  await write(engine, 'k', 'b')
  await expect(iterator.next()).rejects.toMatchObject({ code: 'TryLater' })
  expect(() => view.get(bytes('k199'))).toThrow('a long read was aborted')
  await using later = engine.readView()
  expect(text(later.get(bytes('k199')))).toBe('b'.repeat(1000))
  await engine.close()
})

test('a store with little free space aborts a view instead of spilling', async () => {
  await using folder = await temporaryFolder()
  const memory = new MemoryBudget(16 << 20)
  const storage = await open(folder.path, { memory, diskFreeBytesMin: Number.MAX_SAFE_INTEGER })
  await storage.createReplica(R1, newReplica())
  const data = storage.data.range(R1)
  for (let i = 0; i < KEYS; i++) data.put('user', `k${i}`, Buffer.alloc(20_000))
  data.setApplied(data.record.applied)
  await storage.data.flushNow()
  await using view = data.readView()
  for (let i = 0; i < KEYS; i++) data.delete('user', `k${i}`)
  data.setApplied(data.record.applied)
  await storage.data.flushNow()
  await expect(pairsOf(view)).rejects.toMatchObject({ code: 'TryLater', message: expect.stringContaining('low') })
  expect(await pairsOf(storage)).toEqual([])
  expect(await undoLogs(join(folder.path, 'data'))).toEqual([])
  await storage.close()
})

test('logs are deleted when the engine closes, and those that a crash left when it opens', async () => {
  await using folder = await temporaryFolder()
  await mkdir(join(folder.path, 'undo', 'left'), { recursive: true })
  const engine = await openEngine(folder.path)
  expect(await undoLogs(folder.path)).toEqual([])
  await write(engine, 'k', 'a')
  const view = engine.readView()
  await write(engine, 'k', 'b')
  expect(await undoLogs(folder.path)).toHaveLength(1)
  await engine.close()
  expect(await undoLogs(folder.path)).toEqual([])
  expect(() => view.get(bytes('k100'))).toThrow('closed')
})
