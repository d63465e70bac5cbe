import { expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { type LogEngine, memoryEngine, openStorageOver } from '../src/index.ts'
import { deps, newReplica, R1 } from './fixtures.ts'

test('time in a write stall does not count as a hung disk, for up to 10 s', async () => {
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
  expect(hungMs(10_000, true)).toBe(0)
  expect(hungMs(11_000, true)).toBe(1_000)
  resolve()
  await writing
  expect(storage.log.busySinceMs).toBeNull()
  await storage.close()
})
