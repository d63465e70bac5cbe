/** The records of the key space `idempotency` follow their user keys. */
import { expect, test } from '@jest/globals'
import { type Boundary, compareKeys, contains, limits, rangeId, type RangeId } from '@base-kv/base'
import { until } from '@base-kv/test-kit'
import type { BufferedDataStore } from '../src/data/data-store.ts'
import { idempotencyRecordKey, idempotencySpan, keyBytes, keyText, type Storage } from '../src/index.ts'
import {
  all,
  append,
  applied,
  bytes,
  entry,
  newReplica,
  newReplicaOf,
  open,
  point,
  R1,
  R2,
  record,
  rightHalf,
  slotsCleared,
  temporaryFolder,
} from './fixtures.ts'

const recordKey = (key: string): string => idempotencyRecordKey(key, '\xff')

async function nextEntry(storage: Storage, range: RangeId) {
  const index = storage.log.lastIndex(range) + 1
  await append(storage, range, entry(index, 1, 'x'))
  return applied(index, 1)
}

async function write(storage: Storage, range: RangeId, keys: readonly string[]): Promise<void> {
  const at = await nextEntry(storage, range)
  const data = storage.data.range(range)
  for (const key of keys) data.put('idempotency', recordKey(key), keyBytes(key))
  data.setApplied(at)
}

/** The user keys of the range's records. */
async function keysOf(storage: Storage, range: RangeId): Promise<string[]> {
  const data = storage.data.range(range)
  await using view = data.readView()
  const keys = (await all(view.scan('idempotency', { start: null, end: null }))).map(([, value]) => keyText(value))
  for (const key of keys) expect(keyText(data.get('idempotency', recordKey(key))!)).toBe(key)
  return keys
}

async function merge(storage: Storage, right: RangeId): Promise<void> {
  const at = await nextEntry(storage, R1)
  storage.merge(R1, { at, state: bytes(''), right, frozenAt: storage.data.range(right).record.applied.index })
}

async function reopen(storage: Storage, path: string): Promise<Storage> {
  await storage.data.flushNow()
  await slotsCleared(storage)
  await storage.close()
  const again = await open(path)
  await slotsCleared(again)
  return again
}

test('a span has the records of exactly the keys in its boundary, whatever their names', () => {
  const letters = ['', '\0', '\x01', '\xff']
  const keys = letters.flatMap((a) => letters.flatMap((b) => letters.map((c) => keyBytes(a + b + c))))
  const wrong = keys.flatMap((start) => {
    const span: Boundary = idempotencySpan({ start, end: null })
    const isWrong = (key: Uint8Array, name: string) =>
      contains(span, keyBytes(idempotencyRecordKey(key, name))) !== compareKeys(key, start) >= 0
    return keys.filter((key) => letters.some((name) => isWrong(key, name)))
  })
  expect(wrong).toEqual([])
})

test('records follow a split, a snapshot of one half, a merge and restarts', async () => {
  await using folder = await temporaryFolder()
  let storage = await open(folder.path)
  await storage.createReplica(R1, newReplica())
  expect(storage.data.range(R1).mayHaveIdempotencyRecords).toBe(false)
  expect(storage.data.range(R1).get('idempotency', recordKey('a'))).toBeUndefined()
  const left = ['\0'.repeat(limits.keyBytesMax), 'm']
  await write(storage, R1, [...left, 'm\0', 'z'])
  storage.split(R1, { at: await nextEntry(storage, R1), key: bytes('m\0'), leftState: bytes(''), right: rightHalf() })
  storage = await reopen(storage, folder.path)
  expect([await keysOf(storage, R1), await keysOf(storage, R2)]).toEqual([left, ['m\0', 'z']])

  const load = await storage.data.beginLoad(R2)
  await load.add('idempotency', [[keyBytes(recordKey('y')), bytes('y')]])
  const { boundary } = storage.data.range(R2).record
  await storage.install(R2, { snapshot: point(9, 1), load, record: { ...record(9, 1), boundary } })
  await merge(storage, R2)
  expect(await keysOf(storage, R1)).toEqual([...left, 'y'])
  storage = await reopen(storage, folder.path)
  expect(await keysOf(storage, R1)).toEqual([...left, 'y'])
  await storage.close()
})

test('many merged ranges, of which only some had records, end in one slot', async () => {
  await using folder = await temporaryFolder()
  let storage = await open(folder.path, { segmentsMax: 4 })
  const ranges = [R1, ...[1n, 2n, 3n, 4n, 5n].map((id) => rangeId(5n, id))]
  for (const [at, range] of ranges.entries()) {
    await storage.createReplica(range, newReplicaOf(at === 0 ? null : `${at}`, at === 5 ? null : `${at + 1}`))
    if (at % 2 === 1) await write(storage, range, [`${at}`])
  }
  for (const right of ranges.slice(1)) await merge(storage, right)
  const keys = ['1', '3', '5']
  await until('the records have moved', async () => {
    const key = `${keys.length % 6}/${keys.length}`
    await write(storage, R1, [key])
    keys.push(key)
    return (storage.data as BufferedDataStore).stored(R1)!.idempotencySegments.length === 1
  })
  storage = await reopen(storage, folder.path)
  expect(await keysOf(storage, R1)).toEqual(keys.sort())
  await storage.close()
})
