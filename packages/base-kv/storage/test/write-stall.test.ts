import { execFileSync, spawnSync } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit/internal'
import { type LogEngine, memoryEngine, openStorageOver } from '../src/internal.ts'
import { openLevelDatabase } from '../src/level-engine.ts'
import { LevelLog } from '../src/level/level-log.ts'
import { entryKey } from '../src/log/log-keys.ts'
import { bytes, deps, newReplica, R1, temporaryFolder } from './fixtures.ts'

test('time in a write stall does not count as a hung disk, for up to 30 s', async () => {
  let nowMs = 0
  let isStalled = false
  let gate = Promise.resolve()
  const log: LogEngine = Object.assign(memoryEngine(), { isStalled: () => isStalled })
  const newBatch = log.batch.bind(log)
  log.batch = () => {
    const batch = newBatch()
    const write = batch.write.bind(batch)
    batch.write = (options) => gate.then(() => write(options))
    return batch
  }
  const clock = { ...deps.clock, monotonicMs: () => nowMs }
  const options = { cluster: 'test', onPoison: () => {} }
  const storage = await openStorageOver({ log, data: memoryEngine() }, options, { ...deps, clock })
  const { promise, resolve } = Promise.withResolvers<void>()
  gate = promise
  const writing = storage.createReplica(R1, newReplica())
  await until(() => storage.log.busySinceMs !== null)
  const hungMs = (atMs: number, stalled: boolean) => {
    nowMs = atMs
    isStalled = stalled
    return nowMs - storage.log.busySinceMs!
  }
  expect(hungMs(600, false)).toBe(600)
  expect(hungMs(3_000, true)).toBe(0)
  expect(hungMs(3_700, false)).toBe(700)
  expect(hungMs(30_000, true)).toBe(0)
  expect(hungMs(31_000, true)).toBe(1_000)
  resolve()
  await writing
  expect(storage.log.busySinceMs).toBeNull()
  await storage.close()
})

const hasMkfifo = spawnSync('mkfifo').error === undefined
if (!hasMkfifo) process.stderr.write('skipped, LevelDB write stall: mkfifo is not on PATH\n')
const withMkfifo = hasMkfifo ? test : test.skip

withMkfifo('the LevelDB log reports a stall while another database occupies the compaction thread', async () => {
  await using folder = await temporaryFolder()
  const log = await LevelLog.open(join(folder.path, 'log'))
  const directory = join(folder.path, 'other')
  const other = await openLevelDatabase({ directory, writeBufferBytes: 1 << 20, cacheBytes: 0, compression: false })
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
  const append = (index: number, size: number) => {
    const entries = log.batch()
    entries.put(entryKey(1, index), Buffer.alloc(size))
    return entries.write({ sync: true })
  }
  let blocked: Promise<void> | undefined
  try {
    await append(1, 16 << 20)
    await append(2, 1)
    expect(log.isStalled()).toBe(false)
    await append(3, 16 << 20)
    blocked = append(4, 1)
    await until('LevelDB blocks the write', async () =>
      (await readFile(join(folder.path, 'log/LOG'), 'utf8')).includes('waiting'),
    )
    expect(log.isStalled()).toBe(true)
  } finally {
    await readFile(fifo)
    await Promise.all([flushing, blocked])
  }
  expect(log.isStalled()).toBe(false)
  await Promise.all([log.close(), other.close()])
})
