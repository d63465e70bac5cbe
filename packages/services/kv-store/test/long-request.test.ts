import { expect, test } from '@jest/globals'
import { limits } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { routeWrite } from '../src/client-writes.ts'
import { commandOf } from '../src/commands/table.ts'
import { KV_STORE, KvCommand } from '../src/kv-commands.ts'

const body = Buffer.alloc(3 * 1024 * 1024, Buffer.of(0x0a, 0))
const refusal = { code: 'BadRequest', message: 'the request has more than 32768 operations' }
const route = (kind: number, bytes: Uint8Array) => routeWrite(commandOf(kind), { store: KV_STORE }, bytes)

test.each(['txn', 'remove'] as const)('a %s with a million operations is refused before decoding', (name) => {
  expect(route(KvCommand[name], body)).toMatchObject(refusal)
})

test('a batch with a million operations is refused, and a full one is routed', () => {
  expect(route(KvCommand.batch, body)).toMatchObject(refusal)
  const key = Buffer.alloc(100, 'k')
  const ops = Array.from({ length: limits.batchOpsMax }, () => ({ delete: { key } }))
  expect(route(KvCommand.batch, v1.BatchRequest.encode({ ops }).finish())).toMatchObject({ key })
})
