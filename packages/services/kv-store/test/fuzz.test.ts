/** Fuzzes client requests against one range. */
import { expect, test } from '@jest/globals'
import { KvError, wholeKeySpace } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { RangeReader, RangeWriter } from '@base-kv/range'
import { fuzz } from '@base-kv/test-kit'
import { KvCommand, KvQuery } from '../src/index.ts'
import { commandOf } from '../src/commands/table.ts'
import { routeWrite } from '../src/client-writes.ts'
import { firstKey, KV_STORE } from '../src/kv-commands.ts'
import { loneCoprocessor } from './lone-coprocessor.ts'

const [key, value] = [Buffer.from('key'), Buffer.from('a value')]
const corpus = {
  [KvCommand.put]: [v1.PutRequest.encode({ key, value }).finish()],
  [KvCommand.delete]: [v1.DeleteRequest.encode({ key }).finish()],
  [KvCommand.compareAndSet]: [
    v1.CompareAndSetRequest.encode({ key, value }).finish(),
    v1.CompareAndSetRequest.encode({ key, value, expect: value }).finish(),
  ],
  [KvCommand.batch]: [
    v1.BatchRequest.encode({
      ops: [{ put: { key, value } }, { delete: { key } }, { put: { key: value, value: key } }],
    }).finish(),
  ],
}
const service = loneCoprocessor(1024)

const keys = new Map<string, Uint8Array>()
const text = (name: Uint8Array | string): string =>
  typeof name === 'string' ? name : Buffer.from(name).toString('latin1')
const state = {
  boundary: wholeKeySpace,
  get: (name) => keys.get(text(name)),
  put: (name, written) => void keys.set(text(name), written),
  delete: (name) => void keys.delete(text(name)),
} as Partial<RangeReader & RangeWriter> as RangeReader & RangeWriter

test.each(Object.entries(corpus))('writes of kind %s', async (kind, requests) => {
  const take = (body: Uint8Array): unknown => {
    const routed = routeWrite(commandOf(Number(kind)), { store: KV_STORE }, Buffer.from(body))
    const refusal = service.check(Number(kind), body)
    if (refusal) return refusal
    // A command that passes the check is logged, so it must be routable and every replica must be able to apply it.
    expect(routed).not.toBeInstanceOf(KvError)
    keys.clear()
    return service.mutate(Number(kind), body, state)
  }
  const { inputs, refused } = await fuzz({ name: `writes of kind ${kind}`, corpus: requests, take })
  expect(refused).toBeGreaterThan(inputs / 50)
  expect(refused).toBeLessThan(inputs)
})

test('reads', async () => {
  const requests = [v1.GetRequest.encode({ key }).finish(), v1.GetRequest.encode({ key, consistency: 1 }).finish()]
  const take = (body: Uint8Array): unknown => {
    const routed = firstKey(Buffer.from(body))
    return routed instanceof KvError ? routed : service.query(KvQuery.get, body, state)
  }
  const { inputs, refused } = await fuzz({ name: 'reads', corpus: requests, take })
  expect(refused).toBeGreaterThan(inputs / 50)
  expect(refused).toBeLessThan(inputs)
})
