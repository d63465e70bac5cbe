/** The released entry points, called with the arguments that each release accepted. */
import { expect, test } from '@jest/globals'
import { silentLog, wholeKeySpace } from '@base-kv/base/internal'
import { v1 } from '@base-kv/protocol/internal'
import { DetachedRecords } from '@base-kv/range/internal'
import { keyText } from '@base-kv/storage/internal'
import { VirtualTime } from '@base-kv/test-kit/internal'
import { keyOfCommand, KvCommand, KvCoprocessor, KvQuery, KvRuntime, kvService } from '../src/index.ts'

const key = Buffer.from('key')
const putWithTtl = v1.TxnRequest.encode({ writes: [{ key, value: key, ttlMs: 3_600_000 }] }).finish()

function open(service: KvCoprocessor, records?: DetachedRecords) {
  const pairs = new Map()
  const state = {
    boundary: wholeKeySpace,
    get: (name) => pairs.get(keyText(name))?.value,
    getStored: (name) => pairs.get(keyText(name)),
    put: (name, value, meta) => void pairs.set(keyText(name), { ...meta, value }),
    afterCommit: (run) => run({ isLeader: true }),
  }
  service.reset(wholeKeySpace, { occasion: 'open', state, records, publish() {} })
  return {
    run: (kind, body) =>
      service.check(kind, body, records ? 2 : 1) ?? service.mutate(kind, service.complete(kind, body), state),
    get: async () =>
      v1.GetReply.decode(
        await service.query(KvQuery.get, v1.GetRequest.encode({ key, metadata: true }).finish(), state),
      ),
  }
}

test('a coprocessor without a runtime serves level 1', async () => {
  const { run, get } = open(new KvCoprocessor({ valueBytesMax: 1024 }))
  expect(run(KvCommand.put, v1.PutRequest.encode({ key, value: key }).finish())).toHaveLength(0)
  expect(Buffer.from((await get()).value)).toEqual(key)
})

test('a coprocessor without a runtime accepts and renews a long TTL, which never runs down', async () => {
  const { run, get } = open(new KvCoprocessor({ valueBytesMax: 1024 }), new DetachedRecords())
  const { revision } = v1.TxnReply.decode(run(KvCommand.txn, putWithTtl))
  expect(v1.RenewReply.decode(run(KvCommand.renew, v1.KeyAt.encode({ key, revision }).finish())).alive).toBe(true)
  expect((await get()).ttlMs).toBeGreaterThanOrEqual(3_600_000)
})

test('a coprocessor uses the runtime that it is given', () => {
  const time = new VirtualTime()
  const runtime = new KvRuntime({}, { clock: time, timers: time, log: silentLog })
  const service = new KvCoprocessor({ valueBytesMax: 1024 }, runtime)
  const { run } = open(service, new DetachedRecords())
  expect(run(KvCommand.txn, putWithTtl)).toMatchObject({ message: expect.stringContaining('majority of voters') })
  runtime.stop()
  expect(() => service.query(KvQuery.poll, Buffer.alloc(0), {})).toThrow('the node is stopping')
})

test('the service needs only a gateway', () => {
  const taken = []
  const { unary } = kvService({ execute: (request) => taken.push(request) })
  unary['/basekv.v1.KV/Txn'](putWithTtl, { storeName: () => 'kv.store', get() {} }, () => {})
  expect(taken).toMatchObject([{ kind: KvCommand.txn, key }])
})

test('keyOfCommand names the first key', () => {
  const batch = v1.BatchRequest.encode({ ops: [{ delete: { key } }] }).finish()
  expect(keyOfCommand(KvCommand.batch, batch)).toEqual(key)
  expect(keyOfCommand(KvCommand.delete, v1.DeleteRequest.encode({ key }).finish())).toEqual(key)
})
