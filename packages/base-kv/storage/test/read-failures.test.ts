import { expect, test } from '@jest/globals'
import { KvError } from '@base-kv/base'
import type { Engine, LogEngine } from '../src/engine.ts'
import { Poison } from '../src/poison.ts'
import { stopOnFailedReads } from '../src/read-failures.ts'

const KEY = Uint8Array.of(1)
const ioError = new KvError('StorageFailed', 'a read failed', { cause: new Error('EIO') })

function failingWith(error: KvError) {
  const fail = (): never => {
    throw error
  }
  const readView = () => ({ get: fail, iterate: () => ({ next: async () => fail() }) })
  const engine = { get: fail, entries: fail, readView, close: async () => {} } as unknown as Engine & LogEngine
  const poison = new Poison(() => {})
  return { poison, ...stopOnFailedReads({ log: engine, data: engine }, poison) }
}

type Engines = ReturnType<typeof failingWith>

const reads: [string, (engines: Engines) => unknown][] = [
  ['a record of the log', ({ log }) => log.get(KEY)],
  ['log entries', ({ log }) => log.entries(1, { from: 1, to: 1, bytesMax: 1 })],
  ['a key', ({ data }) => data.get(KEY)],
  ['a key of a view', ({ data }) => data.readView().get(KEY)],
  ['a page', ({ data }) => data.readView().iterate({ start: KEY, end: KEY }).next()],
]

test.each(reads)('an I/O error while reading %s stops the store, unless it is closed', async (_, read) => {
  const [open, closed] = [failingWith(ioError), failingWith(ioError)]
  await closed.data.close()
  for (const engines of [open, closed]) await expect((async () => read(engines))()).rejects.toBe(ioError)
  expect(open.poison.error?.message).toMatch(/^reading database (log|data): a read failed$/)
  expect(closed.poison.error).toBeNull()
})

test.each([
  new KvError('Corrupt', 'a checksum differs', { cause: new Error('corruption') }),
  new KvError('StorageFailed', 'the read view is closed'),
])('"%s" is left to the caller', async (error) => {
  const engines = failingWith(error)
  for (const [, read] of reads) await expect((async () => read(engines))()).rejects.toBe(error)
  expect(engines.poison.error).toBeNull()
})
