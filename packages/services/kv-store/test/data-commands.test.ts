/** One range without Raft: malformed requests, and the bounds of the replicated state. */
import { expect, test } from '@jest/globals'
import { KvError, limits, wholeKeySpace } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { DetachedRecords, type RangeReader, type RangeWriter } from '@base-kv/range'
import { keyText, type VersionedValue } from '@base-kv/storage'
import { fuzz } from '@base-kv/test-kit'
import { KvCommand } from '../src/index.ts'
import { decodeCursor, encodeCursor } from '../src/watch/cursor.ts'
import { Feeds } from '../src/watch/feeds.ts'
import { loneCoprocessor } from './lone-coprocessor.ts'

const [key, value] = [Buffer.from('key'), Buffer.from('a value')]
const lease = { key, revision: 2 }
const requests = {
  txn: v1.TxnRequest.encode({
    checks: [lease, { key, value, relation: 1 }],
    writes: [{ key, value, ttlMs: 5_000 }, { key: value }],
    otherwise: [{ key: value, value, lease }],
    gets: [key],
  }).finish(),
  renew: v1.KeyAt.encode(lease).finish(),
  remove: v1.RemoveRequest.encode({ keys: [lease, lease] }).finish(),
  batch: v1.BatchRequest.encode({ ops: [{ put: { key, value } }, { delete: { key } }] }).finish(),
}

function openRange() {
  const pairs = new Map<string, VersionedValue>()
  const state = {
    boundary: wholeKeySpace,
    get: (name) => pairs.get(keyText(name))?.value,
    getStored: (name) => pairs.get(keyText(name)),
    put: (name, written, meta) => void pairs.set(keyText(name), { ...meta!, value: written }),
    delete: (name) => void pairs.delete(keyText(name)),
    afterCommit() {},
  } as Partial<RangeReader & RangeWriter> as RangeReader & RangeWriter
  const service = loneCoprocessor(2 ** 20)
  service.reset(wholeKeySpace, { occasion: 'open', state, records: new DetachedRecords(), publish() {} })
  const run = (kind: number, body: Uint8Array) =>
    service.check(kind, body) ?? service.mutate(kind, service.complete(kind, body), state)
  return { state, run }
}

test.each(['txn', 'renew', 'remove', 'batch'] as const)('a mutated %s request is refused or applied', async (name) => {
  const take = (body: Uint8Array) => openRange().run(KvCommand[name], body)
  const { inputs, refused } = await fuzz({ name: `${name} at level 2`, corpus: [requests[name]], take })
  expect(refused).toBeGreaterThan(0)
  expect(refused).toBeLessThan(inputs)
})

test('a mutated cursor is refused or stays inside the watched span', async () => {
  const watched = { start: 'a', end: 'z' }
  const cursor = encodeCursor({ epoch: '1', marks: [{ ...watched, counter: 9 }] }, watched)
  const corpus = [Buffer.concat([v1.WatchCursor.encode({ consumed: { key, position: 5 } }).finish(), cursor])]
  const take = (bytes: Uint8Array) => {
    const { marks } = decodeCursor(bytes, watched)
    expect(marks.filter(({ start, end }) => start < 'a' || end > 'z')).toEqual([])
    return marks
  }
  const { inputs, refused } = await fuzz({ name: 'cursors', corpus, take })
  expect(refused).toBeLessThan(inputs)
})

test('the replies of one entry are bounded', () => {
  const { run } = openRange()
  run(KvCommand.put, v1.PutRequest.encode({ key, value: Buffer.alloc(2 ** 20) }).finish())
  const replies = Array.from({ length: 40 }, () => run(KvCommand.txn, v1.TxnRequest.encode({ gets: [key] }).finish()))
  expect(replies.flatMap((reply) => (reply instanceof KvError ? reply.code : []))).toEqual(Array(8).fill('TryLater'))
})

test('too many feeds evict the least recently refreshed, also after a reload', () => {
  const records = new DetachedRecords()
  const markOf = (number: number) => ({
    start: `${number}`.padEnd(16_000),
    end: `${number}`.padEnd(16_001),
    counter: 2,
  })
  for (const number of [...Array(32).keys(), 0, 32]) new Feeds(records).register(markOf(number), 10_000, markOf(number))
  const feeds = new Feeds(records)
  expect([0, 1, 2, 32].map((number) => feeds.isCompleteAfter(markOf(number), markOf(number)))).toEqual([
    true,
    false,
    true,
    true,
  ])
})

test('each value that a command reads takes a 32nd of an entry', () => {
  const service = loneCoprocessor(1024)
  const reads = (kind: number, body: Uint8Array) => (32 * service.weight(kind, body)) / limits.entryWeightMax
  expect(reads(KvCommand.compareAndSet, v1.CompareAndSetRequest.encode({ key, value }).finish())).toBe(1)
  expect(reads(KvCommand.txn, requests.txn)).toBe(3)
  expect(reads(KvCommand.prepare, v1.TxnPrepare.encode({ txn: v1.TxnRequest.decode(requests.txn) }).finish())).toBe(3)
  expect(reads(KvCommand.batch, requests.batch)).toBe(0)
})
